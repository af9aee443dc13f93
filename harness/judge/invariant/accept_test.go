package invariant

import (
	"strings"
	"testing"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// acceptedBy applies the line that a finding proposes for the target file to the contract of a run.
func acceptedBy(t *testing.T, in *Input, profile, sentence string) {
	t.Helper()
	_, line, found := strings.Cut(sentence, "write in the target file: ")
	if !found {
		t.Fatalf("how to accept it is not said: %s", sentence)
	}
	var file struct {
		Contract map[contract.Situation]struct {
			Does   string
			Status []int
			Marker string
		}
	}
	if err := yaml.Unmarshal([]byte(line), &file); err != nil {
		t.Fatalf("%s: %v", line, err)
	}
	p, _ := findProfile(profile)
	for situation, row := range file.Contract {
		switch {
		case row.Marker == "none":
			p.Marker = contract.Marker{}
			continue
		case row.Does == "anything":
			row.Does = ""
		}
		p = p.With(contract.Promise{Situation: situation, Does: contract.Treatment(row.Does), Status: row.Status})
	}
	in.Contract = oneEndpoint(contract.Spec{Profile: &p}).Contract()
}

// A service may differ from its profile on purpose. The finding says what to write, and with that line the same answers are right.
func TestAQuestionOfTheContractSaysHowToAcceptTheAnswer(t *testing.T) {
	flight, other := contract.SameInFlight, contract.OtherInFlight
	second := func(s contract.Situation, status int, body string) []heard {
		return []heard{begins(s), probed(s, status, body)}
	}
	after := func(s contract.Situation, first, status int, body string) []heard {
		return []heard{{spelling: s.First(), status: first, body: "sorry"}, probed(s, status, body)}
	}
	for _, c := range []struct {
		profile   string
		situation contract.Situation
		heard     []heard
	}{
		{"ietf", contract.FirstUse, []heard{probed(contract.FirstUse, 307, "")}},
		{"stripe", contract.Repeated, second(contract.Repeated, 201, created)},
		{"exact", contract.Repeated, second(contract.Repeated, 200, created)},
		{"exact", contract.Repeated, second(contract.Repeated, 201, `{"id":2}`)},
		{"ietf", contract.Repeated, second(contract.Repeated, 409, "")},
		{"adr0138", contract.OtherRequest, second(contract.OtherRequest, 422, `{"error":"other"}`)},
		{"ietf", contract.OtherRequest, second(contract.OtherRequest, 201, created)},
		{"ietf", contract.OtherRequest, second(contract.OtherRequest, 409, "")},
		{"ietf", flight, []heard{during(probed(flight, 201, created), 300), during(probed(flight, 201, created), 301)}},
		{"ietf", flight, []heard{during(probed(flight, 201, created), 300), probed(flight, 425, "")}},
		{"ietf", other, []heard{during(probed(other, 201, created), 300), ofOther(probed(other, 423, ""))}},
		{"ietf", contract.AfterRefusal, after(contract.AfterRefusal, 402, 409, "")},
		{"adr0138", contract.AfterRefusal, after(contract.AfterRefusal, 402, 402, "sorry")},
		{"exact", contract.AfterFailure, after(contract.AfterFailure, 500, 201, created)},
		{"ietf", contract.KeyMissing, []heard{probed(contract.KeyMissing, 201, created)}},
		{"stripe", contract.KeyMissing, []heard{probed(contract.KeyMissing, 400, "")}},
		{"ietf", contract.KeyMalformed, []heard{probed(contract.KeyMalformed, 201, created)}},
		{"ietf", contract.OtherUser, second(contract.OtherUser, 409, "")},
	} {
		in := situation(t, c.profile, 1, c.heard...)
		f := findingOf(Judge(in), c.situation.Invariant())
		if f.Status != result.Violated {
			t.Errorf("%s %+v: %v %s", c.profile, c.heard, f.Status, f.Why)
			continue
		}
		acceptedBy(t, &in, c.profile, f.Violations[0].Sentence)
		if again := findingOf(Judge(in), c.situation.Invariant()); again.Status == result.Violated {
			t.Errorf("%s %+v: accepted as %q, and accused again: %s", c.profile, c.heard, f.Violations[0].Sentence, again.Violations[0].Sentence)
		}
	}
}

// A failing request that fails again in the same words may be a stored failure or a new one.
func TestAFailureThatLooksStoredIsNotHeldToBeANewOne(t *testing.T) {
	s := contract.AfterFailure
	for body, want := range map[string]result.Status{"sorry": result.NotJudged, "sorry again": result.Held} {
		in := situation(t, "ietf", 0, heard{spelling: s.First(), status: 500, body: "sorry"}, probed(s, 500, body))
		p, _ := contract.FindProfile("ietf")
		p = p.With(contract.Promise{Situation: s, Does: contract.Executes})
		in.Contract = oneEndpoint(contract.Spec{Profile: &p}).Contract()
		if f := findingOf(Judge(in), s.Invariant()); f.Status != want {
			t.Errorf("%s: %v %s", body, f.Status, f.Why)
		}
	}
}

// Keys may lie in a store that can be reached while the database cannot: then old successes are repeated, and duplicates are refused, as ever.
func TestAnOutageOfTheDatabaseAccusesOnlyWhatNoOtherStoreExplains(t *testing.T) {
	const began, healed = 1000, 2000
	before, inside := reply{sent: 10, done: 20, status: 201, body: created}, reply{sent: 1100, done: 1200, status: 500, body: "sorry"}
	for n, c := range []struct {
		name string
		told []reply
		want result.Status
	}{
		{"the service does not use the database", []reply{{sent: 1100, done: 1200, status: 201, body: created}}, result.NotJudged},
		{"refused for the outage", []reply{inside}, result.Held},
		{"a success from before is repeated", []reply{before, {op: 1, sent: 1100, done: 1110, status: 201, body: created}, inside}, result.Held},
		{"a duplicate meets the first request", []reply{inside, {op: 1, sent: 1110, done: 1120, status: 409}}, result.Held},
		{"a new request is executed", []reply{{sent: 1100, done: 1200, status: 201, body: created}}, result.Violated},
		{"two new requests are executed", []reply{{sent: 1100, done: 1200, status: 201, body: created}, {op: 1, sent: 1100, done: 1200, status: 201, body: created}}, result.Violated},
		{"a new request is refused with 409", []reply{{sent: 1100, done: 1200, status: 409}}, result.Violated},
	} {
		in := replies(profile("ietf"), 0, c.told...)
		var faults []history.Event
		for phase, at := range map[string]int64{history.FaultBegan: began, history.FaultHealing: healed, history.FaultHealed: healed} {
			faults = append(faults, history.Event{Fault: &history.Fault{Hits: int64(n), ID: 1, Name: "path-hang", Phase: phase, AtNS: at * ms, Total: true, Affects: bothPaths}})
		}
		events := in.Events
		in.Events = func(yield func(history.Event, error) bool) {
			sequence(faults, nil)(yield)
			events(yield)
		}
		if f := findingOf(Judge(in), "answer-store_down"); f.Status != c.want {
			t.Errorf("%s: %v %q %+v, want %v", c.name, f.Status, f.Why, f.Violations, c.want)
		}
	}
}
