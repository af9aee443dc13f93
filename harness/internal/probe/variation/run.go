package variation

import (
	"cmp"
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/observe"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/tracker"
	"github.com/idemstorm/idemstorm/scenarios"
)

const (
	moment   = 10 * time.Millisecond // in which a write arrives that nobody waits for
	patience = 10 * time.Second      // for a variation that the service never answers
)

// Applies reports whether the requests of a target can be varied. Those to a running service could reach other people's data.
func Applies(t target.Target) bool {
	e, _ := t.Endpoint(contract.ServiceRoute)
	return !t.Running() && t.ClientsChooseKeys() && !e.NoKey && !e.NoReplay && !e.UsesPosition()
}

// Run tries each variation of the request to the main endpoint, on a testbed of a pool. oldKeys says that another probe
// repeats old keys, so that this one need not wait for its own to grow old. The facts are nil if no testbed has opened.
func Run(ctx context.Context, p *pool.Pool, traffic pool.Traffic, oldKeys bool) (f *Facts, err error) {
	if traffic.Target, err = traffic.Target.With(scenarios.Scenario{}.Subject, ""); err != nil {
		return nil, err
	}
	traffic.Without = []effect.Kind{effect.Refusal, effect.Other, effect.Keyless}
	s, err := p.Serve(ctx, traffic)
	if err != nil {
		return nil, err
	}
	r := runner{Client: s.Client, user: s.Accounts.Users[0], observer: s.Observer, hurried: oldKeys}
	r.endpoint, _ = r.Target.Endpoint(contract.ServiceRoute)
	r.judge = judge{work: learnWork(s.Observer.Model()), contract: r.Contract}
	f = &Facts{Contract: r.Contract, OneUser: len(r.Target.Users) < 2 && len(r.Target.Seed.Command) == 0, NoWork: len(r.judge.work.usual) == 0}
	if !f.NoWork && len(s.Observer.Facts().Missing) == 0 {
		r.Patience = patience
		f.Left, err = r.tryAll(ctx)
	}
	f.Tried, f.Effects = r.judge.tried, s.Observer.Facts()
	err = s.Moved(service.WithLastWords(ctx, s.Testbed, err))
	state := pool.Working
	if err != nil || len(f.Effects.Missing) > 0 || slices.ContainsFunc(f.Tried, func(v tried) bool { return r.judge.breaks(v) != "" }) {
		state = pool.Spoilt
	}
	return f, errors.Join(err, s.End(ctx, state))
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
		if v.In == inHeader {
			if next.Without, err = r.sendWithout(ctx, v.Name); err != nil {
				return left, err
			}
		}
		if !next.Without.Success {
			if err := r.addExperiment(ctx, &next, 0); err != nil {
				return left, err
			}
		}
		r.judge.tried = append(r.judge.tried, next)
	}
	for i := range r.judge.tried {
		if v := &r.judge.tried[i]; r.judge.breaks(*v) != "" {
			if err := r.addExperiment(ctx, v, service.Promptly); err != nil {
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
	v := tried{variation: variation{Kind: later, Name: "its time, a few seconds later"}, Experiments: make([]experiment, 2)}
	if r.Target.Renewal().Way().Rewinds {
		return func() error { return r.repeatLater(ctx, v) }, nil
	}
	var requests []sample
	for i := range v.Experiments {
		key, err := r.newKey(ctx)
		if err != nil {
			return nil, err
		}
		requests = append(requests, sample{request: r.render(key, key)})
		if v.Experiments[i].First, err = r.send(ctx, requests[i], 0); err != nil {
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
			v.Experiments[i].Second, err = r.send(ctx, requests[i], 0)
		}
		r.judge.tried = append(r.judge.tried, v)
		return err
	}, nil
}

// repeatLater is beginLater for a testbed that rewinds, so its experiments run in turn. The second one only confirms
// the first.
func (r *runner) repeatLater(ctx context.Context, v tried) error {
	for v.Experiments = nil; len(v.Experiments) == 0 || len(v.Experiments) == 1 && r.judge.breaks(v) != ""; {
		var t experiment
		key, err := r.newKey(ctx)
		request := sample{request: r.render(key, key)}
		if err == nil {
			t.First, err = r.send(ctx, request, 0)
		}
		if err == nil { // another operation may replace the row with the key
			_, err = r.send(ctx, sample{request: r.render(r.Target.Key.NewKey(), key)}, 0)
		}
		if err = cmp.Or(err, service.Pause(ctx, laterBy)); err == nil {
			t.Second, err = r.send(ctx, request, 0)
		}
		if err != nil {
			return err
		}
		v.Experiments = append(v.Experiments, t)
	}
	r.judge.tried = append(r.judge.tried, v)
	return nil
}

// addExperiment runs an experiment as far as it can tell something. grace is more time for the changes of the second request.
func (r *runner) addExperiment(ctx context.Context, v *tried, grace time.Duration) error {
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
	if t.First, err = r.send(ctx, first, 0); err != nil || !t.First.Success {
		return err
	}
	_, second := pair(key, key, "b")
	if t.Second, err = r.send(ctx, second, grace); err != nil || v.Kind == otherSpelling {
		return err
	}
	if t.Uncontrolled = r.judge.ran(t.Second); t.Uncontrolled {
		return nil
	}
	_, apart := pair(r.Target.Key.NewKey(), key, "b")
	if t.Apart, err = r.send(ctx, apart, 0); err != nil || t.Apart.Success {
		return err
	}
	if key, err = r.newKey(ctx); err != nil {
		return err
	}
	_, alone := pair(key, key, "b")
	t.Alone, err = r.send(ctx, alone, 0)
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
		_, err = tracker.End{Queues: r.Bed, AtLeast: max(r.observer.Wait(), moment)}.Await(ctx)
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
	a := attempt{Status: answer.Received.Status, Success: contract.Success(r.Contract.Read(answer.Received).Status), Value: s.value}
	end := tracker.End{Queues: r.Bed, Within: max(r.observer.Wait(), moment) + grace}
	if contract.Success(answer.Status) {
		end.Missing = func() bool {
			a.Changes = r.observer.Window(ctx, effect.Tested)
			return !r.judge.all(a.Changes)
		}
	}
	if _, err := end.Await(ctx); err != nil {
		return attempt{}, err
	}
	return a, nil
}
