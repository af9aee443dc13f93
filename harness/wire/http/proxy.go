// Package httpwire stands between a server under test and a service that it calls over HTTP. It passes the calls on, or answers them itself. A Controller
// sees each call before the service does, may hold it, and decides what happens to it. It learns the answer before the server under test does.
package httpwire

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"net"
	"net/http"
	"net/http/httputil"
	"net/url"
	"strconv"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/payment"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// nameLimit is how many bytes of a call are searched for the request that it belongs to.
const nameLimit = 4 << 10

// Controller decides what happens to each call. Many connections call its methods at once.
type Controller interface {
	// Decide is called before a call is passed on, and holds it until it returns. ctx ends when the caller has gone.
	Decide(ctx context.Context, call *Call) wire.Action
	// Ended is called once for every call that was decided, before the caller can see the answer.
	Ended(call *Call, outcome Outcome)
}

// Call is one HTTP request of the server under test.
type Call struct {
	Conn   uint64 // of the connection; counts from 1
	Method string
	Path   string // with its query
	Header http.Header
	Body   []byte

	Service string // the host, at a proxy for undeclared ones; otherwise ""
}

// Outcome is the result of a call.
type Outcome struct {
	End    wire.End
	Status int // of the answer; 0 for none
}

// Options says where a proxy leads to.
type Options struct {
	Upstream string       // base URL of the service
	Handler  http.Handler // answers instead of a service

	Ledger  *Ledger                    // nil for none
	Service string                     // name in the ledger
	Key     string                     // header or field by which the service tells a repeated call, or NoKey; "" if nobody has said so
	Once    func(*http.Request) string // names a kind of call that must happen once; "" for other calls; nil if nobody said which these are

	Undeclared bool // it takes the calls to all hosts that nobody has described, and names each by its host
}

// Proxy is the way of one server to a service that it calls. While it is down, the service cannot be reached.
type Proxy struct {
	loopback.Server
	payment.Policy // how calls are treated that no controller decides on; the server under test cannot tell it from the behaviour of the service

	options  Options
	next     http.Handler
	control  atomic.Pointer[Controller]
	conns    atomic.Uint64
	received atomic.Int64
	refused  atomic.Pointer[string]
	closing  chan struct{} // closed by Close, ends all delays
	up       atomic.Pointer[uptime]
}

// uptime is the time from an Up to the next Down.
type uptime struct {
	ctx context.Context
	end context.CancelFunc
}

type connKey struct{}

// errUnreachable is in the context of a call that no service has answered.
var errUnreachable = errors.New("the service was not reached")

// Listen starts a proxy. The caller must Close it.
func Listen(o Options) (*Proxy, error) {
	p := &Proxy{options: o, next: o.Handler, closing: make(chan struct{})}
	p.control.Store(new(Controller))
	if o.Handler == nil {
		upstream, err := url.Parse(o.Upstream)
		if err != nil || upstream.Host == "" {
			return nil, fmt.Errorf("%q is no URL such as https://payments.example", o.Upstream)
		}
		p.next = &httputil.ReverseProxy{
			Transport:    sameProtocol{},
			Rewrite:      func(r *httputil.ProxyRequest) { r.SetURL(upstream) },
			ErrorHandler: func(w http.ResponseWriter, _ *http.Request, _ error) { w.(*answer).err = errUnreachable },
		}
	}
	p.Server = loopback.Server{
		Handler: http.HandlerFunc(p.serve),
		ConnContext: func(ctx context.Context, _ net.Conn) context.Context {
			return context.WithValue(ctx, connKey{}, p.conns.Add(1))
		},
	}
	if err := p.Up(context.Background()); err != nil {
		return nil, fmt.Errorf("listen for calls: %w", err)
	}
	return p, nil
}

// Up lets calls reach the service.
func (p *Proxy) Up(ctx context.Context) error {
	if u := p.up.Load(); u == nil || u.ctx.Err() != nil {
		ctx, end := context.WithCancel(context.Background())
		p.up.Store(&uptime{ctx, end})
	}
	return p.Server.Up(ctx)
}

// Down ends all calls, also those that have come through a Front, and lets no further one through until Up.
func (p *Proxy) Down() error {
	p.up.Load().end()
	return p.Server.Down()
}

func (p *Proxy) whileUp() context.Context { return p.up.Load().ctx }

// Calls is the number of calls so far, including those that failed.
func (p *Proxy) Calls() int64 { return p.received.Load() }

// Refused is the last call that the service refused, with its answer; "" for none.
func (p *Proxy) Refused() string {
	if text := p.refused.Load(); text != nil {
		return *text
	}
	return ""
}

// SetController lets another controller, or none (nil), decide on every call that arrives from now on.
func (p *Proxy) SetController(c Controller) { p.control.Store(&c) }

// Close ends all connections and delays.
func (p *Proxy) Close() error {
	close(p.closing)
	return p.Down()
}

// wait lets time pass, unless the proxy is closed.
func (p *Proxy) wait(d time.Duration) {
	if d <= 0 {
		return
	}
	select {
	case <-time.After(d):
	case <-p.closing:
	}
}

// answer keeps an answer until the controller has seen it.
type answer struct {
	header http.Header
	first  http.Header // as it was before the body; what is added later are trailers
	status int
	body   bytes.Buffer
	err    error
}

func (a *answer) Header() http.Header { return a.header }

func (a *answer) WriteHeader(status int) {
	if a.status == 0 && status >= 200 { // informational answers do not count
		a.status, a.first = status, a.header.Clone()
	}
}

func (a *answer) Write(p []byte) (int, error) {
	a.WriteHeader(http.StatusOK)
	return a.body.Write(p)
}

func (p *Proxy) serve(w http.ResponseWriter, r *http.Request) {
	body, err := io.ReadAll(http.MaxBytesReader(w, r.Body, callkey.MaxBody))
	if errors.As(err, new(*http.MaxBytesError)) {
		text := fmt.Sprintf("%s %s has more than the %d MiB that Idemstorm passes on", r.Method, r.URL.Path, callkey.MaxBody>>20)
		p.refused.Store(&text)
		http.Error(w, text, http.StatusRequestEntityTooLarge)
		return
	}
	if err != nil {
		panic(http.ErrAbortHandler) // the caller has gone
	}
	p.received.Add(1)
	conn, _ := r.Context().Value(connKey{}).(uint64)
	if r.ProtoMajor == 2 { // its streams do not wait for each other, so each counts as a connection
		conn = p.conns.Add(1)
	}
	call := &Call{Conn: conn, Method: r.Method, Path: r.URL.RequestURI(), Header: r.Header.Clone(), Body: body}
	if p.options.Undeclared {
		call.Service, _ = r.Context().Value(hostKey{}).(string)
		p.options.Ledger.noteNeutral(formOf(r) + " at " + call.Service)
	}
	controller := *p.control.Load()
	ended := func(Outcome) {}
	var action wire.Action
	if controller != nil {
		ended = func(o Outcome) { controller.Ended(call, o) }
		action = controller.Decide(r.Context(), call)
	}
	if action.Delay > 0 {
		select {
		case <-time.After(action.Delay):
		case <-r.Context().Done():
		}
	}

	// pass lets the service answer, also when the caller does not wait for that. done learns whether the service did what it was asked for.
	pass := func(done func(carriedOut bool)) *answer {
		a := &answer{header: http.Header{}}
		behaviour, fails := p.Next()
		if fails && !behaviour.FailAfterActing {
			p.wait(time.Duration(behaviour.DelayMillis) * time.Millisecond)
			p.fail(a, behaviour, "failed on purpose, before acting")
			done(false)
			return a
		}
		next := r.Clone(context.WithoutCancel(r.Context()))
		next.Body, next.ContentLength = io.NopCloser(bytes.NewReader(body)), int64(len(body))
		end := func() {}
		func() {
			defer func() {
				if broken := recover(); broken == http.ErrAbortHandler { // the service broke off in the middle of its answer
					a.err = errUnreachable
				} else if broken != nil {
					panic(broken)
				}
			}()
			end = p.act(a, next, behaviour, fails)
		}()
		a.WriteHeader(http.StatusOK)
		carriedOut := a.err == nil && a.status < http.StatusBadRequest && !failedInGRPC(a.header)
		if carriedOut {
			p.options.Ledger.addExchange(Exchange{cmp.Or(call.Service, p.options.Service), next, body, a.first, a.body.Bytes()})
		}
		done(carriedOut)
		p.wait(time.Duration(behaviour.ReplyDelayMillis) * time.Millisecond)
		if end(); fails {
			a = &answer{header: http.Header{}}
			p.fail(a, behaviour, "failed on purpose, after acting")
		}
		return a
	}
	switch action.Verb {
	case wire.CutBefore:
		ended(Outcome{End: wire.Unsent})
		panic(http.ErrAbortHandler)
	case wire.CutInFlight:
		go pass(p.record(r, call))
		ended(Outcome{End: wire.InFlight})
		panic(http.ErrAbortHandler)
	case wire.Fail:
		status, err := strconv.Atoi(action.Code)
		if err != nil {
			status = http.StatusInternalServerError
		}
		ended(Outcome{End: wire.Injected, Status: status})
		p.inject(w, status)
		return
	}
	a := pass(p.record(r, call))
	switch {
	case a.err != nil:
		ended(Outcome{End: wire.Lost})
		panic(http.ErrAbortHandler)
	case action.Verb == wire.CutAfter:
		ended(Outcome{End: wire.Withheld, Status: a.status})
		if action.Hold > 0 {
			select {
			case <-r.Context().Done():
			case <-time.After(action.Hold):
			case <-p.closing:
			}
		}
		panic(http.ErrAbortHandler)
	}
	if a.status >= http.StatusBadRequest {
		text := fmt.Sprintf("%s %s was answered %d: %s", call.Method, call.Path, a.status, bytes.TrimSpace(a.body.Bytes()[:min(a.body.Len(), nameLimit)]))
		p.refused.Store(&text)
	}
	ended(Outcome{End: wire.Answered, Status: a.status})
	maps.Copy(w.Header(), a.first)
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body.Bytes()) // the caller may have gone
	maps.Copy(w.Header(), a.header)
}

// formOf is the method and path of a call, without what differs between requests.
func formOf(r *http.Request) string {
	return r.Method + " " + Form(r.URL.Path, func(n int) string { return fmt.Sprintf("{id%d}", n) })
}

// record puts a call into the ledger, if it belongs there. The caller calls done when the service has answered.
func (p *Proxy) record(r *http.Request, call *Call) (done func(carriedOut bool)) {
	ledger, service := p.options.Ledger, cmp.Or(call.Service, p.options.Service)
	kind := ""
	if p.options.Once != nil {
		kind = p.options.Once(r)
	}
	listed := kind != ""
	if ledger == nil || !listed && Reads(r.Method) && !(p.options.Undeclared && r.Method == http.MethodGet) {
		return func(bool) {}
	}
	if !listed {
		kind = formOf(r)
	}
	if p.options.Once == nil {
		ledger.uncounted(kind + " at " + service)
	}
	e := entry{ExecutedCall: ExecutedCall{Kind: kind + " at " + service, At: time.Now()}, call: call.Method + " " + call.Path + " at " + service}
	params := callkey.Read(r, call.Body)
	o := p.options
	o.Service = service
	e.findKey(r, params, o)
	if h, can := o.Handler.(actionHandler); can && h.ByAction(e.Kind) {
		e.findAction(r, params.Fields, o)
	}
	ledger.begin()
	return func(carriedOut bool) {
		if lives, rewinds := o.Handler.(interface{ LifeOf(string, bool) int }); rewinds && e.key.value != "" {
			e.key.life = lives.LifeOf(e.key.endpoint+" "+e.key.value, carriedOut)
		}
		if carriedOut {
			e.Name = ledger.nameOf(call, params.Body)
			ledger.addWrite(e, Write{Kind: e.Kind, Service: service, Values: values(r, e, params), Undeclared: o.Undeclared})
		}
		ledger.end(e, listed, carriedOut)
	}
}
