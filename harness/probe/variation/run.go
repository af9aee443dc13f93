package variation

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// patience bounds a variation that the service never answers.
const patience = 10 * time.Second

// Applies reports whether the requests of a target can be varied. Those to a running service could reach other people's data.
func Applies(t target.Target) bool {
	e, _ := t.Endpoint(contract.ServiceRoute)
	return !t.Running() && t.ClientsChooseKeys() && !e.NoKey && !e.NoReplay && !e.UsesPosition()
}

// Run tries each variation of the request to the main endpoint, on a testbed of a pool. oldKeys says that another probe
// repeats old keys, so that this one need not do so where that is slow. others are the further recorded
// requests of the route, or nil. The facts are nil if no testbed has opened.
func Run(ctx context.Context, p *pool.Pool, traffic pool.Traffic, others iter.Seq[target.Target], oldKeys bool) (f *Facts, err error) {
	hideVariants(traffic.Target)
	if traffic.Target, err = traffic.Target.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return nil, err
	}
	traffic.Without = []effect.Kind{effect.Refusal, effect.Other, effect.Keyless}
	s, err := p.Serve(ctx, traffic)
	if err != nil {
		return nil, err
	}
	r := runner{Client: s.Client, user: s.Accounts.Users[0], ops: s.Operations, hurried: oldKeys, recorded: recordedValues(others)}
	r.ops.Configure(operation.Options{Plain: func(int) operation.Operation { return r.plain() }})
	if s.Used && !s.Reloaded {
		r.earlier = s.Observer.Facts().Controls
	}
	r.endpoint, _ = r.Target.Endpoint(contract.ServiceRoute)
	r.judge = judge{work: learnWork(s.Observer.Model()), contract: r.Contract}
	f = &Facts{Contract: r.Contract, OneUser: len(r.Target.Users) < 2 && len(r.Target.Seed.Command) == 0, NoWork: len(r.judge.work.usual) == 0}
	f.Number, f.OfMail = SharedID(r.Target)
	if !f.NoWork && len(s.Observer.Facts().Missing) == 0 {
		r.Patience = patience
		if f.OnlySenders = !Applies(r.Target); !f.OnlySenders {
			f.Left, err = r.tryAll(ctx)
		}
		if err == nil && (f.OnlySenders || f.Number != "" && len(r.recorded) > 0) {
			var left int
			left, err = r.trySenders(ctx, s.Accounts.Users)
			f.Left = max(f.Left, left)
		}
		if !target.UsesChoices(r.Target) {
			measure.CheckQuota(ctx, r.ops, r.plain(), r.plain())
		}
	}
	f.Tried, f.Effects = r.judge.tried, s.Observer.Facts()
	err = s.Moved(service.WithLastWords(ctx, s.Testbed, err))
	state := pool.Working
	if slices.ContainsFunc(f.Tried, func(v tried) bool { return r.judge.breaks(v) != "" }) {
		state = pool.Changed
	}
	if err != nil || len(f.Effects.Missing) > 0 {
		state = pool.Spoilt
	}
	return f, errors.Join(err, s.End(ctx, state))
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
		if _, err := r.try(ctx, v); err != nil {
			return left, err
		}
	}
	for i := range r.judge.tried {
		if err := r.confirm(ctx, &r.judge.tried[i]); err != nil {
			return left, err
		}
	}
	return left, repeatLater()
}

// try gives a variation its first experiment, unless it changes a header that the service does not need.
func (r *runner) try(ctx context.Context, v variation) (next tried, err error) {
	next.variation = v
	if v.In == inHeader {
		if next.Without, err = r.sendWithout(ctx, v.Name); err != nil {
			return next, err
		}
	}
	if !next.Without.Success {
		if err := r.addExperiment(ctx, &next); err != nil {
			return next, err
		}
	}
	r.judge.tried = append(r.judge.tried, next)
	return next, nil
}

// finding is what the experiments with a variation show.
func (r *runner) finding(v tried) operation.Finding {
	if check := r.judge.breaks(v); check != "" {
		return operation.Finding{Violated: []schedule.Violation{{Invariant: check}}, Tentative: true}
	}
	return operation.Finding{}
}

// confirm repeats the experiment of a variation that breaks a rule. The judge then has both.
func (r *runner) confirm(ctx context.Context, v *tried) error {
	_, err := r.ops.ConfirmBy(ctx, r.finding(*v), func() (bool, error) {
		err := r.addExperiment(ctx, v)
		return r.judge.breaks(*v) != "", err
	})
	return err
}

// beginLater sends two first requests. finish repeats them, once they are old enough.
func (r *runner) beginLater(ctx context.Context) (finish func() error, err error) {
	if ttl, err := time.ParseDuration(r.endpoint.TTL); err == nil && ttl < time.Hour { // they may expire by design
		return func() error { return nil }, nil
	}
	if r.hurried && r.ops.Traits().Lags { // each repetition would cost that wait
		return func() error { return nil }, nil
	}
	v := tried{variation: variation{Kind: later, Name: "its time, a few seconds later"}, Experiments: make([]experiment, 2)}
	if r.ops.Traits().Exclusive {
		return func() error { return r.repeatLater(ctx, v) }, nil
	}
	kept, err := r.repeatControl(ctx, v)
	if kept != nil || err != nil {
		return func() error {
			r.judge.tried = append(r.judge.tried, *kept)
			return nil
		}, err
	}
	var requests []sample
	for i := range v.Experiments {
		key, err := r.newKey(ctx)
		if err != nil {
			return nil, err
		}
		requests = append(requests, sample{request: r.render(key, key)})
		if v.Experiments[i].First, err = r.send(ctx, requests[i]); err != nil {
			return nil, err
		}
		v.Experiments[i].Apart, err = r.sendSuccessor(ctx, key)
		if err != nil {
			return nil, err
		}
	}
	due := time.Now().Add(laterBy)
	return func() (err error) {
		err = service.Pause(ctx, time.Until(due))
		for i := 0; i < len(requests) && err == nil; i++ {
			v.Experiments[i].Second, err = r.send(ctx, requests[i])
		}
		r.judge.tried = append(r.judge.tried, v)
		return err
	}, nil
}

// repeatControl saves the wait of beginLater with a key of the check. It returns nil unless that key was replayed: its
// age depends on the machine, so it must not lead to a finding.
func (r *runner) repeatControl(ctx context.Context, v tried) (*tried, error) {
	at := slices.IndexFunc(r.earlier, func(w effect.Window) bool {
		return w.Kind == effect.Fresh && time.Since(w.End) >= laterBy && r.render(w.Key, w.Key).body == w.Request
	})
	if at < 0 {
		return nil, nil
	}
	key := r.earlier[at].Key
	t := experiment{First: attempt{Success: true, Changes: r.earlier[at]}}
	var err error
	t.Apart, err = r.sendSuccessor(ctx, key)
	if err == nil {
		t.Second, err = r.send(ctx, sample{request: r.render(key, key)})
	}
	if err != nil || r.judge.treatment(later, t) != replayed || r.judge.ran(t.Second) {
		return nil, err
	}
	v.Experiments = []experiment{t}
	return &v, nil
}

// sendSuccessor sends the request of a key as another operation, which may replace the row with that key.
func (r *runner) sendSuccessor(ctx context.Context, key string) (attempt, error) {
	return r.send(ctx, sample{request: r.render(r.Target.Key.NewKey(), key)})
}

// repeatLater is beginLater for operations that cannot overlap.
func (r *runner) repeatLater(ctx context.Context, v tried) error {
	var key string
	var t experiment
	v.Experiments = nil
	_, err := r.ops.Run(ctx, operation.Operation{
		Purpose: operation.Trial,
		Prepare: r.prepare(&key),
		Send: func(ctx context.Context) (sent operation.Sent, err error) {
			request := sample{request: r.render(key, key)}
			t.First, err = r.send(ctx, request)
			if err == nil {
				t.Apart, err = r.sendSuccessor(ctx, key)
			}
			err = cmp.Or(err, service.Pause(ctx, laterBy), r.ops.Begin(ctx, operation.Trial, nil))
			if err == nil {
				t.Second, sent, err = r.ask(ctx, request)
			}
			return sent, err
		},
		Judge: func(_ context.Context, ended operation.Result) (operation.Finding, error) {
			t.Second.Changes = ended.Window
			v.Experiments = append(v.Experiments, t)
			return r.finding(v), nil
		},
	})
	if err == nil {
		r.judge.tried = append(r.judge.tried, v)
	}
	return err
}

// addExperiment runs an experiment as far as it can tell something.
func (r *runner) addExperiment(ctx context.Context, v *tried) error {
	var t experiment
	defer func() { v.Experiments = append(v.Experiments, t) }()
	key, err := r.newKey(ctx)
	if err != nil {
		return err
	}
	pair := func(key, of, last string) (first, second sample) {
		if v.Kind == otherKey {
			key = lengthen(key, v.KeyLength, last)
		}
		return v.pair(r.render(key, of))
	}
	first, _ := pair(key, key, "a")
	if t.First, err = r.send(ctx, first); err != nil || !t.First.Success {
		return err
	}
	_, second := pair(key, key, "b")
	if t.Second, err = r.send(ctx, second); err != nil || v.Kind == otherSpelling {
		return err
	}
	if t.Uncontrolled = r.judge.ran(t.Second); t.Uncontrolled {
		return nil
	}
	if r.Target.ClientsChooseKeys() { // otherwise the generated values are the key
		_, apart := pair(r.Target.Key.NewKey(), key, "b")
		if t.Apart, err = r.send(ctx, apart); err != nil || t.Apart.Success {
			return err
		}
	}
	if key, err = r.newKey(ctx); err != nil {
		return err
	}
	_, alone := pair(key, key, "b")
	t.Alone, err = r.send(ctx, alone)
	return err
}

func (r *runner) sendWithout(ctx context.Context, header string) (attempt, error) {
	key, err := r.newKey(ctx)
	if err != nil {
		return attempt{}, err
	}
	return r.send(ctx, sample{request: r.render(key, key).without(header)})
}
