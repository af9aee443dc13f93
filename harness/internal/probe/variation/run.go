package variation

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/internal/change/observe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/pool"
	"github.com/idemstorm/idemstorm/harness/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/scenarios"
)

const (
	moment   = 10 * time.Millisecond // between two looks at the changes
	patience = 10 * time.Second      // for a variation that the service never answers
)

// Applies reports whether the requests of a target can be varied. Those to a running service could reach other people's data.
func Applies(t target.Target) bool {
	e, _ := t.Endpoint(contract.ServiceRoute)
	return !t.Running() && t.ClientsChooseKeys() && !e.NoKey && !e.NoReplay && !e.UsesPosition()
}

// Run starts the target, and tries each variation of the request to its main endpoint. dir takes logs.
func Run(ctx context.Context, postgres *testbed.Postgres, t target.Target, dir string) (result verdict.Variations, err error) {
	started := time.Now()
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return result, err
	}
	population := target.UserSpec{Users: 1, Cash: "1000000.00"}
	bed, err := testbed.Open(ctx, testbed.Options{Target: t, Dir: dir, Postgres: postgres, Lazy: true, Population: population, Replicas: 1})
	if err != nil {
		return result, err
	}
	defer func() { err = errors.Join(service.WithLastWords(ctx, bed, err), bed.Close(ctx)) }()
	r := runner{Client: service.NewClient(bed), user: bed.Accounts.Users[0]}
	r.endpoint, _ = r.Target.Endpoint(contract.ServiceRoute)
	if err := r.LearnAnswers(ctx, r.endpoint); err != nil {
		return result, err
	}
	r.observer = observe.Open(ctx, bed, started)
	defer r.observer.Close()
	r.observer.Learn(ctx, observe.WithClient(r.Client))
	return r.run(ctx)
}

// Shared is Run on a testbed of a calibrated pool. plan must differ from those of the other probes. oldKeys says
// that one of them repeats old keys, so that this one need not wait for its own to grow old.
func Shared(
	ctx context.Context, p *pool.Pool, t target.Target, dir string, plan uint64, oldKeys bool,
) (result verdict.Variations, err error) {
	if t, err = t.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return result, err
	}
	further := []effect.Kind{effect.Refusal, effect.Other, effect.Keyless}
	s, err := p.Serve(ctx, pool.Traffic{Target: t, Dir: dir, Plan: plan, Without: further})
	if err != nil {
		return result, err
	}
	r := runner{Client: s.Client, user: s.Accounts.Users[0], observer: s.Observer, hurried: oldKeys}
	r.endpoint, _ = t.Endpoint(contract.ServiceRoute)
	result, err = r.run(ctx)
	err = s.Moved(service.WithLastWords(ctx, s.Testbed, err))
	state := pool.Working
	if err != nil || len(result.Open) > 0 || slices.ContainsFunc(result.Tried, func(v verdict.Variation) bool { return v.Violation != nil }) {
		state = pool.Spoilt
	}
	return result, errors.Join(err, s.End(ctx, state))
}

// run tries the variations, once the controls are known.
func (r *runner) run(ctx context.Context) (result verdict.Variations, err error) {
	t := r.Target
	r.judge = judge{work: learnWork(r.observer.Model()), contract: r.Contract, oneUser: len(t.Users) < 2 && len(t.Seed.Command) == 0}
	left := 0
	if len(r.judge.work.usual) > 0 && len(r.observer.Facts().Missing) == 0 {
		r.Patience = patience
		left, err = r.tryAll(ctx)
	}
	result = r.judge.result()
	result.Open = append(result.Open, r.observer.Facts().Missing...)
	result.Ledger = invariant.JudgeEffects(r.observer.Model().Controls()).Ledger
	if len(r.judge.work.usual) == 0 {
		result.NotChecked = append(result.NotChecked, "variations of the request, because no captured change tells an execution from a repetition")
	}
	if left > 0 {
		result.NotChecked = append(result.NotChecked, fmt.Sprintf("variations of the last %d values of the request", left))
	}
	return result, err
}

type runner struct {
	*service.Client
	endpoint *target.Endpoint
	user     target.Account
	observer *observe.Observer
	judge    judge
	hurried  bool // it repeats its first requests only if that costs no wait
}

// tryAll tries each variation once, and a second time if it breaks a rule. left counts the values that it does not vary.
func (r *runner) tryAll(ctx context.Context) (left int, err error) {
	repeatLater, err := r.beginLater(ctx)
	if err != nil {
		return 0, err
	}
	key := r.Target.Key.NewKey()
	list, left := plan(r.render(key, key), key)
	for _, v := range list {
		next := tried{variation: v}
		if v.in == inHeader {
			if next.without, err = r.sendWithout(ctx, v.name); err != nil {
				return left, err
			}
		}
		if !next.without.success {
			if err := r.addTrial(ctx, &next, 0); err != nil {
				return left, err
			}
		}
		r.judge.tried = append(r.judge.tried, next)
	}
	for i := range r.judge.tried {
		if v := &r.judge.tried[i]; r.judge.breaks(*v) != "" {
			if err := r.addTrial(ctx, v, service.Promptly); err != nil {
				return left, err
			}
		}
	}
	return left, repeatLater()
}

// beginLater sends two first requests. finish repeats them, once they are old enough.
func (r *runner) beginLater(ctx context.Context) (finish func() error, err error) {
	if ttl, err := time.ParseDuration(r.endpoint.TTL); err == nil && ttl < time.Hour { // they may expire by design
		return func() error { return nil }, nil
	}
	if r.hurried && r.observer.Wait() > 0 { // each repetition would cost that wait
		return func() error { return nil }, nil
	}
	v := tried{variation: variation{kind: later, name: "its time, a few seconds later"}, trials: make([]trial, 2)}
	var requests []sample
	for i := range v.trials {
		key, err := r.newKey(ctx)
		if err != nil {
			return nil, err
		}
		requests = append(requests, sample{request: r.render(key, key)})
		if v.trials[i].first, err = r.send(ctx, requests[i], 0); err != nil {
			return nil, err
		}
	}
	due := time.Now().Add(laterBy)
	return func() (err error) {
		if r.hurried && time.Now().Before(due) {
			return nil
		}
		err = service.Pause(ctx, time.Until(due))
		for i := 0; i < len(requests) && err == nil; i++ {
			v.trials[i].second, err = r.send(ctx, requests[i], 0)
		}
		r.judge.tried = append(r.judge.tried, v)
		return err
	}, nil
}

// addTrial runs a trial as far as it can tell something. grace is more time for the changes of the second request.
func (r *runner) addTrial(ctx context.Context, v *tried, grace time.Duration) error {
	var t trial
	defer func() { v.trials = append(v.trials, t) }()
	key, err := r.newKey(ctx)
	if err != nil {
		return err
	}
	pair := func(key, of, last string) (first, second sample) {
		if v.kind == otherKey {
			key = lengthen(key, v.keyLength, last)
		}
		return v.pair(r.render(key, of))
	}
	first, _ := pair(key, key, "a")
	if t.first, err = r.send(ctx, first, 0); err != nil || !t.first.success {
		return err
	}
	_, second := pair(key, key, "b")
	if t.second, err = r.send(ctx, second, grace); err != nil || v.kind == otherSpelling || r.judge.ran(t.second) {
		return err
	}
	_, apart := pair(r.Target.Key.NewKey(), key, "b")
	if t.apart, err = r.send(ctx, apart, 0); err != nil || t.apart.success {
		return err
	}
	if key, err = r.newKey(ctx); err != nil {
		return err
	}
	_, alone := pair(key, key, "b")
	t.alone, err = r.send(ctx, alone, 0)
	return err
}

func (r *runner) sendWithout(ctx context.Context, header string) (attempt, error) {
	key, err := r.newKey(ctx)
	if err != nil {
		return attempt{}, err
	}
	return r.send(ctx, sample{request: r.render(key, key).without(header)}, 0)
}

// newKey makes a key, and waits for the changes of its setup.
func (r *runner) newKey(ctx context.Context) (string, error) {
	key, err := r.NewKey(ctx, r.user)
	if err == nil && len(r.Target.Setup) > 0 {
		r.Bed.AwaitConsumers(ctx)
		err = service.Pause(ctx, max(r.observer.Wait(), moment))
	}
	return key, err
}

// render makes the request under a key, with the generated and saved values of the key of.
func (r *runner) render(key, of string) request {
	values := target.Values{Key: key, Seed: of, Saved: r.Bed.Saved(target.Sender{Key: of, User: r.user.ID})}
	filled, header := r.Target.Sent(r.endpoint, target.Usual, key, values, r.user.Headers)
	return request{filled.Path, header, string(filled.Body)}
}

// send sends a request. After a success it waits until all its work is there, or until none can come any more.
func (r *runner) send(ctx context.Context, s sample, grace time.Duration) (attempt, error) {
	r.observer.Begin(ctx)
	url := strings.TrimSuffix(r.Bed.URLs()[0], "/") + s.path
	answer, err := r.Send(ctx, r.endpoint.Method, url, []byte(s.body), s.header.Clone())
	if err != nil { // the service may have exited over a value that it does not expect
		if err = service.Pause(ctx, service.Promptly); err == nil {
			_, err = r.Bed.Replicas[0].RestartExited(ctx)
		}
		return attempt{}, err
	}
	answer.Received.Route = r.endpoint.Name()
	a := attempt{status: answer.Received.Status, success: contract.Success(r.Contract.Read(answer.Received).Status), value: s.value}
	r.Bed.AwaitConsumers(ctx)
	for until := time.Now().Add(max(r.observer.Wait(), moment) + grace); contract.Success(answer.Status); {
		over := time.Now().After(until)
		if a.changes = r.observer.Window(ctx, effect.Tested); over || r.judge.all(a.changes) {
			break
		}
		if err := service.Pause(ctx, max(moment, r.observer.Wait()/40)); err != nil {
			return attempt{}, err
		}
	}
	return a, nil
}
