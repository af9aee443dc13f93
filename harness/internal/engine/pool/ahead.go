package pool

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// ahead is a session that is prepared before its probe begins.
type ahead struct {
	hurry  context.CancelFunc // a probe waits for it
	cancel context.CancelCauseFunc
	ready  chan struct{}

	// These are set once it is ready.
	session *Session // nil if it has failed; its probe then meets the error on a testbed of its own
	err     error    // of closing it
}

// OpenAhead opens testbeds for Serve while the check runs, so that the work of their first requests has had its time
// when the calibration is there. They open in turn, and only while no other testbed does.
func (p *Pool) OpenAhead(ctx context.Context, t target.Target, testbeds int) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for range testbeds {
		ctx, cancel := context.WithCancelCause(ctx)
		unwanted, hurry := context.WithCancel(ctx)
		a := &ahead{hurry: hurry, cancel: cancel, ready: make(chan struct{})}
		p.ahead = append(p.ahead, a)
		go func() {
			defer close(a.ready)
			a.session, a.err = p.prepare(linger.WithLimit(ctx), unwanted, t)
		}()
	}
}

// prepare takes its time until unwanted ends.
func (p *Pool) prepare(ctx, unwanted context.Context, t target.Target) (*Session, error) {
	for !p.opening.CompareAndSwap(0, 1) {
		if service.Pause(unwanted, service.SampleEvery) != nil {
			p.opening.Add(1)
			break
		}
	}
	l, failed := (*Lease)(nil), ctx.Err()
	if failed == nil {
		l, failed = p.Borrow(ctx, Needs{Options: TrafficOptions(t), New: true})
	}
	if p.opening.Add(-1); failed != nil {
		return nil, nil
	}
	s := newSession(ctx, l)
	if s.sendFirst(ctx) != nil {
		return nil, s.End(ctx, Spoilt)
	}
	s.Operations.WaitAhead(unwanted)
	return s, nil
}

// takeAhead returns a prepared session that fits, or nil.
func (p *Pool) takeAhead(ctx context.Context, n Needs) (*Session, error) {
	p.mu.Lock()
	if len(p.ahead) == 0 || n.New {
		p.mu.Unlock()
		return nil, nil
	}
	a := p.ahead[0]
	p.ahead = p.ahead[1:]
	p.mu.Unlock()
	defer context.AfterFunc(ctx, func() { a.cancel(context.Cause(ctx)) })()
	a.hurry()
	<-a.ready
	if s := a.session; s != nil && s.bed.fits(n, Limits{}) && s.bed.runs() {
		s.dir = n.Dir
		return s, nil
	}
	return nil, a.drop(ctx)
}

func (a *ahead) drop(ctx context.Context) error {
	a.cancel(linger.ErrDiscarded)
	<-a.ready
	return errors.Join(a.err, a.session.End(ctx, Spoilt))
}

// dropAhead closes the prepared sessions that no probe has taken.
func (p *Pool) dropAhead(ctx context.Context) error {
	p.mu.Lock()
	left := slices.Clone(p.ahead)
	p.ahead = nil
	p.mu.Unlock()
	return closeAll(left, func(a *ahead) error { return a.drop(ctx) })
}
