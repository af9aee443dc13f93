package invariant

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// heard is one answer in a situation: who asked for what, and what came back.
type heard struct {
	spelling  string
	request   string
	key       string // after the first letter, which all have
	differs   string
	variation string
	executed  bool // there is a row of its own
	user      int64
	status    int
	marked    bool
	body      string
	headers   []string
	laterMS   int64
	forMS     int64
}

// findProfile knows one more profile than target files do. "exact" is ietf for a service that states that it repeats
// every first answer as it was.
func findProfile(name string) (contract.Profile, bool) {
	if name != "exact" {
		return contract.FindProfile(name)
	}
	p, known := contract.FindProfile("ietf")
	for _, s := range []contract.Situation{contract.Repeated, contract.AfterRefusal, contract.AfterFailure, contract.Respelled} {
		p = p.With(contract.Promise{Situation: s, Does: contract.Replays})
	}
	return p, known
}

// situation is the history of one key of somebody else's endpoint.
func situation(t *testing.T, profile string, rows int, list ...heard) Input {
	t.Helper()
	p, known := findProfile(profile)
	if !known {
		t.Fatalf("no profile %s", profile)
	}
	in := Input{Contract: oneEndpoint(contract.Spec{Profile: &p}).Contract(), Limits: Limits{CrossKeys: -1}}
	for _, s := range contract.Situations {
		in.Claimed = append(in.Claimed, s.Invariant())
	}
	var ops []history.Operation
	var events []history.Event
	for i, h := range list {
		id := int64(i + 1)
		key := "k" + h.key
		o := history.Operation{
			ID: id, Route: contract.ServiceRoute, User: max(1, h.user), Method: "POST", Path: "/orders", Keys: []string{key}, Key: key,
			Request: "r" + h.request, Spelling: h.spelling, Once: true,
		}
		if strings.HasPrefix(list[0].spelling, "first: ") && i > 0 {
			o.After, o.Differs, o.Variation = 1, h.differs, h.variation
		}
		ops = append(ops, o)
		events = append(events, history.Event{Attempt: &history.Attempt{
			Op: id, N: 1, SentNS: id + h.laterMS*ms, DoneNS: id + (h.laterMS+max(1, h.forMS))*ms, Headers: h.headers, Outcome: history.Returned, Status: h.status, Marked: h.marked, Body: []byte(h.body),
		}})
	}
	in.Operations, in.Events = sequence(ops, nil), sequence(events, nil)
	in.Evidence.Orders = []evidence.Order{}
	add := func(user int64, key, variation string) {
		id := number(len(in.Evidence.Orders) + 1)
		in.Evidence.Orders = append(in.Evidence.Orders, evidence.Order{ID: id, Execution: id, User: user, Endpoint: history.Scope("POST /orders", variation), Key: key})
	}
	for range rows {
		add(1, "k", "")
	}
	for i, h := range list {
		if h.executed {
			add(ops[i].User, ops[i].Key, ops[i].Variation)
		}
	}
	return in
}

const created = `{"id":1}`

func begins(s contract.Situation) heard {
	return heard{spelling: s.First(), status: 201, body: created}
}

func probed(s contract.Situation, status int, body string) heard {
	return heard{spelling: s.Probe(), status: status, body: body}
}

func marked(h heard) heard {
	h.marked = true
	return h
}

func during(h heard, forMS int64) heard {
	h.forMS = forMS
	return h
}

func ofOther(h heard) heard {
	h.request = "other"
	return h
}

func TestAnAnswerIsJudgedByTheRowOfItsSituation(t *testing.T) {
	const code = `{"error":"idempotency_key_body_mismatch"}`
	flight, other := contract.SameInFlight, contract.OtherInFlight
	refused := heard{spelling: contract.Corrected.First(), status: 402, body: `{"error":"not enough"}`}
	for _, c := range []struct {
		name, profile string
		situation     contract.Situation
		heard         []heard
		want          result.Status
		why           string
	}{
		{"a marked replay", "stripe", contract.Repeated, []heard{begins(contract.Repeated), marked(probed(contract.Repeated, 201, created))}, result.Held, ""},
		{"a replay without its mark", "stripe", contract.Repeated, []heard{begins(contract.Repeated), probed(contract.Repeated, 201, created)}, result.Violated, ""},
		{"a replay that needs no mark", "ietf", contract.Repeated, []heard{begins(contract.Repeated), probed(contract.Repeated, 201, created)}, result.Held, ""},
		{"a replay that says something else", "exact", contract.Repeated, []heard{begins(contract.Repeated), probed(contract.Repeated, 201, `{"id":2}`)}, result.Violated, ""},
		{"a first request that was refused", "ietf", contract.Repeated, []heard{{spelling: contract.Repeated.First(), status: 400}, probed(contract.Repeated, 400, "")}, result.Inconclusive, "check that field"},
		{"another body refused by its code", "adr0138", contract.OtherRequest, []heard{begins(contract.OtherRequest), ofOther(probed(contract.OtherRequest, 422, code))}, result.Held, ""},
		{"another body refused by another code", "adr0138", contract.OtherRequest, []heard{begins(contract.OtherRequest), ofOther(probed(contract.OtherRequest, 422, `{"error":"invalid"}`))}, result.Violated, ""},
		{"out of service", "adr0138", contract.OtherRequest, []heard{begins(contract.OtherRequest), ofOther(probed(contract.OtherRequest, 503, ""))}, result.Inconclusive, "does not show how"},
		{"met in flight", "ietf", flight, []heard{during(probed(flight, 201, created), 300), probed(flight, 409, "")}, result.Held, ""},
		{"waits where it must not", "ietf", flight, []heard{during(probed(flight, 201, created), 300), during(probed(flight, 201, created), 301)}, result.Violated, ""},
		{"too quick to be met", "ietf", flight, []heard{during(probed(flight, 201, created), 3), during(probed(flight, 201, created), 3)}, result.Inconclusive, "slow_body"},
		{"another body in flight", "ietf", other, []heard{during(probed(other, 201, created), 300), ofOther(probed(other, 409, ""))}, result.Held, ""},
		{"another body let in", "ietf", other, []heard{during(probed(other, 201, created), 300), ofOther(during(probed(other, 201, created), 301))}, result.Violated, ""},
		{"another user's own order", "ietf", contract.OtherUser, []heard{begins(contract.OtherUser), {spelling: contract.OtherUser.Probe(), user: 2, status: 201, body: `{"id":2}`, executed: true}}, result.Held, ""},
		{"another user's answer", "ietf", contract.OtherUser, []heard{begins(contract.OtherUser), {spelling: contract.OtherUser.Probe(), user: 2, status: 201, body: created}}, result.Violated, "with the answer of user 1"},
		{"the first user again, after another", "exact", contract.Repeated, []heard{begins(contract.OtherUser), {spelling: contract.Repeated.Probe(), status: 201, body: `{"id":2}`}}, result.Violated, "another body"},
		{"a similar key of its own", "ietf", contract.SimilarKey, []heard{begins(contract.SimilarKey), {spelling: contract.SimilarKey.Probe(), key: "K", status: 201, executed: true}}, result.Held, ""},
		{"a similar key taken for the first", "ietf", contract.SimilarKey, []heard{begins(contract.SimilarKey), {spelling: contract.SimilarKey.Probe(), key: "K", status: 201, body: created, differs: "a letter is different"}}, result.Violated, "After operation 1, a letter is different"},
		{"a similar key refused", "ietf", contract.SimilarKey, []heard{begins(contract.SimilarKey), {spelling: contract.SimilarKey.Probe(), key: "K", status: 422}}, result.Violated, "422"},
		{"a long key refused from the start", "stripe", contract.SimilarKey, []heard{{spelling: contract.SimilarKey.First(), status: 400}, {spelling: contract.SimilarKey.Probe(), key: "K", status: 400}}, result.Inconclusive, ""},
		{"respelled and replayed", "ietf", contract.Respelled, []heard{begins(contract.Respelled), probed(contract.Respelled, 201, created)}, result.Held, ""},
		{"respelled and refused", "exact", contract.Respelled, []heard{begins(contract.Respelled), probed(contract.Respelled, 422, "")}, result.Violated, "422"},
		{"corrected and executed", "ietf", contract.Corrected, []heard{refused, {spelling: contract.Corrected.Probe(), request: "other", status: 201, executed: true}}, result.Held, ""},
		{"corrected and refused as another", "ietf", contract.Corrected, []heard{refused, ofOther(probed(contract.Corrected, 422, ""))}, result.Held, ""},
		{"corrected and given the stored refusal", "ietf", contract.Corrected, []heard{refused, ofOther(probed(contract.Corrected, 402, refused.body))}, result.Violated, "stored refusal"},
		{"corrected and told that it is done", "ietf", contract.Corrected, []heard{refused, ofOther(probed(contract.Corrected, 201, created))}, result.Violated, "nothing was executed"},
		{"another query executed", "ietf", contract.DifferentRequest, []heard{begins(contract.DifferentRequest), {spelling: contract.DifferentRequest.Probe(), request: "other", variation: "the query", status: 201, executed: true}}, result.Held, ""},
		{"another query refused", "ietf", contract.DifferentRequest, []heard{begins(contract.DifferentRequest), {spelling: contract.DifferentRequest.Probe(), request: "other", variation: "the query", status: 409}}, result.Held, ""},
		{"another query given the first answer", "ietf", contract.DifferentRequest, []heard{begins(contract.DifferentRequest), {spelling: contract.DifferentRequest.Probe(), request: "other", variation: "the query", status: 201, body: created}}, result.Violated, "nothing was executed"},
		{"nothing was sent", "ietf", contract.KeyMissing, nil, result.Inconclusive, "the run had no data for it"},
	} {
		rows := 1
		if c.situation == contract.Corrected {
			rows = 0
		}
		f := findingOf(Judge(situation(t, c.profile, rows, c.heard...)), c.situation.Invariant())
		said := f.Why
		for _, v := range f.Violations {
			said += v.Sentence
		}
		if f.Status != c.want || !strings.Contains(said, c.why) {
			t.Errorf("%s: %v, %q, want %v, %q", c.name, f.Status, said, c.want, c.why)
		}
	}
}

// Nobody knows which of two sources is wrong, unless one shows an execution twice; and nothing passes.
func TestSourcesThatDisagreeAreInconclusiveWithBothCounts(t *testing.T) {
	in := situation(t, "ietf", 1, begins(contract.Repeated))
	one := evidence.Execution{ID: "1", Owner: evidence.Owner("k", 1)}
	for _, c := range []struct {
		other []evidence.Execution
		want  result.Status
		why   string
	}{
		{[]evidence.Execution{one}, result.Held, ""},
		{[]evidence.Execution{one, one}, result.Inconclusive, "evidence.executions shows 1 executions, and evidence.provider shows 2"},
		{nil, result.Inconclusive, "evidence.provider shows 0"},
	} {
		in.Evidence.Sources = []evidence.Source{{Name: "executions", Executions: []evidence.Execution{one}}, {Name: "provider", Executions: c.other}}
		f := findingOf(Judge(in), "evidence-agrees")
		if f.Status != c.want || !strings.Contains(f.Why, c.why) {
			t.Errorf("%v, %q, want %v, %q", f.Status, f.Why, c.want, c.why)
		}
		if twice := findingOf(Judge(in), "at-most-once"); (twice.Status == result.Violated) != (len(c.other) > 1) {
			t.Errorf("%d executions in the second source: at-most-once %v", len(c.other), twice.Status)
		}
	}
}

func TestARowThatWasSavedForAnotherUserBacksNoAnswer(t *testing.T) {
	for other, want := range map[string]result.Status{"": result.Held, "ann": result.Violated} {
		in := situation(t, "ietf", 1, heard{status: 201, body: created})
		in.Evidence.Orders[0].SavedFor = other
		if f := findingOf(Judge(in), "acked-durable"); f.Status != want {
			t.Errorf("saved for %q: %v, want %v", other, f.Status, want)
		}
	}
}

func TestWithoutAMarkerEverySuccessOfAKeyMustBeTheSame(t *testing.T) {
	for body, want := range map[string]result.Status{created: result.Held, `{"id": 1.0}`: result.Held, `{"id":2}`: result.Violated} {
		in := situation(t, "ietf", 1, heard{status: 201, body: created}, heard{status: 201, body: body})
		if f := findingOf(Judge(in), "replay-fidelity"); f.Status != want {
			t.Errorf("%s: %v, want %v", body, f.Status, want)
		}
	}
}

// What a scenario claims of somebody else's server and its contract does not state is not judged, with what to add; it makes nothing inconclusive.
func TestWhatAContractDoesNotStateIsNotJudgedWhateverIsClaimed(t *testing.T) {
	in := situation(t, "ietf", 1, heard{status: 201, body: created})
	in.Contract.Unstated["retention"] = "nobody knows"
	in.Claimed = []string{"retention", "at-most-once"}
	v := Judge(in)
	if f := findingOf(v, "retention"); f.Status != result.NotJudged || f.Why != "nobody knows" {
		t.Errorf("%v, %q", f.Status, f.Why)
	}
	if exit := v.Exit(); exit != verdict.ExitHeld {
		t.Errorf("exit %d", exit)
	}
}

func TestAKeyThatAllEndpointsShareIsExecutedAtOneOfThemOnly(t *testing.T) {
	in := situation(t, "ietf", 1, begins(contract.DifferentRequest), heard{spelling: contract.DifferentRequest.Probe(), request: "other", status: 201, body: `{"id":2}`})
	refund := in.Contract.Routes[0]
	refund.ID, refund.Pattern = "refund", "/refunds"
	in.Contract.Routes = append(in.Contract.Routes, refund)
	planned := in.Operations
	in.Operations = func(yield func(history.Operation, error) bool) {
		for o, err := range planned {
			if o.ID == 2 {
				o.Route, o.Path = refund.ID, refund.Pattern
			}
			if !yield(o, err) {
				return
			}
		}
	}
	in.Evidence.Orders = append(in.Evidence.Orders, evidence.Order{ID: "2", Execution: "2", Endpoint: refund.Scope(), Key: "k", User: 1})
	for shared, want := range map[bool]result.Status{false: result.Held, true: result.Violated} {
		in.Contract.EndpointsShareKeys = shared
		if f := findingOf(Judge(in), contract.DifferentRequest.Invariant()); f.Status != want {
			t.Errorf("shared %t: %v, want %v: %+v", shared, f.Status, want, f.Violations)
		}
	}
}
