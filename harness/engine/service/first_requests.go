package service

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/answerlimit"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// ShownWithin bounds the wait until a source shows an execution; a log may be late.
const ShownWithin = 3 * time.Second

// CountExecutions counts the executions of a key in every source that shows the endpoint's effects. If all is true, it waits until each source shows
// one, and returns how late the last of them was. A log that is read from a file may be late although the effect was not.
func (r *Client) CountExecutions(ctx context.Context, e *target.Endpoint, key string, all bool) (counts map[string]int, late Lateness, err error) {
	own, counts := ownersOfKey(e, key), map[string]int{}
	var began time.Time // of the first look
	look := func() (missing bool) {
		isFirst := began.IsZero()
		if isFirst {
			began = time.Now()
		}
		for _, name := range r.Target.Evidence.Sources() {
			if r.Target.ExecutionsPerRequest(name, e) == 0 || all && counts[name] > 0 {
				continue
			}
			list, failed := r.ReadSource(ctx, name, own)
			if failed != nil {
				err = SourceError(r.Target, "evidence."+name+": ", failed)
				return false
			}
			counts[name] = len(own.FindOwners(list, r.Scope, r.RowsIn(name)))
			missing = missing || counts[name] == 0
			if counts[name] > 0 && !isFirst && name != target.SourceFile {
				late = Lateness(time.Since(began))
			}
		}
		return all && missing
	}
	r.operations.AwaitEvidence(ctx, look)
	return counts, late, err
}

// CheckCounts says which field to correct if a source does not show exactly one execution for one request; "" if all do.
func (r *Client) CheckCounts(ctx context.Context, e *target.Endpoint, counts map[string]int, key string) string {
	for _, name := range r.Target.Evidence.Sources() {
		switch n, counted := counts[name]; {
		case !counted:
		case n == 0:
			shown := ""
			if list, err := r.ReadSource(ctx, name, Owners{}); err == nil && len(list) > 0 {
				shown = fmt.Sprintf(" (the last execution that it shows has the key %q)", list[len(list)-1].Name)
			}
			if name == target.SourceProvider {
				return NoCharge(r.Target, key, shown)
			}
			return fmt.Sprintf("evidence.%s: shows no execution of a successful request (key %s, token %s)%s; check that it reads the right place, and that it returns the key or the token",
				name, key, target.Token(key), shown)
		case n > r.Target.ExecutionsPerRequest(name, e):
			return fmt.Sprintf("evidence.%s: shows %d executions for one request (key %s). If the query returns a row too many, correct it. Otherwise the service executes each request several times", name, n, key)
		}
	}
	return ""
}

// NoCharge says how to describe a service whose payments the provider cannot show by the client's key.
func NoCharge(t target.Target, key, shown string) string {
	rows := ""
	if len(t.Evidence.Sources()) == 1 {
		rows = ", and write evidence.executions"
	}
	return fmt.Sprintf("evidence.provider: shows no charge under the key %s, although the request was answered with success%s; if the service makes a key of its own for the provider, replace evidence.provider by "+
		`calls: {%s: {answers: [{request: POST /v1/charges, status: 201, body: '{"id": "{{unique}}"}'}], once: [POST /v1/charges]}}%s`, key, shown, t.Evidence.Provider.Env, rows)
}

// singleRequests is how many requests a process gets before the traffic if each fails, or is shown with several executions.
const singleRequests = 5

// CheckTarget sends one request to each process before the traffic. It must succeed, and the evidence must show it: otherwise the target file is wrong, and
// so would be any verdict. Rows that name their operation need no such check.
func (r *Client) CheckTarget(ctx context.Context) error {
	if err := r.Target.ManyOperations(); err != nil {
		return fmt.Errorf("%w: %s: %w. Only idemstorm test and explore can send it as it is", ErrTargetFile, r.Target.File(), err)
	}
	if r.Target.Evidence.By == target.ByOperation {
		return nil
	}
	if err := r.awaitCompanions(ctx); err != nil {
		return err
	}
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	for _, base := range r.Bed.URLs() {
		why, err := r.CheckEndpoint(ctx, base, main)
		if err != nil {
			return err
		}
		if why != "" {
			return fmt.Errorf("%w: %s: %s", ErrTargetFile, r.Target.File(), why)
		}
	}
	// By now all tables exist, even if the first request has created them.
	if _, err := evidence.ReadAlways(ctx, r.Bed.EvidenceDSN(), r.Target.AlwaysQueries()); err != nil {
		return SourceError(r.Target, "", err)
	}
	return nil
}

// CheckEndpoint says which field to correct unless a request succeeds, and the evidence shows it once. A wrong query
// shows several executions of every request. If it does so of some only, the service is wrong, and the run goes on to
// show it. A service that has just started may also fail once.
func (r *Client) CheckEndpoint(ctx context.Context, base string, e *target.Endpoint) (why string, err error) {
	for n, again := 0, true; n < singleRequests && again && err == nil; n++ {
		why, again, err = r.checkRequest(ctx, base, e)
	}
	return why, err
}

// awaitCompanions sends requests until one has its effect in time: a worker that is still starting would be taken for a slow queue.
func (r *Client) awaitCompanions(ctx context.Context) error {
	if len(r.Target.Companions) == 0 {
		return nil
	}
	const tries = 3
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	for range tries {
		if why, _, err := r.checkRequest(ctx, r.Bed.URLs()[0], main); err != nil || why == "" {
			return err
		}
	}
	return nil // checkTarget says what is wrong
}

// checkRequest sends one request under a fresh key. why says which field to correct if it failed or is not shown once. again says that another request may tell
// more: this one failed with 5xx, or is shown more often.
func (r *Client) checkRequest(ctx context.Context, base string, endpoint *target.Endpoint) (why string, again bool, err error) {
	key, err := r.NewKeyAt(ctx, endpoint, r.Bed.Accounts.Users[0])
	if err != nil {
		return "", false, err
	}
	a, err := r.Ask(ctx, base, endpoint, target.Usual, r.Bed.Accounts.Users[0], key)
	if errors.Is(err, answerlimit.Err) {
		return "request: " + err.Error(), false, nil
	}
	if errors.Is(err, target.ErrMisfit) {
		return "", false, err
	}
	if err != nil && r.Target.Consumes() {
		return "", false, Unsettled(r.Target, err)
	}
	if err != nil {
		return "", false, fmt.Errorf("%w: %s: %s does not answer: %w", testbed.ErrUnreachable, r.Target.File(), base, err)
	}
	if why := a.Refusal(r.Target); why != "" {
		return why, a.Status >= http.StatusInternalServerError, nil
	}
	counts, late, err := r.CountExecutions(ctx, endpoint, key, true)
	for name, n := range counts {
		again = again || n > r.Target.ExecutionsPerRequest(name, endpoint)
	}
	if late > 0 {
		r.operations.NoteLate()
	}
	if again && err == nil && !r.examined {
		doubled, err := r.ExplainExtraRows(ctx, endpoint, key)
		if r.examined = !doubled; doubled || err != nil {
			return "", false, err
		}
	}
	return cmp.Or(r.CheckCounts(ctx, endpoint, counts, key), r.operations.CheckLateness(late)), again, err
}

// Unsettled is the error about a first message that its consumer has neither acknowledged nor rejected.
func Unsettled(t target.Target, err error) error {
	why := "the consumer ended or lost its connection before it acknowledged a new message"
	switch {
	case errors.Is(err, context.DeadlineExceeded):
		why = "the consumer did not acknowledge a new message in time"
	case !errors.As(err, new(*url.Error)), errors.Is(err, context.Canceled):
		return err
	}
	return fmt.Errorf("%w: %s: message: %s; see its log, and message.body", testbed.ErrUnreachable, t.File(), why)
}
