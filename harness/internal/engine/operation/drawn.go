package operation

import (
	"context"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
)

// drawn returns the numbers that the sequences of the pinned stores have given out since the last call.
func (r *Runner) drawn(ctx context.Context) (drawn []serial.Drawn, _ error) {
	now, err := r.pin.Sequences(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		was, is := r.sequences[name].Last, now[name].Last
		if is > was {
			drawn = append(drawn, serial.Drawn{Sequence: name, Columns: now[name].Columns, First: was + 1, Last: is})
		}
	}
	r.sequences = now
	return drawn, nil
}
