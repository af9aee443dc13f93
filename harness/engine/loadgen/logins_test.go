package loadgen

import (
	"context"
	"net/http"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// struckLogins work again at a time. Without one, they are refused.
type struckLogins struct {
	Logins
	back time.Time
}

func (l struckLogins) Renew(context.Context, string) bool {
	return !l.back.IsZero() && time.Now().After(l.back)
}
func (l struckLogins) IsAway(string) bool { return time.Now().Before(l.back) }

func TestAnExpiredTokenWaitsForALoginThatAFaultHasStruck(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		for back, want := range map[time.Time]bool{time.Now().Add(1100 * time.Millisecond): true, {}: false} {
			d := &driver{Config: Config{Zero: time.Now(), Logins: struckLogins{back: back}}}
			if got := d.hasExpired(t.Context(), &history.Operation{}, &history.Attempt{Status: http.StatusUnauthorized}); got != want {
				t.Errorf("with a log-in that is back at %v: %v", back, got)
			}
		}
	})
}
