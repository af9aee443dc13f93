package measure

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestWorkThatFallsIntoTheNextControlIsLate(t *testing.T) {
	row := []byte("{}")
	queued, sent := effect.Change{Table: "outbox", New: row}, effect.Change{Table: "outbox", Old: row, New: row}
	logged := effect.Change{Table: "duplicates", New: row}
	marked := effect.Change{Table: "marker", New: row}
	counts := func(c effect.Change) bool { return c.Table != marked.Table }
	fresh := func(c ...effect.Change) effect.Window { return effect.Window{Kind: effect.Fresh, Changes: c} }
	again := func(c ...effect.Change) effect.Window { return effect.Window{Kind: effect.Repetition, Changes: c} }
	for name, c := range map[string]struct {
		controls []effect.Window
		want     bool
	}{
		"a relay that is late once":        {[]effect.Window{fresh(queued), again(sent), fresh(queued, sent)}, true},
		"late during the next key":         {[]effect.Window{fresh(queued, sent), again(), fresh(queued), fresh(sent, queued, sent)}, true},
		"late until the second repetition": {[]effect.Window{fresh(queued), again(), again(sent), fresh(queued, sent)}, true},
		"a record of the queue":            {[]effect.Window{fresh(queued), again(marked), fresh(queued, marked)}, false},
		"a relay that is in time":          {[]effect.Window{fresh(queued, sent), again(), fresh(queued, sent)}, false},
		"a log of duplicates":              {[]effect.Window{fresh(queued), again(logged), fresh(queued)}, false},
		"an insert, and then its update":   {[]effect.Window{fresh(queued), again(), fresh(sent), fresh(sent)}, false},
	} {
		if got := hasSlipped(c.controls, false, counts); got != c.want {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
	for _, rewound := range []bool{false, true} {
		controls := []effect.Window{fresh(queued), again(), fresh(queued), fresh(queued, sent)}
		if got := hasSlipped(controls, rewound, counts); got != rewound {
			t.Errorf("a relay that is in time only for the last request, with rewinds %v: %v", rewound, got)
		}
	}
}

// lateMail is the runner of a service that writes one row some time after each request.
type lateMail struct {
	operation.Runner
	after time.Duration
	due   time.Time // zero if no row is to come
}

func (*lateMail) Await(context.Context, wait.Condition) error { return nil }

func (*lateMail) Observer() *observe.Observer {
	o := new(observe.Observer)
	o.Update(func(f *effect.Facts) { f.Controls = make([]effect.Window, 1) })
	return o
}

func (s *lateMail) Run(context.Context, operation.Operation) (operation.Result, error) {
	s.due = time.Now().Add(s.after)
	return operation.Result{Executed: true}, nil
}

func (s *lateMail) EndWindow(context.Context) (w effect.Window) {
	if !s.due.IsZero() && time.Now().After(s.due) {
		s.due = time.Time{}
		w.Changes = []effect.Change{{Store: effect.Postgres, Table: "mails", New: []byte(`{"id":1}`)}}
	}
	return w
}

func TestPromisedWorkIsMeasuredIfItFollowsEachRequest(t *testing.T) {
	for after, want := range map[time.Duration]time.Duration{3 * time.Second: 3 * time.Second, time.Minute: 0} {
		synctest.Test(t, func(t *testing.T) {
			r := &lateMail{after: after, due: time.Now().Add(time.Second)} // the first row may be that of a timer
			fresh := func() operation.Operation { return operation.Operation{} }
			lag := measureLag(t.Context(), r, fresh, effect.Classify(effect.Facts{}), make([]effect.Window, 1), true)
			if lag.Round(200*time.Millisecond) != want {
				t.Errorf("a row after %v: measured %v, want %v", after, lag, want)
			}
		})
	}
}
