package record

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/step"
)

// extra is what a click does beside adding its order. A step in capitals is a command of Redis.
type extra struct {
	body    string
	steps   []string
	changes []effect.Change
}

func recordClicks(t *testing.T, clicks ...extra) []*Kept {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	for _, c := range clicks {
		var log statementLog
		log.begin()
		for _, text := range append(c.steps, "insert into orders values (?)") {
			sent := &step.Step{SQL: text, Form: text}
			if name, _, _ := strings.Cut(text, " "); name == strings.ToUpper(name) {
				sent = &step.Step{Store: schedule.Redis, Name: name, Brief: text}
			}
			log.Ended(sent, step.Outcome{Wrote: strings.HasPrefix(text, "insert into orders")})
		}
		s.changes, s.sent = append(c.changes, effect.Change{Store: effect.Postgres, Table: "orders", New: []byte("{}")}), log.read()
		request := Request{Method: "POST", Path: "/a", Body: []byte(c.body), click: &click{}}
		request.Header = http.Header{"Cookie": {"sid=k3J9x2LmQ8w7Zr5T"}}
		r.begin(t.Context(), request)(answer{status: 200})
	}
	return r.result().Kept
}

func inRedis(key, value string) []effect.Change {
	return []effect.Change{{Store: effect.Redis, Table: "Redis", Row: key, New: []byte(value)}}
}

func updateOf(table, row, old, now string) []effect.Change {
	return []effect.Change{{Store: effect.Postgres, Table: table, Row: row, Old: []byte(old), New: []byte(now)}}
}

var fillsPrices = extra{steps: []string{"GET prices:7", "select from prices", "SET prices:7"}, changes: inRedis("prices:7", `{"value": 5}`)}

func TestAFirstCallThatFillsACacheOrTouchesASessionIsNoVariant(t *testing.T) {
	const (
		markDay = "insert into days values (?) on conflict do nothing"
		session = `{"data": {"page": 1}, "until": "2099-01-01T00:00:00"}`
	)
	now := time.Now().Format(`{"seen": "` + time.RFC3339 + `"}`)
	visits := func(old string) extra {
		return extra{steps: []string{"select from users", "update users set seen"}, changes: updateOf("users", "1", old, now)}
	}
	renews := updateOf("sessions", "k3J9x2LmQ8w7Zr5T", session, strings.Replace(session, "1}", "2}", 1))
	for name, pair := range map[string][2]extra{
		"a cache":       {fillsPrices, {steps: []string{"GET prices:8"}}},
		"a statistic":   {{steps: []string{markDay}, changes: []effect.Change{{Table: "days", New: []byte("{}")}}}, {steps: []string{markDay}}},
		"a visit":       {visits(`{"seen": "2020-01-01T00:00:00"}`), {steps: []string{"select from users"}}},
		"a first visit": {visits(`{"seen": null}`), visits(`{"seen": "2020-01-01T00:00:00"}`)},
		"a session":     {{body: "note=one", steps: []string{"update sessions set data"}, changes: renews}, {body: "note=two"}},
	} {
		if got := recordClicks(t, pair[:]...); !slices.Equal(namesOf(got), []string{"POST /a"}) || got[0].Equal != 1 {
			t.Errorf("%s: %q", name, namesOf(got))
		}
	}
}

func TestOtherWorkBesideACacheIsStillAnOperation(t *testing.T) {
	reads := []string{"GET prices:7"}
	guarded := extra{body: "way=in", steps: append([]string{"select key from orders"}, fillsPrices.steps...), changes: fillsPrices.changes}
	for name, pair := range map[string][2]extra{
		"a key that the later call ignores": {fillsPrices, {}},
		"a queue":                           {{steps: []string{"RPUSH jobs"}, changes: inRedis("jobs", `{"items": 1}`)}, {steps: []string{"LLEN jobs"}}},
		"more work in the later call":       {fillsPrices, {steps: reads, changes: []effect.Change{{Table: "gifts", New: []byte("{}")}}}},
		"a write of the later call":         {{steps: reads}, fillsPrices},
		"a guard that the later call lacks": {guarded, {body: "way=out", steps: reads}},
	} {
		if got := recordClicks(t, pair[:]...); len(got) != 2 {
			t.Errorf("%s: %q", name, namesOf(got))
		}
	}
}
