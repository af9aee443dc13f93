package fault

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// The flags that every server of the contract has (section 3).
var knownFlags = []string{"idempotency_middleware", "new_orders_disabled"}

// flagFlip changes a flag of all servers, and changes it back.
var flagFlip = Kind{
	Name:  "flag",
	Story: "a switch of every server is changed during the run, and changed back when the fault ends",
	Sees:  "idempotency_middleware off: no replays, every request is executed; new_orders_disabled on: 503 new_orders_disabled",
	Holds: "while new orders are disabled, nothing is executed or replayed, and no key is used; keys from before are still there afterwards",
	On:    []Target{Flags},
	Injector: func(s Spec, w System) (Injector, error) {
		if !w.Target.CanSetFlags() || w.Note == nil {
			return nil, errors.New("flag: the target file has no admin.flags")
		}
		return &flagInjector{spec: s, system: w}, nil
	},
	Check: func(s Spec) error {
		if !slices.Contains(knownFlags, s.Flag) {
			return fmt.Errorf("flag: %q is none of %v", s.Flag, knownFlags)
		}
		return nil
	},
}

type flagInjector struct {
	spec    Spec
	system  System
	changed int64
}

// Inject implements Injector.
func (s *flagInjector) Inject(ctx context.Context) error { return s.set(ctx, s.spec.Value) }

// Heal implements Injector.
func (s *flagInjector) Heal(ctx context.Context) error { return s.set(ctx, !s.spec.Value) }

// Hits implements Injector: how often a server's flag was changed.
func (s *flagInjector) Hits() int64 { return s.changed }

// noteFlag is the kind of the note that every server has the new value. The checks read it.
const noteFlag = "flag"

func (s *flagInjector) set(ctx context.Context, value bool) error {
	for _, r := range s.system.Replicas {
		if err := r.SetFlag(ctx, s.spec.Flag, value); err != nil {
			return err
		}
		s.changed++
	}
	s.system.Note(history.Note{Kind: noteFlag, Text: fmt.Sprintf("%s=%t", s.spec.Flag, value), Flag: s.spec.Flag, Value: value})
	return nil
}
