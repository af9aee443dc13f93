package testbed

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger"
)

// newReplica makes the n-th server process, from 1, with its entrance. An earlier one of that number must have ended.
func (b *Testbed) newReplica(ctx context.Context, n int, a target.Addresses) (*target.Replica, error) {
	replica := b.Target.Replica(n, a, b.options.Dir)
	entrance, err := trigger.Of(b.Target).Open(ctx, trigger.Process{Replica: replica, Target: b.Target, Stores: &b.attached})
	if err != nil {
		return nil, err
	}
	if n > len(b.entrances) {
		b.entrances = append(b.entrances, entrance)
		return replica, nil
	}
	earlier := b.entrances[n-1]
	b.entrances[n-1] = entrance
	return replica, earlier.Close()
}

// Premature reports whether a consumer was seen to acknowledge or publish before its work was committed.
func (b *Testbed) Premature() bool {
	return slices.ContainsFunc(b.entrances, trigger.Entrance.Premature)
}

func (b *Testbed) closeEntrances() (err error) {
	for _, e := range b.entrances {
		err = errors.Join(err, e.Close())
	}
	return err
}
