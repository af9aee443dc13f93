package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// pairs is a run in which some keys were raced by two requests each, one pair every 100 ms. The first succeeds, and the second is answered by status.
type pairs struct {
	contract contract.Contract
	keys     int // 4 unless stated
	status   int // 503 unless stated
	body     string
	after    string          // Retry-After of the second answer
	first    int             // status of the first answer; 201 unless stated
	took     int64           // milliseconds until the second answer; 5 unless stated
	others   int             // requests under other keys that are under way all the time, and succeed
	beside   []history.Event // whatever else happens
	change   func(in *Input)
}

func (p pairs) input() Input {
	if p.contract.Routes == nil {
		p.contract = profile("ietf")
	}
	if p.keys == 0 {
		p.keys = 4
	}
	if p.status == 0 {
		p.status = 503
	}
	if p.took == 0 {
		p.took = 5
	}
	var ops []history.Operation
	events := p.beside
	send := func(key string, sent, done int64, status int, body string) {
		id := int64(len(ops) + 1)
		ops = append(ops, history.Operation{ID: id, Route: contract.ServiceRoute, User: 1, Method: "POST", Path: "/orders", Keys: []string{key}, Key: key, Request: key})
		events = append(events, history.Event{Attempt: &history.Attempt{Op: id, N: 1, SentNS: sent * ms, DoneNS: done * ms, Outcome: history.Returned, Status: status, Body: []byte(body)}})
	}
	for n := range int64(p.keys) {
		key := fmt.Sprint("k", n)
		send(key, 100*n, 100*n+10, cmp.Or(p.first, 201), "")
		send(key, 100*n, 100*n+p.took, p.status, p.body)
		for _, e := range events[len(events)-2:] {
			if e.Attempt.Status == p.status {
				e.Attempt.RetryAfter = p.after
			}
		}
	}
	for n := range p.others {
		send(fmt.Sprint("other", n), 0, 100_000, 201, "")
	}
	in := Input{Contract: p.contract, Operations: sequence(ops, nil), Events: sequence(events, nil), Limits: Limits{CrossKeys: -1}}
	if p.change != nil {
		p.change(&in)
	}
	return in
}

func TestA5xxIsHeldAgainstAServiceOnlyIfNothingElseExplainsIt(t *testing.T) {
	adr := oneEndpoint(contract.Spec{})
	adr.Profile, adr.Exact = &contract.Profiles[0], true
	for _, c := range []struct {
		name string
		run  pairs
		want result.Status
	}{
		{"every losing duplicate gets 503", pairs{}, result.Violated},
		{"every losing duplicate gets 500", pairs{status: 500}, result.Violated},
		{"likewise, and nothing is stated", pairs{contract: oneEndpoint(contract.Spec{}).Contract()}, result.Violated},
		{"the contract refuses duplicates so", pairs{contract: profile("ietf", refuses(contract.SameInFlight, 503))}, result.Held},
		{"the contract lets the action fail so", pairs{contract: adr.Contract(), body: `{"error":"serialization_failure"}`}, result.Held},
		{"each loser is told when to come again", pairs{after: "1"}, result.Held},
		{"both requests are told so", pairs{after: "1", first: 503}, result.Violated},
		{"a 500 says so", pairs{after: "1", status: 500}, result.Violated},
		{"too many requests", pairs{status: 429}, result.Held},
		{"a single key", pairs{keys: 1}, result.Inconclusive},
		{"a single key, where nothing else happened", pairs{keys: 1, change: func(in *Input) { in.Limits.FailedKeys = 1 }}, result.Violated},
		{"a few among many requests at once", pairs{others: 24}, result.Held},
		{"a good part of many requests at once", pairs{keys: 50, others: 24}, result.Inconclusive},
		{"after a second, when a time limit may have passed", pairs{took: 1500}, result.Inconclusive},
		{"while the machine was late", pairs{beside: []history.Event{{Note: &history.Note{Kind: history.NoteLate, AtNS: 400 * ms, TookNS: 400 * ms}}}}, result.Inconclusive},
		{"in a run with faults", pairs{beside: []history.Event{{Fault: &history.Fault{ID: 1, Phase: history.FaultStriking, AtNS: 1}}}}, result.NotJudged},
	} {
		f := findingOf(Judge(c.run.input()), "someone-succeeds")
		if f.Status != c.want {
			t.Errorf("%s: %v %q %+v, want %v", c.name, f.Status, f.Why, f.Violations, c.want)
		}
		for _, v := range f.Violations {
			if said := strings.Contains(v.Sentence, "contract: {in_flight: {does: refuses, status: [503"); said == (c.run.status == 500 || c.run.first != 0) {
				t.Errorf("%s: how to accept a 503 is to be said, and how to accept a 500 is not: %s", c.name, v.Sentence)
			}
		}
	}
}

// The service may have passed the key on without its user, to a system that knows it from another one.
func TestA5xxIsNoProofUnderAKeyThatAnotherUserHas(t *testing.T) {
	in := pairs{change: func(in *Input) {
		operations := in.Operations
		in.Operations = func(yield func(history.Operation, error) bool) {
			for o := range operations {
				if o.ID%2 == 1 {
					o.User = 2
				}
				if !yield(o, nil) {
					return
				}
			}
		}
	}}.input()
	if f := findingOf(Judge(in), "someone-succeeds"); f.Status != result.Held {
		t.Errorf("%v %q %+v", f.Status, f.Why, f.Violations)
	}
}

// A request that its client did not wait for, or did not send whole, may leave the key in any state.
func TestA5xxIsNoProofWhereAClientGaveUp(t *testing.T) {
	for _, outcome := range []history.Outcome{history.Lost, history.Cut, history.Unsent} {
		in := pairs{change: func(in *Input) {
			events := in.Events
			in.Events = func(yield func(history.Event, error) bool) {
				for e := range events {
					if a := *e.Attempt; a.Status == 201 {
						a.Outcome, a.Status = outcome, 0
						e.Attempt = &a
					}
					if !yield(e, nil) {
						return
					}
				}
			}
		}}.input()
		if f := findingOf(Judge(in), "someone-succeeds"); f.Status != result.NotJudged {
			t.Errorf("%s: %v %+v", outcome, f.Status, f.Violations)
		}
	}
}

// If most actions are refused, nothing was put to the test.
func TestARunInWhichMostActionsAreRefusedShowsNothing(t *testing.T) {
	for status, want := range map[int]result.Status{402: result.Inconclusive, 201: result.Held} {
		in := replies(profile("ietf"), 0, reply{done: 5, status: status}, reply{op: 1, done: 5, status: status})
		in.Limits.FailedKeys = 1
		if f := findingOf(Judge(in), "someone-succeeds"); f.Status != want {
			t.Errorf("%d: %v %q", status, f.Status, f.Why)
		}
	}
}

func TestADoubtAboutOverloadSaysIfItsProofWouldOnlyWarn(t *testing.T) {
	unstated := oneEndpoint(contract.Spec{}).Contract()
	for first, want := range map[int]string{201: "someone-succeeds", 500: ""} {
		open := Judge(pairs{contract: unstated, others: 10, keys: 20, status: 500, first: first}.input()).Open()
		open = slices.DeleteFunc(open, func(q result.Question) bool { return !strings.Contains(q.Text, "may be overloaded") })
		if len(open) != 1 || open[0].WouldWarn != want {
			t.Errorf("beside %d: %+v", first, open)
		}
	}
}

func TestADoubtSaysIfItsProofWouldOnlyWarn(t *testing.T) {
	unstated := oneEndpoint(contract.Spec{}).Contract()
	for first, want := range map[int]string{201: "someone-succeeds", 500: ""} {
		open := Judge(pairs{contract: unstated, keys: 2, status: 500, first: first}.input()).Open()
		open = slices.DeleteFunc(open, func(q result.Question) bool { return !strings.Contains(q.Text, "2 key(s) got a 5xx") })
		if len(open) != 1 || open[0].WouldWarn != want {
			t.Errorf("beside %d: %+v", first, open)
		}
	}
}

func TestAnUnknownAnswerUnderEachKeyIsOneQuestion(t *testing.T) {
	c := withControls(oneEndpoint(contract.Spec{}).Contract(), orderAnswer)
	in := replies(c, 1, orderAnswer(7), busy("already paid"), orderAnswer(7).then(1, 60))
	in.Claimed = []string{"someone-succeeds"}
	v := Judge(in)
	if f := findingOf(v, "someone-succeeds"); f.Status != result.Inconclusive {
		t.Errorf("without a key to look at, it is %v", f.Status)
	}
	if open := v.Open(); len(open) != 1 || !strings.Contains(open[0].Text, "status 200") {
		t.Errorf("open: %+v", open)
	}
}
