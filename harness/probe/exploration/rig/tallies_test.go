package rig

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func TestOnlyAKeyThatAllRequestsLeaveBehindIsNoLock(t *testing.T) {
	window := func(kind effect.Kind, operation string, keys ...string) effect.Window {
		w := effect.Window{Kind: kind, Key: operation}
		for _, key := range keys {
			w.Changes = append(w.Changes, effect.Change{Store: effect.Redis, Row: key, New: []byte("{}"), Expires: true})
		}
		return w
	}
	controls := []effect.Window{
		window(effect.Fresh, "a", "limit", "cache", "claim:a"), window(effect.Repetition, "a", "limit", "claim:a"),
		window(effect.Fresh, "b", "limit", "cache", "claim:b"), window(effect.Repetition, "b", "limit", "claim:b"),
	}
	if got := tallies(controls); !slices.Equal(got, []string{"limit"}) {
		t.Errorf("%q", got)
	}
	if got := tallies(controls[:2]); got != nil {
		t.Errorf("one operation cannot tell its claim from a limit: %q", got)
	}
}
