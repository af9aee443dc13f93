package record

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
)

func TestTheCallsOfTwoEventsAreFoundHoweverLateTheyCome(t *testing.T) {
	call := effect.Change{Store: effect.Calls, Table: "POST /replies", New: []byte(`{"thread": "t17"}`)}
	for name, c := range map[string]struct {
		late         map[int][]effect.Change
		found, waits int
	}{
		"both in the second request": {map[int][]effect.Change{2: {call, call}}, 1, 2},
		"after the last request":     {map[int][]effect.Change{5: {call}, 9: {call}}, 1, 9},
		"only one call":              {map[int][]effect.Change{5: {call}}, 0, 34},
	} {
		s := &fakeStores{late: c.late, changes: []effect.Change{{Store: effect.Redis, Table: "seen", New: []byte("{}"), Expires: true}}}
		r := newRecorder(s, Names{})
		for _, kind := range []string{"message", "mention"} {
			body := `{"type": "` + kind + `", "thread": "t17"}`
			r.begin(t.Context(), Request{Method: "POST", Path: "/events", Body: []byte(body)})(answer{status: 200})
		}
		r.awaitLateCalls(t.Context())
		if got := flow.Find(r.result().Steps); len(got) != c.found || s.waits != c.waits {
			t.Errorf("%s: %+v after %d waits", name, got, s.waits)
		}
	}
}
