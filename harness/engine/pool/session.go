package pool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/observe"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Traffic describes a probe that sends requests as clients do.
type Traffic struct {
	Target target.Target // with its settings
	Dir    string        // gets the logs
	// Known must have a Check, unless Own is set.
	Known calibration.Calibration
	// Plan tells its keys from those of other probes. No testbed gets the same plan twice.
	Plan uint64
	// Without lists the kinds of controls that it would not send itself.
	Without []effect.Kind
	// Own asks for a new testbed that no other probe gets.
	Own bool
	// Kept hands an own testbed on to the next probe that asks for the same.
	Kept bool
	// Adopts lets the probe of an own testbed take the Check of Known in place of controls.
	Adopts bool
	// Options open that testbed, on which the probe sends its own controls. Without them it has one process, and the
	// pool sends the controls.
	Options *testbed.Options
}

// Session is a quiet testbed, with a client and an observer that know the calibration.
type Session struct {
	*Lease
	Operations operation.Runner
	Client     *service.Client
	Observer   *observe.Observer // nil if the probe sends its own controls
	Controls   *controls.Learner // the same
}

func newSession(ctx context.Context, l *Lease) *Session {
	s := sessionOf(l, operation.NewRewindable(l.Testbed))
	s.observe(ctx, time.Now())
	return s
}

func (s *Session) observe(ctx context.Context, started time.Time) {
	s.Observer = s.Operations.Observe(ctx, started)
	s.Controls = controls.New(s.Operations)
}

func sessionOf(l *Lease, ops operation.Runner) *Session {
	return &Session{Lease: l, Operations: ops, Client: ops.Client(operation.WarmUp)}
}

// TrafficOptions open a testbed for the traffic of any probe.
func TrafficOptions(t target.Target) testbed.Options {
	return testbed.Options{Target: t, Population: target.UserSpec{Users: 20, Cash: "1000000.00", Seed: 1}}
}

// Serve lends a testbed for traffic. It replaces one that no longer serves. The caller must End the session.
func (p *Pool) Serve(ctx context.Context, t Traffic) (*Session, error) {
	if t.Own {
		return p.serveOwn(ctx, t)
	}
	needs := Needs{Options: TrafficOptions(t.Target), plan: t.Plan}
	needs.faultless = t.Options == nil || len(t.Options.Faults) == 0
	for needs.Dir = t.Dir; ; needs.New = true {
		l, err := p.Borrow(ctx, needs)
		if err != nil {
			return nil, err
		}
		s := newSession(ctx, l)
		s.Operations.Expect(t.Known.Waits)
		s.Operations.Configure(operation.Options{Reloaded: l.Reloaded})
		if !s.Operations.Traits().Exclusive { // otherwise its traffic leaves nothing
			l.bed.plans = append(l.bed.plans, t.Plan)
		}
		s.adopt(t)
		if err = s.settle(ctx); err == nil {
			return s, nil
		}
		err = errors.Join(l.Moved(service.WithLastWords(ctx, l.Testbed, err)), s.End(ctx, Spoilt))
		if !l.Used || ctx.Err() != nil || s.Operations.Limited() != nil {
			return nil, err
		}
	}
}

// adopt takes the controls and the meanings of a check.
func (s *Session) adopt(t Traffic) {
	c := t.Known.Check
	s.Client.Target, s.Client.Contract = t.Target, t.Target.StatedContract()
	s.Client.Contract.Meanings, s.Client.Doubled = c.Meanings, c.Doubled
	s.Controls.Adopt(c.Controls, t.Without...)
}

func (p *Pool) serveOwn(ctx context.Context, t Traffic) (*Session, error) {
	started := time.Now()
	o := testbed.Options{Target: t.Target, Dir: t.Dir, Lazy: true, Population: target.UserSpec{Users: 1, Cash: "1000000.00"}, Replicas: 1}
	l, err := p.Borrow(ctx, Needs{Options: *cmp.Or(t.Options, &o), Own: !t.Kept, staysLoaded: true})
	if err != nil {
		return nil, err
	}
	if t.Options != nil {
		s := sessionOf(l, operation.New(l.Testbed))
		if s.Operations.Expect(t.Known.Waits); t.Adopts {
			s.observe(ctx, started)
			s.adopt(t)
		}
		return s, nil
	}
	s := sessionOf(l, operation.NewRewindable(l.Testbed))
	s.Operations.Expect(t.Known.Waits)
	client := s.Client
	endpoint, _ := client.Target.Endpoint(contract.ServiceRoute)
	if err := client.LearnAnswers(ctx, endpoint); err != nil {
		return nil, errors.Join(service.WithLastWords(ctx, l.Testbed, err), l.End(ctx, Spoilt))
	}
	s.observe(ctx, started)
	s.Controls.Learn(ctx, controls.WithClient(client))
	return s, nil
}

// End closes the observer, whose facts stay, and ends the lease.
func (s *Session) End(ctx context.Context, state State) error {
	if s == nil {
		return nil
	}
	s.Observer.Close()
	return s.Lease.End(ctx, state)
}

const (
	// tries is how many requests in a row may fail: a process may just have started, or have broken connections.
	tries = 5
	// atOnce is how many requests a process gets at a time after faults, so that it uses more than one connection.
	atOnce = 4
)

// settle makes sure that each process serves, and waits until the service is quiet.
func (s *Session) settle(ctx context.Context) error {
	if s.bed.state == Quiet || s.isAtRest() {
		return nil
	}
	rounds := []int{1}
	if s.bed.state == Struck {
		rounds = append(rounds, atOnce)
	}
	if err := s.Operations.Begin(ctx, operation.Load, nil); err != nil {
		return err
	}
	done := 0
	for _, n := range rounds {
		for _, url := range s.URLs() {
			var group errgroup.Group
			if s.Operations.Traits().Exclusive {
				group.SetLimit(1)
			}
			for range n {
				group.Go(func() error {
					_, err := sendFresh(ctx, s.Client, url, tries)
					return err
				})
				done++
			}
			if err := group.Wait(); err != nil {
				return err
			}
		}
	}
	_, err := s.Operations.End(ctx, operation.Load, operation.Sent{Executions: done})
	return cmp.Or(err, ctx.Err())
}

// sendFresh sends requests under new keys until one succeeds. retry sends that one again.
func sendFresh(ctx context.Context, c *service.Client, url string, attempts int) (retry func(), _ error) {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	for n := 1; ; n++ {
		key, err := c.NewKey(ctx, user)
		var a service.Answer
		if err == nil {
			a, err = c.Ask(ctx, url, endpoint, target.Usual, user, key)
		}
		switch {
		case err == nil && contract.Success(a.Status):
			return func() { _, _ = c.Ask(ctx, url, endpoint, target.Usual, user, key) }, nil // only its work counts
		case err == nil:
			err = errors.New(a.Refusal(c.Target))
		}
		if n == attempts || errors.Is(err, context.DeadlineExceeded) || service.Pause(ctx, service.SampleEvery) != nil {
			return nil, fmt.Errorf("%s: a request under a new key failed: %w", c.Target.File(), err)
		}
	}
}

// isAtRest reports whether the last probe has handed on servers that work, and whose answers end all their work.
func (s *Session) isAtRest() bool {
	check := s.pool.turn.known.Snapshot().Check
	isPrompt := check != nil && check.Controls.Prompt() && check.Controls.Silent() && !s.Operations.Traits().DeclaresWork
	return s.Used && !s.Unsettled && s.bed.options.Ordered && isPrompt
}
