package invariant

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func (s *story) refuse(op, at int64, status int, body string) {
	s.ask(op, at, at+1, contract.AnswerRejected)
	a := s.attempt(len(s.events) - 1)
	a.Status, a.Body = status, []byte(body)
}

func TestARefusalThatNoControlHasShownIsAnErrorAndNoSample(t *testing.T) {
	for name, c := range map[string]struct {
		status          int
		beside, planned bool
		errors          int64
	}{
		"an expired token":           {status: 401, errors: 4},
		"the controls have shown it": {status: 402},
		"a duplicate has succeeded":  {status: 401, beside: true},
		"the phase asks for it":      {status: 404, planned: true},
	} {
		s := newStory()
		for n := range int64(10) {
			key := fmt.Sprint("key-", n)
			if n < 4 {
				s.refuse(s.order(key, "r"), n, c.status, "no")
			}
			if n >= 4 || c.beside {
				s.ask(s.order(key, "r"), n, n+50, contract.AnswerFresh)
			}
		}
		in := s.input()
		in.Controls = []effect.Window{{Kind: effect.Refusal, Status: 402}}
		if c.planned {
			in.Refusing = []string{""}
		}
		var run verdict.Run
		Summarize(in, &run)
		JudgeLimits(Gates{MaxErrors: new(0.01), Latency: []Gate{{Group: "all", Quantile: 0.5, Limit: time.Second}}}, in, &run)
		latency, errors := run.Verdict.Gates[0], run.Verdict.Gates[1]
		if errors.Errors.Count != c.errors || latency.Samples != errors.Samples-c.errors || run.Failures[0].Error != (c.errors > 0) {
			t.Errorf("%s: %d errors, %d of %d are samples, and the table has %+v", name, errors.Errors.Count, latency.Samples, errors.Samples, run.Failures)
		}
	}
}

func TestARetryThatIsToldAlreadyDoneIsPromisedAnExecution(t *testing.T) {
	const already = `{"error": "already submitted"}`
	for name, c := range map[string]struct {
		first    contract.Answer
		retry    string
		executed bool
		lock     time.Duration
		want     result.Status
	}{
		"it is lost":                {first: contract.AnswerFailed, retry: already, want: result.Violated},
		"it is there":               {first: "lost", retry: already, executed: true, want: result.Held},
		"a lock may say the same":   {first: contract.AnswerFailed, retry: already, lock: time.Minute, want: result.Inconclusive},
		"another refusal":           {first: contract.AnswerFailed, retry: `{"error": "sold out"}`, want: result.Held},
		"the first one was refused": {first: contract.AnswerRejected, retry: already, want: result.Held},
	} {
		s := newStory()
		s.in.Contract.StaleAfter = c.lock
		s.in.Contract.Promises = []contract.Promise{{Situation: contract.Repeated, Does: contract.Refuses, Status: []int{410}}}
		usual, op := s.order(k2, "a"), s.order(k1, "b")
		s.ask(usual, 0, 5, contract.AnswerFresh)
		s.execute(usual)
		s.ask(op, 0, 5, c.first)
		s.refuse(op, 10, 410, c.retry)
		if c.executed {
			s.execute(op)
		}
		in := s.input()
		in.Controls = []effect.Window{{Kind: effect.Repetition, Status: 410, Answer: already}, {Kind: effect.Repetition, Status: 410, Answer: already}}
		if got := findingOf(Judge(in), "acked-durable"); got.Status != c.want {
			t.Errorf("%s: %+v", name, got)
		}
	}
}

func TestTheTiersOfTheProfileAreJudgedByWhatIsExecuted(t *testing.T) {
	for answer, want := range map[contract.Answer]result.Status{
		contract.AnswerFresh: result.Violated, contract.AnswerFailed: result.Held, contract.AnswerStoreDown: result.Held,
	} {
		s := newStory()
		profile, _ := contract.FindProfile("adr0138")
		s.in.Contract = contract.Spec{Routes: s.in.Contract.Routes, Profile: &profile}.Contract()
		s.fault(storePath, 10_000, 11_000)
		for _, e := range s.events {
			e.Fault.Hits = 1
		}
		s.ask(s.order(k1, "r"), 10_200, 10_210, answer)
		v := Judge(s.input("fail-closed", "fail-open"))
		if closed, open := findingOf(v, "fail-closed"), findingOf(v, "fail-open"); closed.Status != want || open.Status != result.NotJudged {
			t.Errorf("%s: %+v, %+v", answer, closed, open)
		}
	}
}
