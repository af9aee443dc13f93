package invariant

import (
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

func TestARetryThatWaitsForARowOfTheStalledRequestHasTakenOver(t *testing.T) {
	for name, c := range map[string]struct {
		sent    int64
		waiting int
		want    result.Status
	}{
		"it waits in the database":    {5300, 1, result.Held},
		"it waits elsewhere":          {5300, 0, result.Inconclusive},
		"it came just before the end": {7490, 1, result.Inconclusive},
	} {
		stated := profile("ietf")
		stated.StaleAfter = 5 * time.Second
		delete(stated.Unstated, "zombie-fenced")
		in := replies(stated, 1, reply{done: 7510, status: 201}, reply{op: 1, sent: 20, done: 30, status: 409},
			reply{op: 1, sent: c.sent, done: 7520, status: 201})
		events := []history.Event{{Held: &history.Held{Op: 1, FromNS: 10 * ms, UntilNS: 7500 * ms, Waiting: c.waiting, Stall: history.StallPause}}}
		for e := range in.Events {
			events = append(events, e)
		}
		in.Events, in.Claimed = sequence(events, nil), []string{"zombie-fenced"}
		if f := findingOf(Judge(in), "zombie-fenced"); f.Status != c.want {
			t.Errorf("%s: %s (%s)", name, f.Status, f.Why)
		}
	}
}
