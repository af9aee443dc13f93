package measure

import (
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// tally knows which requests an instance has had, and what the checks of their executions have found.
type tally struct {
	owners service.Owners
	acked  map[string]bool     // all keys that were sent; true after a success
	latest []history.Operation // the last first requests that succeeded

	// Since the last check.
	keys    []string
	keyless int
	repeats bool // a key was sent more than once

	irregular []effect.Place // differ from the controls even without a repeated key
	once      bench.Once
}

func (l *tally) add(t target.Target, ops []history.Operation, samples []sample) {
	if l.owners == nil {
		l.owners, l.acked = service.Owners{}, map[string]bool{}
	}
	var fresh []history.Operation
	for i, o := range ops {
		acked, known := l.acked[o.Key]
		switch {
		case samples[i].outcome == unsent:
			continue
		case o.Key == "":
			l.keyless++
			continue
		case known:
			l.repeats = true
		default:
			l.keys, fresh = append(l.keys, o.Key), append(fresh, o)
		}
		l.acked[o.Key] = acked || samples[i].outcome == succeeded
		if samples[i].kind == bench.FirstRequest && samples[i].outcome == succeeded {
			l.latest = append(l.latest[max(0, len(l.latest)-mostUnreplayed+1):], o)
		}
	}
	maps.Copy(l.owners, service.OwnersOf(t, slices.Values(fresh)))
}

// take counts the operations since the last call. One without a key need not do all that one with a key does.
func (l *tally) take() (ops effect.Operations, repeats bool) {
	ops.Open = l.keyless
	for _, key := range l.keys {
		if l.acked[key] {
			ops.Done++
		} else {
			ops.Open++
		}
	}
	repeats = l.repeats
	l.keys, l.keyless, l.repeats = nil, 0, false
	return ops, repeats
}
