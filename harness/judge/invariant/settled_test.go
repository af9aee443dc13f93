package invariant

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// reply is one answer to a client of somebody else's service; status 0 is none.
type reply struct {
	op         int64 // 0 is the first operation
	request    string
	sent, done int64 // milliseconds
	status     int
	body       string
	marked     bool
	headers    []string
	settle     bool
}

// replies is the history of one key, of a contract that is a profile with rows of its own.
func replies(c contract.Contract, rows int, list ...reply) Input {
	in := Input{Contract: c, Limits: Limits{CrossKeys: -1, Recovery: c.Recovery}, Claimed: []string{"recovers", "executed-not-refused"}}
	var ops []history.Operation
	var events []history.Event
	for _, r := range list {
		if int(r.op) == len(ops) {
			ops = append(ops, history.Operation{
				ID: r.op + 1, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{"k"}, Key: "k", Request: "r" + r.request,
			})
		}
		a := history.Attempt{Op: r.op + 1, N: len(events) + 1, SentNS: r.sent * ms, DoneNS: r.done * ms, Outcome: history.Returned, Status: r.status, Marked: r.marked, Headers: r.headers, Body: []byte(r.body), Settle: r.settle}
		if r.status == 0 {
			a.Outcome = history.Lost
		}
		events = append(events, history.Event{Attempt: &a})
	}
	in.Operations, in.Events = sequence(ops, nil), sequence(events, nil)
	in.Evidence.Orders = []evidence.Order{}
	for range rows {
		in.Evidence.Orders = append(in.Evidence.Orders, evidence.Order{ID: "17", Execution: "17", User: 1, Endpoint: "POST /orders", Key: "k"})
	}
	return in
}

func profile(name string, rows ...contract.Promise) contract.Contract {
	p, _ := findProfile(name)
	p = p.With(rows...)
	return oneEndpoint(contract.Spec{Profile: &p}).Contract()
}

func refuses(s contract.Situation, status int) contract.Promise {
	return contract.Promise{Situation: s, Does: contract.Refuses, Status: []int{status}}
}

// atLast is what the patient client is answered for longer than the default bound.
func atLast(op int64, status int, body string) reply {
	return reply{op: op, sent: 100, done: 11_000, status: status, body: body, settle: true}
}

func TestAKeyIsSettledByAnAnswerThatTheContractMakesFinal(t *testing.T) {
	lost, success, failure := reply{done: 5}, reply{done: 5, status: 201}, reply{done: 5, status: 500, body: "sorry"}
	refused409, nothing := profile("ietf", refuses(contract.Repeated, 409)), oneEndpoint(contract.Spec{}).Contract()
	for _, c := range []struct {
		name string
		of   contract.Contract
		rows int
		told []reply
		want result.Status
		why  string
	}{
		{"in progress for ever, no marker", profile("ietf"), 0, []reply{lost, atLast(0, 409, "")}, result.Violated, ""},
		{"in progress for ever, though it was executed", profile("ietf"), 1, []reply{lost, atLast(0, 409, "")}, result.Violated, ""},
		{"never answered", profile("stripe"), 0, []reply{lost, atLast(0, 0, "")}, result.Violated, ""},
		{"in progress, and nobody asked again", profile("ietf"), 0, []reply{lost, {sent: 10, done: 20, status: 409, settle: true}}, result.Inconclusive, "for 1 key(s): Idemstorm's own clients asked for less than the 10s"},
		{"a completed key is refused by the replay row", refused409, 1, []reply{success, {op: 1, sent: 10, done: 20, status: 409, settle: true}}, result.Held, ""},
		{"a completed key is refused, and its success was lost", refused409, 1, []reply{lost, atLast(0, 409, "")}, result.Held, ""},
		{"refused by the replay row, and nothing was done", refused409, 0, []reply{lost, atLast(0, 409, "")}, result.Violated, ""},
		{"another body is refused with the status of in flight", profile("ietf", refuses(contract.OtherRequest, 409)), 1, []reply{success, {op: 1, request: "b", sent: 10, done: 20, status: 409, settle: true}}, result.Held, ""},
		{"a stored failure with its marker", profile("stripe"), 0, []reply{failure, {sent: 10, done: 20, status: 500, body: "sorry", marked: true, settle: true}}, result.Held, ""},
		{"a stored failure without a marker", profile("ietf"), 0, []reply{failure, atLast(0, 500, "sorry")}, result.Held, ""},
		{"another failure each time", profile("ietf"), 0, []reply{failure, atLast(0, 500, "sorry again")}, result.Violated, ""},
		{"failures are not stored by contract", profile("ietf", contract.Promise{Situation: contract.AfterFailure, Does: contract.Executes}), 0, []reply{failure, atLast(0, 500, "sorry")}, result.Violated, ""},
		{"a stored failure with its marker, where a failed key may run anew", profile("stripe", contract.Promise{Situation: contract.AfterFailure, Does: contract.Executes}), 0, []reply{failure, {sent: 100, done: 11_000, status: 500, body: "sorry", marked: true, settle: true}}, result.Violated, ""},
		{"nothing is stated, and the same failure for ever", oneEndpoint(contract.Spec{}).Contract(), 0, []reply{failure, atLast(0, 500, "sorry")}, result.Violated, ""},
		{"a completed key is refused by the replay row of stripe", profile("stripe", refuses(contract.Repeated, 409)), 1, []reply{success, atLast(1, 409, "")}, result.Held, ""},
		{"nothing is stated, and 409 for ever", oneEndpoint(contract.Spec{}).Contract(), 1, []reply{success, atLast(1, 409, "")}, result.Inconclusive, "their last answer can mean"},
		{"nothing is stated, and in progress for ever by its words", nothing, 0, []reply{lost, atLast(0, 409, `{"error":"payment is still processing"}`)}, result.Inconclusive, "can mean"},
		{"likewise, and it was executed", nothing, 1, []reply{lost, atLast(0, 409, `{"error":"payment is still processing"}`)}, result.Inconclusive, "their last answer can mean"},
		{"nothing is stated, and 402", oneEndpoint(contract.Spec{}).Contract(), 0, []reply{{done: 5, status: 402}}, result.Held, ""},
		{"another code than that of in flight", profile("adr0138"), 0, []reply{lost, atLast(0, 409, `{"error":"busy"}`)}, result.Inconclusive, "their last answer can mean"},
	} {
		f := findingOf(Judge(replies(c.of, c.rows, c.told...)), "recovers")
		if f.Status != c.want || !strings.Contains(f.Why, c.why) {
			t.Errorf("%s: %v %q %+v, want %v %q", c.name, f.Status, f.Why, f.Violations, c.want, c.why)
		}
	}
}

// What a refusal means can be learned from other keys: it came while the request was at work, which then succeeded.
func TestARefusalMeansTheSameUnderEveryKey(t *testing.T) {
	success := reply{done: 50, status: 201}
	duplicate := func(status int) reply {
		return reply{op: 1, sent: 10, done: 20, status: status, body: "try another key"}
	}
	again := reply{op: 1, sent: 60, done: 70, status: 201}
	for _, c := range []struct {
		name  string
		other []reply // to another key
		rows  int
		want  result.Status
	}{
		{"refused while the request was at work", []reply{success, duplicate(409)}, 0, result.Violated},
		{"it was executed", []reply{success, duplicate(409)}, 1, result.Inconclusive},
		{"it was executed, and the service repeats its answers", []reply{success, duplicate(409), again}, 1, result.Violated},
		{"it is also the last word on a request that had succeeded", []reply{
			success, duplicate(409), {op: 1, sent: 60, done: 70, status: 409, body: "try another key", settle: true}, {op: 2, sent: 80, done: 90, status: 201},
		}, 1, result.Inconclusive},
		{"never seen with another key", []reply{success}, 0, result.Inconclusive},
		{"another status was refused", []reply{success, duplicate(423)}, 0, result.Violated}, // with the same words
	} {
		in := replies(oneEndpoint(contract.Spec{}).Contract(), c.rows, reply{done: 5}, atLast(0, 409, "try another key"))
		other := replies(in.Contract, 1, c.other...)
		in.Operations, in.Events = renamed(in, other)
		in.Evidence.Orders = append(in.Evidence.Orders, evidence.Order{ID: "18", Execution: "18", User: 1, Endpoint: "POST /orders", Key: "l"})
		if f := findingOf(Judge(in), "recovers"); f.Status != c.want {
			t.Errorf("%s: %v %q %+v, want %v", c.name, f.Status, f.Why, f.Violations, c.want)
		}
	}
}

// renamed is the history of a key, and of another one under the name l.
func renamed(in, other Input) (operations func(func(history.Operation, error) bool), events func(func(history.Event, error) bool)) {
	const later = 100 // operations of the other key are numbered from here
	var ops []history.Operation
	var list []history.Event
	for o := range in.Operations {
		ops = append(ops, o)
	}
	for o := range other.Operations {
		o.ID, o.Key, o.Keys = o.ID+later, "l", []string{"l"}
		ops = append(ops, o)
	}
	for e := range in.Events {
		list = append(list, e)
	}
	for e := range other.Events {
		e.Attempt.Op += later
		list = append(list, e)
	}
	return sequence(ops, nil), sequence(list, nil)
}

// Where nothing succeeds after a fault, an error that is repeated is no stored failure.
func TestAServerThatAnswersNothingButErrorsAfterAFaultIsNotHeld(t *testing.T) {
	in := replies(profile("ietf"), 0, reply{done: 5, status: 500}, atLast(0, 500, ""))
	other := history.Operation{ID: 2, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{"l"}, Key: "l", Request: "r"}
	operations := in.Operations
	in.Operations = func(yield func(history.Operation, error) bool) {
		operations(yield)
		yield(other, nil)
	}
	if f := findingOf(Judge(in), "recovers"); f.Status != result.Inconclusive || !strings.Contains(f.Why, "all answers were errors") {
		t.Errorf("%v %q", f.Status, f.Why)
	}
}

func TestARefusalIsHeldAgainstWhatWasExecuted(t *testing.T) {
	const poor = `{"code":"INSUFFICIENT_FUND"}`
	success := reply{sent: 0, done: 100, status: 201, body: created}
	refused := func(sent, done int64, status int) reply {
		return reply{op: 1, sent: sent, done: done, status: status, body: poor}
	}
	first := func(status int) reply { return reply{sent: 0, done: 10, status: status, body: poor} }
	second := reply{op: 1, sent: 20, done: 30, status: 201, body: created}
	anew := profile("ietf", contract.Promise{Situation: contract.AfterRefusal, Does: contract.Executes})
	for _, c := range []struct {
		name string
		of   contract.Contract
		rows int
		told []reply
		want result.Status
	}{
		{"a duplicate is refused while the first runs", profile("ietf"), 1, []reply{success, refused(10, 20, 400)}, result.Violated},
		{"likewise, where a refused key may run anew", anew, 1, []reply{success, refused(10, 20, 400)}, result.Violated},
		{"likewise, where nothing is stated", oneEndpoint(contract.Spec{}).Contract(), 1, []reply{success, refused(10, 20, 400)}, result.Violated},
		{"a duplicate is refused after the first", profile("ietf"), 1, []reply{success, refused(110, 120, 400)}, result.Violated},
		{"in flight", profile("ietf"), 1, []reply{success, refused(10, 20, 409)}, result.Held},
		{"in flight, not stated", oneEndpoint(contract.Spec{}).Contract(), 1, []reply{success, refused(10, 20, 409)}, result.Held},
		{"a completed key is refused by the replay row", profile("ietf", refuses(contract.Repeated, 410)), 1, []reply{success, refused(110, 120, 410)}, result.Held},
		{"too many requests", profile("ietf"), 1, []reply{success, refused(10, 20, 429)}, result.Held},
		{"out of service for a moment", profile("ietf"), 1, []reply{success, refused(10, 20, 503)}, result.Held},
		{"refused for good, then executed", profile("exact"), 1, []reply{first(402), second}, result.Violated},
		{"refused, then executed anew by right", anew, 1, []reply{first(402), second}, result.Held},
		{"refused, and executed by the same request", anew, 1, []reply{first(402)}, result.Violated},
		{"executed, and its failure stored for good", profile("ietf"), 1, []reply{first(500), atLast(0, 500, poor)}, result.Violated},
		{"another body", profile("stripe"), 1, []reply{success, {op: 1, request: "b", sent: 110, done: 120, status: 400, body: poor}}, result.Held},
	} {
		f := findingOf(Judge(replies(c.of, c.rows, c.told...)), "executed-not-refused")
		if f.Status != c.want {
			t.Errorf("%s: %v %q %+v, want %v", c.name, f.Status, f.Why, f.Violations, c.want)
		}
		for _, v := range f.Violations {
			if !strings.Contains(v.Seen, "INSUFFICIENT_FUND") || len(v.Rows) == 0 {
				t.Errorf("%s: the counterexample lacks the error's text or the row: %+v", c.name, v)
			}
		}
	}
}

func TestEveryServiceHasTheDefaultBound(t *testing.T) {
	for _, c := range []contract.Contract{profile("ietf"), oneEndpoint(contract.Spec{}).Contract()} {
		if c.Recovery != 10*time.Second {
			t.Errorf("%v", c.Recovery)
		}
	}
}

func TestAskingTooBrieflyIsOurFailureOnlyWhereAKeyMustSettle(t *testing.T) {
	facts := ScheduleFacts{
		Key:        "k",
		Operations: []history.Operation{{ID: 1, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{"k"}, Key: "k"}},
		Events:     []history.Event{{Attempt: &history.Attempt{Op: 1, N: 1, SentNS: ms, DoneNS: 2 * ms, Outcome: history.Returned, Status: 409}}},
	}
	if open := JudgeSchedule(profile("ietf"), nil, facts).Open; len(open) > 0 {
		t.Errorf("without a time to settle: %q", open)
	}
	facts.Recovery = contract.DefaultRecovery
	if asked := JudgeSchedule(profile("ietf"), nil, facts).Doubts().All(); len(asked) != 1 || asked[0].Kind != result.Disturbed {
		t.Errorf("with one: %+v", asked)
	}
}
