package stacks

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"time"
)

// A statement to a store inside the process cannot be held. But it can be made slow, and then its line takes longer.

// Profile says for how long each stack of the project was seen.
type Profile map[string]timedStack

type timedStack struct {
	frames []Frame
	took   time.Duration
}

// betweenReadings leaves the process time to work.
const betweenReadings = 10 * time.Millisecond

// Profile reads the stacks until stop is called.
func (w *Watch) Profile(ctx context.Context) (stop func() Profile) {
	stopped, result := make(chan struct{}), make(chan Profile)
	go func() {
		p := Profile{}
		for last := time.Now(); ; {
			select {
			case <-stopped:
				result <- p
				return
			case <-time.After(betweenReadings):
			}
			calls, _ := w.read(ctx) // a silent process has no line
			now := time.Now()       // Ruby answers only after a call into C, whose caller it then still shows
			p.add(w.senders.index(calls), now.Sub(last))
			last = now
		}
	}()
	return func() Profile {
		close(stopped)
		return <-result
	}
}

// add counts a stack once, however many threads have it.
func (p Profile) add(calls map[string][]Frame, took time.Duration) {
	seen := map[string][]Frame{}
	for _, frames := range calls {
		seen[fmt.Sprint(frames)] = frames
	}
	for key, frames := range seen {
		p[key] = timedStack{frames, p[key].took + took}
	}
}

// leastSlower is more than the readings of two plays differ by chance.
const leastSlower = 100 * time.Millisecond

// Slower returns the one stack that has taken much longer than in a usual profile; nil if none or several have.
func (p Profile) Slower(usual Profile) []Frame {
	gain := func(key string) time.Duration { return p[key].took - usual[key].took }
	keys := slices.SortedFunc(maps.Keys(p), func(a, b string) int { return cmp.Compare(gain(b), gain(a)) })
	if len(keys) == 0 || gain(keys[0]) < leastSlower || len(keys) > 1 && 2*gain(keys[1]) > gain(keys[0]) {
		return nil
	}
	return p[keys[0]].frames
}
