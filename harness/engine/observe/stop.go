package observe

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Stopping runs a function that stops the service. Work that it finishes then stays in the open window. What it changes
// only then becomes a control, such as the entry by which a worker has made itself known.
func (o *Observer) Stopping(ctx context.Context, stop func() error) error {
	if !o.Active() {
		return stop()
	}
	before := o.take(ctx, effect.Tested)
	err := stop()
	last := o.take(ctx, effect.Stopping)
	kept, others := ofKnownTables(last.Changes, append(slices.Clip(o.facts.Controls), before))
	if last.Changes = others; len(others) > 0 {
		o.AddControl(last)
	}
	o.pending = append(before.Changes, kept...)
	return err
}

// ofKnownTables returns the changes to tables that some windows change too, and the other changes.
func ofKnownTables(changes []effect.Change, windows []effect.Window) (kept, others []effect.Change) {
	if len(changes) == 0 {
		return nil, nil
	}
	known := map[string]bool{}
	for _, w := range windows {
		for _, c := range w.Changes {
			known[c.TableName()] = true
		}
	}
	for _, c := range changes {
		if known[c.TableName()] || c.Store == effect.Calls || c.Store == effect.Messages {
			kept = append(kept, c)
		} else {
			others = append(others, c)
		}
	}
	return kept, others
}
