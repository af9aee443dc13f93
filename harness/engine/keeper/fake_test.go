package keeper

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// fake is a service with two servers and a worker, and the probe that tests it. It logs what the keeper does.
type fake struct {
	*Keeper
	all    map[int]*fakeProcess
	timing Timing

	mu     sync.Mutex // guards the following, and the processes
	events []string
	told   []string
}

// fakeProcess is well again after each start, unless it cannot stay up.
type fakeProcess struct {
	down    atomic.Bool
	service *fake
	name    string
	exited  chan struct{}
	status  process.ExitStatus

	broken     int // connections, each of which fails one request
	hangs      bool
	losesWork  bool
	deaf       bool // it consumes no more
	neverStays bool
}

func newFake() *fake {
	f := &fake{all: map[int]*fakeProcess{}}
	for n, name := range map[int]string{1: "first", 2: "second", -1: "worker"} {
		f.all[n] = &fakeProcess{service: f, name: name, exited: make(chan struct{})}
	}
	f.Keeper = New(f)
	f.Serve(f, fakeRequests{f})
	return f
}

func (f *fake) log(format string, args ...any) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.events = append(f.events, fmt.Sprintf(format, args...))
}

// take returns the events since its last call.
func (f *fake) take() string {
	f.mu.Lock()
	defer f.mu.Unlock()
	defer func() { f.events = nil }()
	return strings.Join(f.events, ", ")
}

func (*fake) Count() (servers, companions int) { return 2, 1 }
func (f *fake) At(number int) Process          { return f.all[number] }
func (*fake) Forget(int)                       {}
func (*fake) NoteRestart(time.Duration)        {}

func (f *fake) Tell(_ context.Context, line string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.told = append(f.told, line)
}

type fakeRequests struct{ f *fake }

func (fakeRequests) Servers() []int                     { return []int{1, 2} }
func (fakeRequests) RetryServer() int                   { return 2 }
func (r fakeRequests) Timing() Timing                   { return r.f.timing }
func (fakeRequests) LeaveTrial()                        {}
func (fakeRequests) Settle(context.Context) error       { return nil }
func (fakeRequests) Patience() time.Duration            { return 0 }
func (fakeRequests) SkippingRestarts(*time.Time) func() { return func() {} }

func (r fakeRequests) LeavesWorkOut(_ context.Context, server int) bool {
	return r.f.all[server].losesWork
}

func (r fakeRequests) Refresh(_ context.Context, server int) error {
	r.f.log("proof %d", server)
	return nil
}

func (r fakeRequests) Rewarm(ctx context.Context) error {
	return r.f.Warm(ctx, WarmUp{Servers: r.Servers(), Successes: 1})
}

func (r fakeRequests) Subscriptions() []Subscription {
	worker := r.f.all[-1]
	return []Subscription{{Process: -1, Queue: "mails", IsActive: func() bool { return worker.Running() && !worker.deaf }}}
}

func (r fakeRequests) Aside(_ context.Context, warm func(Send) error) error {
	return warm(func(server int) (a Answer, _ error) {
		switch p := r.f.all[server]; {
		case p.hangs:
			a.Took = AnswersWithin
		case p.broken > 0:
			p.broken--
		default:
			a.Served = p.Running()
		}
		r.f.log("%s %d", map[bool]string{true: "ok", false: "fails"}[a.Served], server)
		return a, nil
	})
}

func (p *fakeProcess) Name() string               { return p.name }
func (p *fakeProcess) Log() string                { return p.name + ".log" }
func (*fakeProcess) IsChild() bool                { return true }
func (p *fakeProcess) HeldDown() bool             { return p.down.Load() }
func (p *fakeProcess) KeepDown(keep bool)         { p.down.Store(keep) }
func (p *fakeProcess) Stop(context.Context) error { return p.Kill() }

func (p *fakeProcess) Running() bool {
	_, ended := p.ExitStatus()
	return !ended
}

func (p *fakeProcess) Exited() <-chan struct{} {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	return p.exited
}

func (p *fakeProcess) ExitStatus() (process.ExitStatus, bool) {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	return p.status, p.status != process.ExitStatus{}
}

func (p *fakeProcess) end(status process.ExitStatus) {
	p.service.mu.Lock()
	defer p.service.mu.Unlock()
	if p.status == (process.ExitStatus{}) {
		p.status = status
		close(p.exited)
	}
}

func (p *fakeProcess) crash() { p.end(process.ExitStatus{ByItself: true, Code: 1}) }

func (p *fakeProcess) Kill() error {
	p.service.log("kill %s", p.name)
	p.end(process.ExitStatus{Code: -1, Signal: "killed"})
	return nil
}

func (p *fakeProcess) Start(context.Context) error {
	p.service.log("start %s", p.name)
	p.service.mu.Lock()
	p.exited, p.status = make(chan struct{}), process.ExitStatus{}
	p.broken, p.hangs, p.losesWork, p.deaf = 0, false, false, false
	p.service.mu.Unlock()
	if p.neverStays {
		p.crash()
	}
	return nil
}
