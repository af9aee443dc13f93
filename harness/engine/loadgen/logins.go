package loadgen

import (
	"context"
	"maps"
	"net/http"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Logins replaces the tokens of a plan when they have expired.
type Logins interface {
	// Renew follows a 401. It reports whether the user has a token that is newer than the request.
	Renew(ctx context.Context, user int64, sent time.Time) bool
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

// hasExpired reports whether an attempt was refused for a token that has now been replaced.
func (d *driver) hasExpired(ctx context.Context, o *history.Operation, a *history.Attempt, prepared int64) bool {
	return a.Status == http.StatusUnauthorized && d.Logins != nil && d.Logins.Renew(ctx, o.User, d.Zero.Add(time.Duration(prepared)))
}
