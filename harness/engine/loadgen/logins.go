package loadgen

import (
	"context"
	"fmt"
	"maps"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Logins replaces the tokens of a plan when they have expired.
type Logins interface {
	// Renew follows a 401 for a request with some headers. It reports whether one of their tokens has a successor.
	Renew(ctx context.Context, headers string) bool
	// IsAway reports whether the log-in for one of their tokens has just failed without a refusal, as in an outage.
	IsAway(headers string) bool
	Renewed() bool
	Current(header string) string
}

// loggedIn returns an operation with the newest tokens.
func (d *driver) loggedIn(o *history.Operation) *history.Operation {
	if d.Logins == nil || !d.Logins.Renewed() {
		return o
	}
	renewed := *o
	renewed.Headers = maps.Clone(o.Headers)
	for name, value := range o.Headers {
		renewed.Headers[name] = d.Logins.Current(value)
	}
	return &renewed
}

// hasExpired reports whether an attempt was refused for a token that has now been replaced. It waits for a log-in that
// a fault has struck: that 401 says nothing about the operation.
func (d *driver) hasExpired(ctx context.Context, sent *history.Operation, a *history.Attempt) bool {
	if a.Status != http.StatusUnauthorized || d.Logins == nil {
		return false
	}
	for headers := fmt.Sprint(sent.Headers); !d.Logins.Renew(ctx, headers); d.sleep(ctx, d.now()+int64(defaultEvery)) {
		if ctx.Err() != nil || !d.Logins.IsAway(headers) {
			return false
		}
	}
	return true
}
