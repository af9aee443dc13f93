package explore

import (
	"errors"
	"testing"
)

func TestAScheduleBeginsAnewOnlyIfOneWorkerKeptTheJob(t *testing.T) {
	for name, c := range map[string]struct {
		failure       error
		fails, begins int
		want          error
	}{
		"twice":        {errOneTaker, 2, 3, nil},
		"each time":    {errOneTaker, 100, leaseTries, ErrNoCycle},
		"another miss": {ErrNoCycle, 1, 1, ErrNoCycle},
	} {
		begins := 0
		_, err := withTwoTakers(t.Context(), func() (Run, error) {
			begins++
			if begins <= c.fails {
				return nil, c.failure
			}
			return nil, nil
		})
		if begins != c.begins || !errors.Is(err, c.want) {
			t.Errorf("%s: %d beginnings, and %v", name, begins, err)
		}
	}
}
