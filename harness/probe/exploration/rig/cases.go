package rig

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/target"
)

// Case names a way in which requests meet under one key.
type Case struct{ Name, Story string }

// Cases are all cases that can be explored, apart from WebhookCase.
var Cases = casesOf(plots)

func casesOf(plots []Plot) (cases []Case) {
	for _, p := range plots {
		cases = append(cases, Case{p.Name, p.Story})
	}
	return cases
}

// Plot says which requests of a case meet, and what else happens at the same time.
type Plot struct {
	Name, Story string
	Others      target.Kind   // kind of all requests but the first; "" is the kind of the first
	Retries     bool          // a request whose answer is not final is sent again at once
	Sent        time.Duration // how long ago a first request was sent whose answer was lost; 0 for none
	Before      string        // SQL that changes the stored keys before each schedule; $1 key, $2 user, $3 endpoint, $4 its TTL in seconds
	Completed   bool          // a first request was answered before the SQL of before
	Command     string        // maintenance command that runs beside the requests
	beside      bool          // one more actor acts beside the requests
	Stales      bool          // claims go stale within a schedule
}

var plots = []Plot{
	{Name: "duplicates", Story: "identical requests under one key"},
	{Name: "mismatch", Story: "a request, and other requests under its key", Others: target.Other},
	{Name: "busy", Story: "identical requests under a key whose first request is still in progress", Before: busySQL, Sent: busyFor},
	{Name: "stale", Story: "identical requests under a key whose first claim was abandoned", Before: staleSQL, Sent: time.Hour},
	{Name: "retried", Story: `like "stale", but each request without a final answer is sent again immediately`, Retries: true, Before: staleSQL, Sent: time.Hour},
	{Name: "stalled", Story: "identical requests whose locks all expire at one moment", beside: true, Stales: true},
	{Name: "cleanup", Story: "identical requests under an expired key, beside the cleanup command", Command: "cleanup", Before: expiredSQL, beside: true},
	{
		Name: "cleanup-kept", Story: "identical requests under a completed key with half an hour to live, beside the cleanup command",
		Command: "cleanup", Before: agedSQL, Completed: true, beside: true,
	},
	{
		Name: "cleanup-busy", Story: "retries while the first request is still in progress and its key has already expired; the cleanup command runs at the same time",
		Retries: true, Command: "cleanup", Before: overdueSQL, Sent: busyFor, beside: true,
	},
	{Name: "erase", Story: "identical requests of a user, beside the command that erases them", Command: "erase", beside: true},
}

// busyFor is how long a first request has been running that still counts as alive.
const busyFor = 10 * time.Second

// These statements create the record of a first request that was never really sent. The record has the request's hash, and the age of Case.sent.
const (
	claimedSQL = `
INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash, created_at, locked_at, expires_at)
SELECT $1, $2, $3, COALESCE((SELECT request_hash FROM idempotency_keys WHERE scope_user_id = $2 AND scope_endpoint = $3 LIMIT 1), ''),
`
	busySQL    = claimedSQL + `NOW() - INTERVAL '10 seconds', NOW() - INTERVAL '10 seconds', NOW() - INTERVAL '10 seconds' + make_interval(secs => $4)`
	staleSQL   = claimedSQL + `NOW() - INTERVAL '1 hour', NOW() - INTERVAL '1 hour', NOW() - INTERVAL '1 hour' + make_interval(secs => $4)`
	overdueSQL = claimedSQL + `NOW() - INTERVAL '1 hour' - make_interval(secs => $4), NOW() - INTERVAL '10 seconds', NOW() - INTERVAL '1 hour'`

	expiredSQL = `
INSERT INTO idempotency_keys (idem_key, scope_user_id, scope_endpoint, request_hash, status, response_code, response_body,
                              created_at, locked_at, expires_at)
SELECT $1, $2, $3, COALESCE((SELECT request_hash FROM idempotency_keys WHERE scope_user_id = $2 AND scope_endpoint = $3 LIMIT 1), ''),
       'completed', 201, '{}', NOW() - INTERVAL '1 day' - make_interval(secs => $4), NOW() - INTERVAL '1 day' - make_interval(secs => $4),
       NOW() - INTERVAL '1 day'`

	agedSQL = `
UPDATE idempotency_keys
SET created_at = NOW() + INTERVAL '30 minutes' - make_interval(secs => $4), locked_at = NOW() + INTERVAL '30 minutes' - make_interval(secs => $4),
    expires_at = NOW() + INTERVAL '30 minutes'
WHERE idem_key = $1 AND scope_user_id = $2 AND scope_endpoint = $3`
)

func FindCase(name string) (Plot, error) {
	names := make([]string, 0, len(Cases))
	for _, c := range append(slices.Clip(plots), Plot{Name: WebhookCase.Name, Story: WebhookCase.Story}) {
		if c.Name == name {
			return c, nil
		}
		names = append(names, c.Name)
	}
	return Plot{}, fmt.Errorf("no case %q; there are: %s", name, strings.Join(names, ", "))
}

// WebhookCase is for target files with webhooks under calls. There, one execution is a request together with the
// webhooks about its calls.
var WebhookCase = Case{Name: "webhooks", Story: "a request, and two deliveries of each webhook about its calls"}

// WebhookActors follow the request. The second takes the events of each call in the opposite order, so that an event
// meets both its own duplicate and the others.
var WebhookActors = []string{"webhook", "duplicate webhook"}
