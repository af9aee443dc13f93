package trigger

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestWorkAfterAnAcknowledgementLastsWhileTheConsumerComputes(t *testing.T) {
	for name, c := range map[string]struct {
		usage func(look int) usage
		looks int
	}{
		"it rests":                 {func(int) usage { return usage{} }, 2},
		"it waits for a processor": {func(look int) usage { return usage{wantsToRun: look < 5} }, 5},
		"it never rests": {func(look int) usage {
			return usage{wantsToRun: true, used: time.Duration(look) * computesFor / 2}
		}, 3},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				looks := 0
				new(afterwork).await(t.Context(), &store.Activity{}, func() usage {
					looks++
					return c.usage(looks)
				})
				if looks != c.looks {
					t.Errorf("it ended after %d looks, want %d", looks, c.looks)
				}
			})
		})
	}
}
