package process

import (
	"context"
	"testing"
	"testing/synctest"
	"time"
)

func TestTheStartOfOurStoreDoesNotCountAgainstAService(t *testing.T) {
	for name, c := range map[string]struct {
		store, service time.Duration
		ready          bool
	}{
		"a slow store":   {150 * time.Second, 110 * time.Second, true},
		"a slow service": {0, 130 * time.Second, false},
		"both":           {150 * time.Second, 130 * time.Second, false},
	} {
		synctest.Test(t, func(t *testing.T) {
			began := time.Now()
			time.AfterFunc(c.store, BeginOwnStart())
			err := Within(t.Context(), 2*time.Minute, func(ctx context.Context) error {
				return Poll(ctx, nil, func() bool { return time.Since(began) >= c.store+c.service })
			})
			if (err == nil) != c.ready {
				t.Errorf("%s: got %v", name, err)
			}
		})
	}
}
