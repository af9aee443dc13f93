package service

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// SampleEvery is the time between two looks at something that is awaited.
const SampleEvery = 50 * time.Millisecond

// Promptly is the longest time from an answer to its effect that needs no line in the target file. Some services commit a moment after they answer.
const Promptly = 250 * time.Millisecond

// Pause waits for a time, or until ctx ends.
func Pause(ctx context.Context, d time.Duration) error {
	select {
	case <-time.After(d):
		return nil
	case <-ctx.Done():
		return ctx.Err()
	}
}

// StatesRecovery reports whether a target file says how soon work is taken up again after a fault.
func StatesRecovery(t target.Target) bool { return t.RecoversWithin != "" || t.HasLockLifetime() }

// Lateness is how long after its answer the evidence has shown an execution.
type Lateness time.Duration

func (l Lateness) String() string { return time.Duration(l).Round(time.Millisecond).String() }

// Enough is a value of effects_within for executions that appear so late.
func (l Lateness) Enough() time.Duration {
	for _, d := range []time.Duration{500 * time.Millisecond, time.Second, 2 * time.Second, 5 * time.Second, 10 * time.Second, 30 * time.Second, time.Minute} {
		if d >= 3*time.Duration(l) {
			return d
		}
	}
	return 5 * time.Minute
}

// OpenTooLong is how long nothing happens in a transaction before it counts as forgotten.
const OpenTooLong = 4 * time.Second
