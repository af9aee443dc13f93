package throttle

import (
	"errors"
	"net/http"
	"testing"
	"testing/synctest"
	"time"
)

// limiter refuses the first attempts.
func limiter(refusals int, retryAfter string) Send {
	return func() (bool, string) {
		refusals--
		return refusals >= 0, retryAfter
	}
}

func TestARequestWaitsAsLongAsItIsToldWithinBounds(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for i, c := range []struct {
			send  Send
			waits time.Duration
			fails bool
		}{
			{limiter(1, time.Now().Add(4*time.Second).UTC().Format(http.TimeFormat)), 4 * time.Second, false},
			{limiter(0, ""), 0, false},
			{limiter(2, "3"), 6 * time.Second, false},
			{limiter(3, "soon"), 7 * firstPause, false},
			{limiter(1, "60"), 0, true},
			{limiter(1, "1e99"), 0, true},
			{limiter(1000, ""), 63 * firstPause, true},
		} {
			began := time.Now()
			if err := Do(t.Context(), c.send); errors.As(err, new(Error)) != c.fails || time.Since(began) != c.waits {
				t.Errorf("%d: %v after %v", i, err, time.Since(began))
			}
		}
	})
}

func TestA429UnderAUsedKeyIsNoRateLimit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var l Limit
		want := func(wantKnown bool, wantRefused int, fails bool) {
			t.Helper()
			if known, refused, err := l.State(); known != wantKnown || refused != wantRefused || (err != nil) != fails {
				t.Errorf("known %v, %d refused, %v", known, refused, err)
			}
		}
		l.Do(t.Context(), "a", limiter(0, ""))
		l.Do(t.Context(), "a", limiter(1, "1"))
		want(false, 1, false)
		l.Do(t.Context(), "b", limiter(1, "1"))
		l.Do(t.Context(), "a", limiter(1, "1"))
		want(true, 1, false)
		l.Do(t.Context(), "c", limiter(1, "600"))
		want(true, 2, true)
	})
}
