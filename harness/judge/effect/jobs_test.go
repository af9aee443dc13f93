package effect_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestOnlyTheRecordsOfAJobLibraryAreSetAside(t *testing.T) {
	var c consumer
	key := func(name, value string) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: name, New: []byte(value)}
	}
	message := func(payload string) effect.Change {
		return effect.Change{Store: effect.Messages, Table: "PUBLISH jobs", New: fmt.Appendf(nil, `{"payload": %q}`, payload)}
	}
	facts := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{JobRecords: []effect.JobRecord{
		{Library: "Jobs", Name: `jobs:.*`, With: []string{"tries"}},
		{Library: "Jobs", Name: `retry`, With: []string{"scores"}},
		{Library: "Jobs", Name: `sum`},
		{Library: "Jobs", Name: `PUBLISH jobs`, With: []string{"event"}},
	}}}
	for n := 1; n <= 4; n++ {
		job := key(fmt.Sprint("jobs:", n), `{"tries": "1"}`)
		facts.Controls = append(facts.Controls, c.window(effect.Fresh, n, c.row(n, n), job), c.window(effect.Repetition, n))
	}
	for name, test := range map[string]struct {
		more    effect.Change
		differs bool
	}{
		"a second job":                   {key("jobs:11", `{"tries": "2"}`), false},
		"one in another database":        {key("3/jobs:11", `{"tries": "2"}`), false},
		"a record with its members":      {key("retry", `{"scores": {"a": 1}}`), false},
		"the same name, of the service":  {key("retry", `{"value": "500"}`), true},
		"another key below its prefix":   {key("jobs:sum", `{"value": "500"}`), true},
		"a description without members":  {key("sum", `{"value": "500"}`), true},
		"a name that only contains one":  {key("paid:jobs:11", `{"tries": "2"}`), true},
		"a message with its members":     {message(`{"event": "done"}`), false},
		"another on the same channel":    {message(`{"pay": 500}`), true},
		"the work of the job done twice": {c.row(9, 11), true},
	} {
		got := effect.Classify(facts).Compare(c.window(effect.Tested, 9, c.row(9, 10), key("jobs:10", `{"tries": "1"}`), test.more))
		if differs := len(got.Differences)+len(got.Uncompared) > 0; differs != test.differs {
			t.Errorf("%s: %+v %+v", name, got.Differences, got.Uncompared)
		}
		if !slices.ContainsFunc(got.Ledger, func(e result.Entry) bool { return e.Place == "records of Jobs" && e.Ground == "known" }) {
			t.Errorf("%s: the ledger lacks the records: %+v", name, got.Ledger)
		}
	}
}

func TestTheRecordsOfAnUnknownLibraryGetOneQuestion(t *testing.T) {
	var c consumer
	records := func(job int) []effect.Change {
		key := func(name, format string) effect.Change {
			return effect.Change{Store: effect.Redis, Table: "Redis", Row: name, Old: fmt.Appendf(nil, format, job-1), New: fmt.Appendf(nil, format, job)}
		}
		return []effect.Change{
			key("q:pay:id", `{"value": "%d"}`), key("q:pay:done", `{"members": %d}`), key("hits", `{"value": "%d"}`),
			{Store: effect.Messages, Table: "PUBLISH q:pay:events", New: fmt.Appendf(nil, `{"payload": "%d"}`, job)},
		}
	}
	ask := func(d effect.Declared) []result.Question {
		facts := effect.Facts{Started: time.Unix(1e9, 0), Declared: d}
		for n := 1; n <= 4; n++ {
			facts.Controls = append(facts.Controls,
				c.window(effect.Fresh, n, append(records(2*n), c.row(n, n))...), c.window(effect.Repetition, n, records(2*n+1)...))
		}
		return invariant.JudgeEffects(effect.Classify(facts).Controls()).Questions
	}
	got := ask(effect.Declared{Deferred: true, NotCompared: []string{"Redis.hits"}})
	if len(got) != 1 || got[0].Fixes[0].Line() != `not_compared: ["Redis.q:pay:**", "PUBLISH q:pay:**"]` {
		t.Errorf("%+v", got)
	}
	got = ask(effect.Declared{Workers: true, NotCompared: []string{"Redis.q:pay:**", "PUBLISH q:pay:**"}})
	if len(got) != 1 || got[0].Place != "Redis.hits.value" {
		t.Errorf("after the answer: %+v", got)
	}
	if got = ask(effect.Declared{}); len(got) < 3 {
		t.Errorf("without work after the answer: %+v", got)
	}
}

func TestAnUnknownLibraryGetsItsWholePrefixUnlessTheServiceSharesIt(t *testing.T) {
	var c consumer
	key := func(name, format string, n int) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: name, Old: fmt.Appendf(nil, format, n-1), New: fmt.Appendf(nil, format, n)}
	}
	for own, want := range map[string]string{"shop:orders": "Redis.q:**", "q:orders": "Redis.q:queue:**"} {
		facts := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{Workers: true}}
		records := func(job int) []effect.Change {
			record := effect.Change{Store: effect.Redis, Table: "Redis", Row: fmt.Sprint("q:job:", 100+job), New: []byte(`{"status": "done"}`), Expires: true}
			return []effect.Change{key("q:queue:pay", `{"items": %d}`, job), record}
		}
		for n := 1; n <= 4; n++ {
			facts.Controls = append(facts.Controls,
				c.window(effect.Fresh, n, append(records(2*n), c.row(n, n), key(own, `{"value": "%d"}`, n))...),
				c.window(effect.Repetition, n, records(2*n+1)...))
		}
		if got := invariant.JudgeEffects(effect.Classify(facts).Controls()).Questions; len(got) == 0 || !slices.ContainsFunc(got, func(q result.Question) bool { return q.Place == want }) ||
			own == "shop:orders" && len(got) > 1 {
			t.Errorf("beside %s: %+v", own, got)
		}
	}
}

func TestLostJobsAreAQuestionThatAcceptingDoesNotAnswer(t *testing.T) {
	facts := effect.Facts{Open: []effect.OpenPlace{{Place: effect.LostJobs, Why: "A job was lost."}}}
	got := invariant.JudgeEffects(effect.Classify(facts).Controls()).Questions
	at := slices.IndexFunc(got, func(q result.Question) bool { return q.Text == "A job was lost." })
	if at < 0 || len(got[at].Fixes) != 1 || got[at].Fixes[0].Line() != "jobs: {may_be: lost}" || got[at].Fixes[0].Recommended {
		t.Errorf("%+v", got)
	}
}

func TestAJobThatWasGivenUpExcusesLostWorkAndNoDoubledWork(t *testing.T) {
	var c consumer
	for rows, differs := range []bool{false, false, true} {
		w := c.window(effect.Tested, 9)
		for i := range rows {
			w.Changes = append(w.Changes, c.row(9, 10+i))
		}
		w.Operations = w.GivingUp(1)
		if got := c.model(effect.Declared{}).Compare(w).Effects(); len(got) > 0 != differs {
			t.Errorf("%d rows: %v", rows, got)
		}
	}
}

func TestAQuestionAboutLostChangesSaysThatTheJobWasNeverQueued(t *testing.T) {
	var c consumer
	job := func(n int) effect.Change {
		return effect.Change{Store: effect.Redis, Table: "Redis", Row: fmt.Sprint("jobs:", n), New: []byte(`{"tries": "1", "name": "mail"}`)}
	}
	note := func(n int) effect.Change {
		return effect.Change{Store: effect.Postgres, Tx: fmt.Sprint("job", n), Table: "notes", Row: fmt.Sprint(500 + n), New: fmt.Appendf(nil, `{"id": %d}`, 500+n)}
	}
	window := func(kind effect.Kind, n int, changes ...effect.Change) effect.Window {
		w := c.window(kind, n, changes...)
		w.Answer = fmt.Sprintf(`{"id": %d}`, 70+n)
		return w
	}
	records := []effect.JobRecord{{Library: "Jobs", Name: `jobs:.*`, With: []string{"tries"}}}
	facts := effect.Facts{Started: time.Unix(1e9, 0), Declared: effect.Declared{JobRecords: records}}
	for n := 1; n <= 4; n++ {
		facts.Controls = append(facts.Controls, window(effect.Fresh, n, c.row(n, 70+n), job(n), note(n)), window(effect.Repetition, n))
	}
	for neverQueued, changes := range map[bool][]effect.Change{true: {c.row(9, 79)}, false: {c.row(9, 79), job(9)}} {
		got := effect.Classify(facts).Compare(window(effect.Tested, 9, changes...)).Differences
		if len(got) != 1 || strings.Contains(got[0].Sentence, "its job was never queued") != neverQueued {
			t.Errorf("never queued: %v, but got %+v", neverQueued, got)
		}
	}
}
