// Package service is how runs, explorations and the check of a target file deal with a service in a testbed: it sends
// single requests, reads the evidence, and watches the processes.
package service

import (
	"cmp"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger"
)

const (
	AskWithin   = 30 * time.Second // bound on one request while there are no faults; some frameworks load their code at the first one
	shownAnswer = 160              // bytes of an answer in a message
)

// Client sends single requests to a service, and finds their executions in the evidence.
type Client struct {
	Bed      *testbed.Testbed
	Target   target.Target
	Contract contract.Contract
	Counters []Counter
	Seed     uint64        // of the keys. It is drawn, because a store may outlive the run
	Patience time.Duration // bound on one request; default AskWithin
	Alike    bool          // see target.Values
	Hasty    bool          // it returns the answer of a rate limit, and does not wait
	// Doubled are the ids of the executions of a single request, if the service has executed one several times.
	Doubled []string
	// Captured lists executions from the captured changes, if the target file has no evidence; it may be nil.
	Captured func(ctx context.Context, key string) ([]evidence.Execution, error)
	// OnFresh is called before the first usual request of a key, and its result if that succeeds. It may be nil.
	OnFresh func() (succeeded func())

	operations   Operations
	used         sync.Map // keys of which OnFresh has learned
	firstSuccess sync.Map // Answer to the usual request, by the name of the endpoint
	limit        atomic.Pointer[throttle.Error]
	examined     bool // ExplainExtraRows has found nothing

	mu    sync.Mutex
	asked []string // keys so far
}

// Operations is what a client needs from package operation, which decides on each rewind and each wait.
type Operations interface {
	Begin(ctx context.Context, prepare func(context.Context) error) error
	NoteAnswer()
	Keeper() *keeper.Keeper
	Gauge(server int) throttle.Gauge
	AwaitEvidence(ctx context.Context, missing func() bool)
	NoteLate()
	CheckLateness(Lateness) string
}

// NewClient returns a client for the service of a testbed. Probes get theirs from operation.Runner.Client.
func NewClient(bed *testbed.Testbed, o Operations) *Client {
	return &Client{Bed: bed, Target: bed.Target, Contract: bed.Target.StatedContract(), Seed: rand.Uint64(), operations: o}
}

// NewKey begins an operation of a user, and returns its key.
func (r *Client) NewKey(ctx context.Context, user target.Account) (string, error) {
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	return r.NewKeyAt(ctx, main, user)
}

// NewKeyAt is NewKey for any endpoint.
func (r *Client) NewKeyAt(ctx context.Context, e *target.Endpoint, user target.Account) (key string, err error) {
	err = r.operations.Begin(ctx, func(ctx context.Context) (err error) {
		key, err = r.PrepareKeyAt(ctx, e, user)
		return err
	})
	return key, err
}

// PrepareKey makes the key of an operation that is beginning, and sends its setup requests. With the same seed, a
// service that starts from the beginning gets the same keys, and so the same requests.
func (r *Client) PrepareKey(ctx context.Context, user target.Account) (string, error) {
	main, _ := r.Target.Endpoint(contract.ServiceRoute)
	return r.PrepareKeyAt(ctx, main, user)
}

// PrepareKeyAt is PrepareKey for any endpoint.
func (r *Client) PrepareKeyAt(ctx context.Context, e *target.Endpoint, user target.Account) (string, error) {
	r.mu.Lock()
	sum := sha256.Sum256(fmt.Appendf(nil, "before %d %d", r.Seed, len(r.asked)))
	key := r.Target.Key.Of(target.KeyBytes(sum[:16]))
	r.asked = append(r.asked, key)
	r.mu.Unlock()
	if err := r.Bed.SetUp(ctx, []target.Sender{e.Sender(key, user.ID)}, nil, nil); err != nil {
		return "", SetupError(err)
	}
	return key, nil
}

// Asked reports whether NewKey has made a key.
func (r *Client) Asked(key string) bool { return slices.Contains(r.asked, key) }

// Answer is one answer of the target.
type Answer struct {
	Status int  // as the contract reads the answer; messages show that of Received
	Marked bool // it has the header that marks replays
	Body   []byte

	Received contract.Received
	Reading  contract.Reading

	secrets    *redact.Redactor // may be nil
	header     http.Header      // may be nil
	withCookie bool             // its request had one
}

// Fits reports whether a row of the contract allows the status of the answer.
func (a Answer) Fits(row contract.Promise) bool { return row.Accepts(a.Received.Status, a.Reading) }

// SaysToWait reports whether the client is told to come again later.
func (a Answer) SaysToWait() bool {
	return a.Status == http.StatusTooManyRequests || a.header.Get("Retry-After") != ""
}

// HeaderText has the values of all its headers. They may be secrets.
func (a Answer) HeaderText() string {
	return strings.Join(slices.Concat(slices.Collect(maps.Values(a.header))...), "\n")
}

// Ask sends one request under a key.
func (r *Client) Ask(ctx context.Context, base string, e *target.Endpoint, kind target.Kind, user target.Account, key string) (Answer, error) {
	return r.AskAs(ctx, base, e, kind, user, key, key)
}

// AskAs sends the request that belongs to a key, under the key that is sent: "" sends none.
func (r *Client) AskAs(ctx context.Context, base string, e *target.Endpoint, kind target.Kind, user target.Account, key, sent string) (a Answer, err error) {
	position := ""
	if e.UsesPosition() && len(user.Positions) > 0 {
		position = fmt.Sprint(user.Positions[0])
	}
	succeeded := func() {}
	if r.OnFresh != nil && kind == target.Usual && r.isFirstUse(key) {
		succeeded = r.OnFresh()
	}
	values := target.Values{Key: key, Alike: r.Alike, Position: position, Saved: r.Bed.Saved(e.Sender(key, user.ID))}
	request, headers := r.Target.Sent(e, kind, sent, values, user.Headers)
	a, err = r.Send(ctx, e.Method, strings.TrimSuffix(base, "/")+request.Path, request.Body, headers)
	if err == nil && contract.Success(a.Status) {
		succeeded()
		if kind == target.Usual && sent == key {
			r.firstSuccess.LoadOrStore(e.Name(), a)
		}
	}
	return a, err
}

// AskOther sends one of other_requests under a key.
func (r *Client) AskOther(ctx context.Context, base string, e *target.Endpoint, other target.OtherRequest, user target.Account, key string) (Answer, error) {
	values := target.Values{Key: key, Saved: r.Bed.Saved(e.Sender(key, user.ID))}
	_, headers := r.Target.Sent(e, target.Usual, key, values, user.Headers)
	for name, value := range other.Headers {
		headers.Set(name, value)
	}
	method, request := e.RenderOther(other, values)
	path, body, _ := r.Target.Key.Place(request.Path, request.Body, []string{r.Target.Key.HeaderValue(key)}) // as in Sent
	return r.Send(ctx, method, strings.TrimSuffix(base, "/")+path, body, headers)
}

func (r *Client) isFirstUse(key string) bool {
	_, used := r.used.LoadOrStore(key, true)
	return !used
}

// Send sends a request on a connection of its own, and again only after a rate limit or with a new token. It fails once the service has connected to a store of the user.
func (r *Client) Send(ctx context.Context, method, url string, body []byte, headers http.Header) (Answer, error) {
	if r.Bed == nil {
		return r.send(ctx, method, url, body, headers)
	}
	guard := r.Bed.Guard()
	if err := guard.Check(); err != nil {
		return Answer{}, err
	}
	ctx, cancel := guard.Watch().UntilRefused(ctx)
	defer cancel()
	ctx, stop := r.Bed.Attached().UntilUnsupported(ctx)
	defer stop()
	var a Answer
	var err error
	r.Bed.Logins.Send(ctx, headers, func() int {
		a, err = r.send(ctx, method, url, body, headers)
		return a.Received.Status
	})
	r.operations.NoteAnswer()
	if why, sure := r.Bed.Attached().Unsupported(); sure && err != nil {
		return a, fmt.Errorf("%w: %s: %s", target.ErrMisfit, r.Target.File(), why)
	}
	return a, cmp.Or(guard.Check(), err)
}

func (r *Client) send(ctx context.Context, method, url string, body []byte, headers http.Header) (a Answer, err error) {
	if r.Hasty {
		return r.sendOnce(ctx, method, url, body, headers)
	}
	gaveUp := throttle.At(ctx, r.gaugeOf(url), func() (bool, string) {
		a, err = r.sendOnce(ctx, method, url, body, headers)
		return err == nil && contract.RateLimited(a.Status, a.Reading.Answer), a.header.Get("Retry-After")
	})
	if limit := (throttle.Error{}); errors.As(gaveUp, &limit) {
		r.limit.Store(&limit)
	}
	return a, cmp.Or(err, gaveUp)
}

// gaugeOf returns that of the server which gets a URL.
func (r *Client) gaugeOf(url string) throttle.Gauge {
	if r.Bed == nil {
		return throttle.NoGauge{}
	}
	gets := func(base string) bool { return strings.HasPrefix(url, strings.TrimSuffix(base, "/")+"/") }
	return r.operations.Gauge(1 + slices.IndexFunc(r.Bed.URLs(), gets))
}

// ReviveFirst follows a request without an answer. The first server may have exited over a value that it does not expect.
func (r *Client) ReviveFirst(ctx context.Context) error {
	if err := Pause(ctx, Promptly); err != nil {
		return err
	}
	return r.operations.Keeper().Revive(ctx, 1)
}

// RateLimit is the error of a request that has waited for the rate limit in vain; nil if none has.
func (r *Client) RateLimit() error {
	if limit := r.limit.Load(); limit != nil {
		return *limit
	}
	return nil
}

func (r *Client) sendOnce(ctx context.Context, method, url string, body []byte, headers http.Header) (Answer, error) {
	ctx, cancel := context.WithTimeout(ctx, cmp.Or(r.Patience, AskWithin))
	defer cancel()
	r.Target.Webhook.Sign(headers, body, time.Now())
	resp, err := trigger.Send(ctx, nil, trigger.Attempt{Method: method, URL: url, Header: headers, Body: body})
	if resp.Status == 0 {
		return Answer{}, err
	}
	if r.Bed != nil {
		testbed.Sessions(r.Bed).Hear(headers, resp.Header)
	}
	got, received := resp.Body, resp.Received(r.Contract, func(string) bool { return true })
	r.Target.Redactor().Learn(received) // no history has this answer, but logs and rows may repeat its secrets
	read := r.Contract.Read(received)
	if resp.Status/100 == 3 { // the page says more than the body does
		got = []byte("redirect to " + resp.Header.Get("Location"))
	}
	return Answer{
		Status: read.Status, Marked: received.Marked, Body: got, Received: received, Reading: read,
		secrets: r.Target.Redactor(), header: resp.Header, withCookie: headers.Get("Cookie") != "",
	}, err
}

// String is the answer, shortened for messages.
func (a Answer) String() string {
	if a.secrets != nil { // before a secret is cut in two
		a.Body = a.secrets.JSON(a.Body)
	}
	text := strings.Join(strings.Fields(history.Text(a.Body)), " ")
	return strings.TrimSpace(fmt.Sprintf("%s %s", contract.StatusName(a.Received.Status), strings.ToValidUTF8(text[:min(len(text), shownAnswer)], "")))
}

// Refusal says which field of the target file to correct if a request under a fresh key failed; "" if it succeeded.
func (a Answer) Refusal(t target.Target) string {
	if field, cure := t.Suspect(a.Status); field != "" {
		return fmt.Sprintf("%s: the service refused the request: %s; %s", field, a, cure)
	}
	switch {
	case t.Consumes() && a.Status != contract.StatusAcknowledged:
		return fmt.Sprintf("message: a new message was %s; see the log of the consumer, and message.body", a)
	case contract.Success(a.Status):
		return ""
	case a.Status == http.StatusUnauthorized || a.Status == http.StatusForbidden:
		return fmt.Sprintf("auth: the service refused the user: %s; check auth, or users[0].headers", a)
	case a.Status == http.StatusNotFound || a.Status == http.StatusMethodNotAllowed:
		return fmt.Sprintf("request.path: the service answered %s; check request.method and request.path, "+
			"and that the data have what the request names", a)
	case a.Status/100 == 3:
		return fmt.Sprintf("request.path: the service answered %s; write that path instead. "+
			"If this is its answer to a success, write answers: {success: [{status: %d}]}", a, a.Status)
	case a.Status >= http.StatusInternalServerError:
		return fmt.Sprintf("request: the service failed: %s; see its log, and request.body", a)
	}
	return fmt.Sprintf("request.body: the service refused the request: %s; check request.body, request.headers, key.header and key.format", a)
}
