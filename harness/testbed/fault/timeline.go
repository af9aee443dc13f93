package fault

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Recorder records when faults begin and heal. Several goroutines use it at once.
type Recorder interface {
	Fault(history.Fault)
}

// Timeline is the faults of one run, in the order of the scenario.
type Timeline struct {
	faults   []*Fault
	onEvents bool // see FollowEvents
}

// NewTimeline prepares the faults of a scenario for one run. The specs must be valid (see ValidateAll).
func NewTimeline(specs []Spec, w System) (*Timeline, error) {
	t := &Timeline{}
	for i, s := range specs {
		f, err := New(i+1, s, w)
		if err != nil {
			return nil, fmt.Errorf("faults[%d]: %w", i, err)
		}
		for _, earlier := range specs[:i] {
			f.heldBefore = max(f.heldBefore, earlier.Delay)
		}
		t.faults = append(t.faults, f)
	}
	return t, nil
}

// Run injects and heals each fault at its planned time since zero, and records each moment. It returns when the last fault has healed. If ctx ends
// early, it heals at once the faults that are in force, and returns an error.
//
// On a slow machine a fault may still be healing when the next one of the same target is due. The next one then waits, because each would undo or
// block the other.
func (t *Timeline) Run(ctx context.Context, zero time.Time, rec Recorder) error {
	errs := make([]error, len(t.faults))
	over := make([]chan struct{}, len(t.faults))
	for i := range over {
		over[i] = make(chan struct{})
	}
	var wg sync.WaitGroup
	for i, f := range t.faults {
		wg.Go(func() {
			defer close(over[i])
			for _, earlier := range t.before(i) {
				<-over[earlier]
			}
			errs[i] = f.run(ctx, zero, rec)
		})
	}
	wg.Wait()
	return errors.Join(errs...)
}

// before lists the faults that must have healed when the i-th begins.
func (t *Timeline) before(i int) (list []int) {
	s := t.faults[i].Spec
	for j, f := range t.faults {
		bothRead := NeedsWire([]Spec{s}) && f.kind.Wire && (s.Sweeps() || f.kind.sweeps) // a proxy has one controller
		if f.Spec.end() <= s.At && (bothRead || s.sharesTarget(f.Spec) || s.conflictsWith(f.Spec) || f.Spec.conflictsWith(s)) {
			list = append(list, j)
		}
	}
	return list
}
