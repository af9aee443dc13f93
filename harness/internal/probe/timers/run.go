// Package timers sends one operation to two testbeds, and lets real time pass on both. One has a single process of each
// kind. The other has the usual ones, whose ticks meet. Package timer judges the facts.
package timers

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/pool"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/judge/timer"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/step"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Timers that count from the start of their process are as far apart as these starts. A write waits for that long,
// within these bounds.
const (
	leastPatience = 3 * time.Second
	mostPatience  = 10 * time.Second
)

// Run opens both testbeds beside those of a pool. retries says that the second one also gets a duplicate.
func Run(ctx context.Context, p *pool.Pool, traffic pool.Traffic, retries bool) (f timer.Facts, err error) {
	traffic.Target, err = traffic.Target.With(scenarios.Scenario{}.Subject, "")
	if err != nil {
		return f, err
	}
	var single, usual *pool.Session
	reference := withOneProcess(traffic)
	defer func() {
		err = errors.Join(err, single.End(ctx, pool.Spoilt), usual.End(ctx, pool.Spoilt))
		secrets := traffic.Target.Redactor()
		err = secrets.Error(errors.Join(err, secrets.Logs(reference.Dir), secrets.Logs(traffic.Dir)))
	}()
	single, err = open(ctx, p, reference)
	if err != nil {
		return f, err
	}
	usual, err = open(ctx, p, traffic)
	if err != nil {
		return f, err
	}
	if err := operation.AvoidTick(ctx); err != nil {
		return f, err
	}
	m := &meeting{patience: min(max(traffic.Known.Serving.StartTook, leastPatience), mostPatience)}
	both, watching := errgroup.WithContext(ctx)
	both.Go(func() (err error) {
		if _, err := send(watching, single, false); err != nil {
			return err
		}
		f.Single, _, err = single.Operations.AwaitTimers(watching)
		return err
	})
	both.Go(func() (err error) {
		f.Request, err = send(watching, usual, retries)
		if err != nil {
			return err
		}
		if err := control(usual, m); err != nil {
			return err
		}
		f.Usual, f.Watched, err = usual.Operations.AwaitTimers(watching)
		return err
	})
	if err := both.Wait(); err != nil {
		return f, err
	}
	f.Single = append(f.Single, single.Operations.AwaitLastTick(ctx))
	f.Shared = m.shared()
	f.Effects = traffic.Known.Work.Facts
	f.Effects.Missing = nil
	dropUsualWork(&f.Single[0], f.Effects.Controls)
	dropUsualWork(&f.Usual[0], f.Effects.Controls)
	for _, s := range []*pool.Session{single, usual} {
		seen := s.Observer.Facts()
		f.Effects.Missing = slices.Concat(f.Effects.Missing, seen.Missing, exited(s))
		f.Effects.Declared.JobRecords = slices.Concat(f.Effects.Declared.JobRecords, seen.Declared.JobRecords)
		f.Effects.Declared.OnceCalls = slices.Concat(f.Effects.Declared.OnceCalls, seen.Declared.OnceCalls)
	}
	return f, ctx.Err()
}

// dropUsualWork takes the tables out of a window that requests change by themselves. The other stages judge those.
func dropUsualWork(w *effect.Window, controls []effect.Window) {
	usual := map[string]bool{}
	for _, control := range controls {
		for _, c := range control.Changes {
			usual[c.TableName()] = true
		}
	}
	w.Changes = slices.DeleteFunc(w.Changes, func(c effect.Change) bool { return usual[c.TableName()] })
}

func withOneProcess(t pool.Traffic) pool.Traffic {
	t.Dir = filepath.Join(t.Dir, "one-process")
	t.Target.Start.Replicas = 1
	t.Target.Companions = slices.Clone(t.Target.Companions)
	for i := range t.Target.Companions {
		t.Target.Companions[i].Replicas = 1
	}
	return t
}

func open(ctx context.Context, p *pool.Pool, t pool.Traffic) (*pool.Session, error) {
	if err := os.MkdirAll(t.Dir, 0o755); err != nil {
		return nil, err
	}
	o := pool.TrafficOptions(t.Target)
	o.Dir = t.Dir
	o.Follow, o.Lazy, o.Ordered = true, true, true
	t.Own, t.Options = true, &o
	started := time.Now()
	s, err := p.Another().Serve(ctx, t)
	if err != nil {
		return nil, err
	}
	if check := t.Known.Check; check != nil {
		s.Client.Contract.Meanings = check.Meanings
	}
	s.Observer = s.Operations.Observe(ctx, started)
	return s, nil
}

// send runs the first operation of a testbed, and returns its body. Each testbed gives it the same key and values.
func send(ctx context.Context, s *pool.Session, retries bool) (body string, err error) {
	client, user, urls := s.Client, s.Accounts.Users[0], s.URLs()
	endpoint, _ := client.Target.Endpoint(contract.ServiceRoute)
	var key string
	_, err = s.Operations.Run(ctx, operation.Operation{
		Purpose: operation.Experiment,
		Prepare: func(ctx context.Context) (err error) {
			key, err = client.PrepareKey(ctx, user)
			return err
		},
		Send: func(ctx context.Context) (operation.Sent, error) {
			answer, err := client.Ask(ctx, urls[0], endpoint, target.Usual, user, key)
			if err == nil && !contract.Success(answer.Status) {
				err = errors.New(answer.Refusal(client.Target))
			}
			if err == nil && retries { // other stages judge its answer
				_, err = client.Ask(ctx, urls[len(urls)-1], endpoint, target.Usual, user, key)
			}
			return operation.Sent{Executed: true}, err
		},
	})
	if err != nil {
		return "", service.WithLastWords(ctx, s.Testbed, err)
	}
	values := target.Values{Key: key, Saved: s.Saved(target.Sender{Key: key, User: user.ID})}
	request, _ := client.Target.Sent(endpoint, target.Usual, key, values, user.Headers)
	return string(request.Body), nil
}

// control lasts until the testbed closes. It leaves a process without a twin alone, whose own ticks would pile up.
func control(s *pool.Session, m *meeting) error {
	hasTwin := func(process *target.Replica) bool {
		return slices.ContainsFunc(s.Target.Companions, func(c target.Companion) bool {
			return c.Processes() > 1 && strings.HasPrefix(process.Name(), c.Name+" ")
		})
	}
	_, err := s.Attached().Control(func(r *store.Route) step.Controller {
		switch n := r.Process; {
		case n > 0 && n <= len(s.Replicas):
			return member{m, s.Replicas[n-1].Name()}
		case n < 0 && -n <= len(s.Companions) && hasTwin(s.Companions[-n-1]):
			return member{m, s.Companions[-n-1].Name()}
		}
		return nil
	})
	return err
}

// exited names the processes whose timers could not run to the end.
func exited(s *pool.Session) (lines []string) {
	for _, process := range slices.Concat(s.Replicas, s.Companions) {
		if !process.Running() {
			lines = append(lines, process.Name()+" has exited while the test waited for timers; see its log")
		}
	}
	return lines
}
