package rig

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// tallies lists the keys that each execution and each repetition changes and leaves behind, whatever its operation is.
// A request goes on although another operation has left such a key, so its end frees nothing.
func tallies(controls []effect.Window) (keys []string) {
	seen, operations, repetitions, windows := map[string]int{}, map[string]bool{}, 0, 0
	for _, w := range controls {
		if w.Kind != effect.Fresh && w.Kind != effect.Repetition {
			continue
		}
		if windows, operations[w.Key] = windows+1, true; w.Kind == effect.Repetition {
			repetitions++
		}
		for _, c := range w.Changes {
			if c.Expires && c.New != nil {
				seen[c.Row]++
			}
		}
	}
	for key, n := range seen {
		if n == windows && len(operations) > 1 && repetitions > 0 {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	return keys
}
