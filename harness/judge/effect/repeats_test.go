package effect

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// keylessRoute has the changes of each attempt, and those that only a first request makes. Each first request begins
// with the same data. In a row, N is the number of the attempt and NOW its time. BEFORE is the time of the attempt
// before it, and null for a first request.
type keylessRoute struct {
	each, first []Change
	refusal     string // the answer to a repetition, if it differs
	once        []string
}

func rowChange(table, id, old, now string) Change {
	c := Change{Store: Postgres, Tx: table, Table: table, Row: id, New: []byte(now)}
	if old != "" {
		c.Old = []byte(old)
	}
	return c
}

func (r keylessRoute) model() *Model {
	start := time.Date(2026, 3, 1, 12, 20, 0, 0, time.UTC)
	declared := Declared{Rewound: true, Identical: true, NoEvidence: true, Once: r.once, Sessions: []Session{{Table: "sessions"}}}
	facts := Facts{Declared: declared, Started: start}
	timeOf := func(n int) time.Time { return start.Add(time.Duration(n) * time.Second) }
	for n, kind := range []Kind{Fresh, Repetition, Repetition, Fresh, Fresh} {
		w := Window{Kind: kind, Key: "the-key", Request: "text=Milk", Answer: `{"ok": true}`, End: timeOf(n)}
		before, changes := timeOf(n-1).Format(`"`+time.RFC3339+`"`), r.each
		if kind == Fresh {
			before, changes = "null", append(changes[:len(changes):len(changes)], r.first...)
		} else if r.refusal != "" {
			w.Answer = r.refusal
		}
		fill := strings.NewReplacer("NOW", timeOf(n).Format(`"`+time.RFC3339+`"`), "BEFORE", before,
			"NEW_TOKEN", fmt.Sprintf("f%xe", 7919*(n+1)), "OLD_TOKEN", fmt.Sprintf("f%xe", 7919*n), "N", fmt.Sprint(n+10)).Replace
		for _, c := range changes {
			c.Row, c.New = fill(c.Row), []byte(fill(string(c.New)))
			if c.Old != nil {
				c.Old = []byte(fill(string(c.Old)))
			}
			w.Changes = append(w.Changes, c)
		}
		facts.Controls = append(facts.Controls, w)
	}
	return Classify(facts)
}

var (
	savedText = []Change{rowChange("notes", "N", "", `{"id": N, "user": 5, "text": "Milk"}`)}
	plainLog  = []Change{rowChange("log", "N", "", `{"id": N, "event": "visit"}`)}
	newToken  = []Change{rowChange("users", "5", `{"token": "OLD_TOKEN"}`, `{"token": "NEW_TOKEN"}`)}
	lastLogin = []Change{rowChange("users", "5", `{"seen": BEFORE}`, `{"seen": NOW}`)}
	activeDay = []Change{rowChange("days", "1", "", `{"id": 1, "day": "2026-03-01"}`)}
)

func TestAStatisticOrACacheMakesNoRouteGuarded(t *testing.T) {
	inRedis := func(key, value string) []Change {
		return []Change{{Store: Redis, Table: "Redis", Row: key, New: []byte(value)}}
	}
	for name, first := range map[string][]Change{
		"a row for the day":   activeDay,
		"the day of a user":   {rowChange("days", "1", "", `{"id": 1, "user": 5, "day": "2026-03-01", "at": NOW}`)},
		"the last active day": {rowChange("users", "5", `{"active": "2026-02-20"}`, `{"active": "2026-03-01"}`)},
		"a set for the day":   inRedis("active:2026-03-01", `{"members": 1}`),
		"a cached document":   inRedis("settings", `{"value": {"theme": "dark"}}`),
		"a table as a cache":  {rowChange("cache", "menu", "", `{"key": "menu", "value": {"a": 2}, "until": "2026-03-02T12:20:07Z"}`)},
	} {
		m := keylessRoute{each: savedText, first: first}.model()
		if got := fmt.Sprint(m.Repeats()); got != "[notes]" || len(UntestedByproducts(m)) != 1 {
			t.Errorf("%s: repeats %s, and leaves out %q", name, got, UntestedByproducts(m))
		}
	}
}

func TestALogOfEachAttemptLeavesGuardedWorkItsStages(t *testing.T) {
	update := func(old, now string) []Change { return []Change{rowChange("orders", "7", old, now)} }
	insert := func(row string) []Change { return []Change{rowChange("grants", "1", "", row)} }
	for name, route := range map[string]keylessRoute{
		"a cancel":                 {each: savedText, first: update(`{"state": "open"}`, `{"state": "void"}`)},
		"a spent voucher":          {each: savedText, first: update(`{"spent": null}`, `{"spent": NOW}`)},
		"a first date":             {each: savedText, first: update(`{"cancelled": null}`, `{"cancelled": "2026-03-01"}`)},
		"a redemption":             {each: savedText, first: insert(`{"id": 1, "voucher": 1, "user": 5, "at": NOW}`)},
		"a bonus for the day":      {each: savedText, first: insert(`{"id": 1, "day": "2026-03-01", "cents": 500}`)},
		"a day that was asked for": {each: savedText, first: insert(`{"id": 1, "day": "2026-03-01", "text": "Milk"}`)},
		"a statistic beside work":  {each: savedText, first: append(update(`{"state": "open"}`, `{"state": "void"}`), activeDay...)},
		"a check-in":               {each: plainLog, first: activeDay},
		"a refused check-in":       {each: savedText, first: activeDay, refusal: `{"error": "done"}`},
		"a declared check-in":      {each: savedText, first: activeDay, once: []string{"days"}},
		"a trace id":               {each: newToken, first: update(`{"state": "open"}`, `{"state": "void"}`)},
		"the time of a visit":      {each: lastLogin, first: activeDay},
	} {
		if got := route.model().Repeats(); len(got) > 0 {
			t.Errorf("%s repeats %q", name, got)
		}
	}
}

func TestALogInThatOnlyReplacesAValueSimplyRepeats(t *testing.T) {
	for _, c := range []struct {
		route keylessRoute
		want  string
	}{
		{keylessRoute{each: newToken}, "[users.token]"},
		{keylessRoute{each: newToken, first: activeDay}, "[users.token]"},
		{keylessRoute{each: lastLogin}, "[users.seen]"},
	} {
		if got := fmt.Sprint(c.route.model().Repeats()); got != c.want {
			t.Errorf("%s, want %s", got, c.want)
		}
	}
}

func TestTheFirstLogInOfAUserChangesOnlyItsSession(t *testing.T) {
	session := rowChange("sessions", "k3J9x2LmQ8w7Zr5TxN", "", `{"data": {"user": 5}, "until": "2026-03-15T12:20:07Z"}`)
	if (keylessRoute{each: append([]Change{session}, lastLogin...)}).model().OnlySession() == "" {
		t.Error("a time that each attempt sets is taken for work")
	}
	if does := (keylessRoute{each: []Change{session}, first: lastLogin}).model().OnlySession(); does != "" {
		t.Errorf("a request that sets a time once %s", does)
	}
}
