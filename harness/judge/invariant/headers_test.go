package invariant

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestAReplayHasTheHeadersOfTheFirstAnswer(t *testing.T) {
	const location, json = "Location: /orders/1", "Content-Type: application/json"
	first := func(lines ...string) heard { return heard{status: 201, body: created, headers: lines} }
	for _, c := range []struct {
		name    string
		answers []heard // the first, and two replays
		want    result.Status
		why     string
	}{
		{"the same", []heard{first(json, location), first(json, location), first(json, location)}, result.Held, ""},
		{"none are recorded", []heard{first(), first(), first()}, result.Held, ""},
		{"lost", []heard{first(json, location), first(json), first(json)}, result.Violated, "without the header Location"},
		{"all lost", []heard{first(location), first(), first()}, result.Violated, "without the header Location"},
		{"more than before", []heard{first(json), first(json, "X-Old: yes"), first(json, "X-Old: yes")}, result.Held, ""},
		{"another type", []heard{first(json), first("Content-Type: text/html"), first("Content-Type: text/html")}, result.Violated, "another value of the header Content-Type"},
		{"the same type with its charset", []heard{first(json), first(json + "; charset=utf-8"), first(json)}, result.Held, ""},
		{"another value in each response", []heard{first("X-Visit: 1"), first("X-Visit: 2"), first("X-Visit: 3")}, result.Held, ""},
		{"another place in each response", []heard{first(location), first("Location: /orders/2"), first("Location: /orders/3")}, result.Violated, "Location"},
		{"a business header that changed", []heard{first("X-Fee: 1"), first("X-Fee: 2"), first("X-Fee: 2")}, result.Violated, "another value of the header X-Fee"},
		{"a value that only one replay shows", []heard{first("X-Visit: 1"), first("X-Visit: 2")}, result.Held, ""},
	} {
		for _, profile := range []string{"exact", "stripe"} { // without a marker, and with one
			var list []heard
			for i, h := range c.answers {
				h.marked, h.spelling, h.laterMS = i > 0 && profile == "stripe", contract.Repeated.Probe(), int64(10*i)
				if i == 0 {
					h.spelling = contract.Repeated.First()
				}
				list = append(list, h)
			}
			v := Judge(situation(t, profile, 1, list...))
			for _, id := range []string{"replay-fidelity", "answer-replay"} {
				f := findingOf(v, id)
				said := f.Why
				for _, v := range f.Violations {
					said += v.Sentence
				}
				if f.Status != c.want || !strings.Contains(said, c.why) {
					t.Errorf("%s, %s, %s: %v, %s", c.name, profile, id, f.Status, said)
				}
			}
		}
	}
}
