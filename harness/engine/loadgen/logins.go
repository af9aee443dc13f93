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
func (d *driver) hasExpired(ctx context.Context, sent *history.Operation, a *history.Attempt) bool {
	return a.Status == http.StatusUnauthorized && d.Logins != nil && d.Logins.Renew(ctx, fmt.Sprint(sent.Headers))
}
