package run

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// runSerial is a serial control. It starts the service from the beginning, brings it to where it was before the traffic,
// and sends each operation once. What depends on the order, such as a discount, differs when they are sent in reverse.
func (r *run) runSerial(ctx context.Context, operations sortedOperations, reverse bool) (err error) {
	const least, slower = 2 * time.Minute, 50 // than the traffic, which was concurrent
	ctx, cancel := context.WithTimeout(ctx, least+slower*r.facts.Took)
	defer cancel()
	o := r.Options
	o.Dir, o.Progress, o.Scenario.Faults = filepath.Join(r.Dir, "alone"), noProgress{}, nil
	defer os.RemoveAll(o.Dir)
	if err := os.MkdirAll(o.Dir, 0o755); err != nil {
		return err
	}
	alone, err := o.start(ctx)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(alone.lease.Moved(err), alone.giveBack(ctx, verdict.Run{}, err)) }()
	if alone.observer == nil {
		alone.client.Seed, alone.losing = r.client.Seed, r.losing
		alone.openObserver(ctx)
	}
	if reverse { // before any request, so that no work of one is taken for a job
		r.observer.AddControl(measure.Rest(ctx, alone.ops, effect.Idle, r.ended))
	}
	mirrored, err := alone.mirror(ctx, r)
	if err != nil {
		return err
	}
	plan, err := workload.Build(alone.input) // setup requests may have saved other values this time
	if err != nil {
		return err
	}
	s := serialSender{run: alone, plan: map[int64]history.Operation{}, sent: map[target.Sender]bool{}}
	for o := range plan.Operations() {
		s.plan[o.ID] = o
	}
	done := slices.Clone(operations.done)
	if reverse {
		slices.Reverse(done)
	}
	for _, id := range done {
		if err := s.sendDone(ctx, id); err != nil {
			return err
		}
	}
	w := s.take(ctx, effect.Serial)
	repetitions := s.repeatOtherEndpoints(ctx, done)
	if len(operations.open)+len(operations.failed) > 0 {
		s.sendOptional(ctx, operations)
		w.Optional = s.take(ctx, effect.Serial).Changes
	}
	if missing := alone.observer.Facts().Missing; len(missing) > 0 || ctx.Err() != nil {
		return cmp.Or(ctx.Err(), errors.New(strings.Join(missing, "; ")))
	}
	w.Controls, w.Done = mirrored, len(done)
	for _, control := range append(repetitions, w) {
		r.observer.AddControl(control)
	}
	if !reverse && r.isUnexplained() {
		r.observer.AddControl(measure.Rest(ctx, alone.ops, effect.Late, operation.Result{}))
	}
	return nil
}

// isUnexplained reports whether the traffic has changes that the controls so far leave open.
func (r *run) isUnexplained() bool {
	model := r.observer.Model()
	c := model.CompareRun()
	late := slices.ContainsFunc(c.Differences, func(d effect.Difference) bool { return d.During == effect.Late })
	return c.NeedsSerial || late || len(invariant.JudgeEffects(c).Open) > len(invariant.JudgeEffects(model.Controls()).Open)
}

// mirror sends what another run has sent before its traffic. On a shared testbed that is only the setup.
func (r *run) mirror(ctx context.Context, of *run) (mirrored []effect.Window, err error) {
	if r.follows != nil {
		if err := r.warmUp(ctx); err != nil {
			return nil, err
		}
		r.fill(ctx, of)
	} else if !r.shared {
		if err := cmp.Or(r.fillFirst(ctx), r.client.CheckTarget(ctx)); err != nil {
			return nil, err
		}
		if err := cmp.Or(r.checkRoutes(ctx), r.learnAnswers(ctx)); err != nil {
			return nil, err
		}
		mirrored = r.controls.Mirror(ctx, controls.WithClient(r.client), of.controls)
		r.controls.LearnRoutes(ctx, r.client, of.furtherRequests())
		r.fill(ctx, of)
	}
	if err = r.setUp(ctx); !r.shared || len(r.Target.Setup) > 0 {
		r.settle(ctx)
	}
	return mirrored, cmp.Or(err, r.ops.Begin(ctx, operation.Load, nil))
}

// settle waits for what the service writes after its answers. It returns the open window, and opens the next.
func (r *run) settle(ctx context.Context) effect.Window {
	ended, _ := r.ops.End(ctx, operation.Load, operation.Sent{}) // only the traffic of a scenario gives an error
	return ended.Window
}

// serialSender sends operations of a plan one after the other.
type serialSender struct {
	*run
	plan map[int64]history.Operation
	sent map[target.Sender]bool
}

func (s serialSender) take(ctx context.Context, kind effect.Kind) effect.Window {
	w := s.settle(ctx)
	w.Kind = kind
	return w
}

func (s serialSender) sendDone(ctx context.Context, id int64) error {
	a, err := s.send(ctx, s.plan[id], s.plan[id].Key)
	s.ops.Await(ctx, wait.Queues())
	if err == nil && !contract.Success(a.Status) {
		err = fmt.Errorf("request %d was answered %s", id, a)
	}
	return err
}

// repeatOtherEndpoints records a repetition at each endpoint that had no controls.
func (s serialSender) repeatOtherEndpoints(ctx context.Context, done []int64) (windows []effect.Window) {
	main, _ := s.Target.Endpoint(contract.ServiceRoute)
	seen := map[string]bool{main.Name(): true}
	for _, id := range done {
		if o := s.plan[id]; !seen[o.Route] {
			seen[o.Route] = true
			_, _ = s.send(ctx, o, o.Key) // any answer will do
			windows = append(windows, s.take(ctx, effect.Repetition))
		}
	}
	return windows
}

// sendOptional sends the operations that need not succeed. One that may have been executed gets an unused key.
func (s serialSender) sendOptional(ctx context.Context, operations sortedOperations) {
	for _, id := range operations.open {
		o := s.plan[id]
		key := o.Key
		if key != "" && s.sent[target.Sender{Key: key, User: o.User}] {
			key = s.Target.Key.NewKey()
		}
		_, _ = s.send(ctx, o, key)
	}
	for _, id := range operations.failed {
		if o := s.plan[id]; o.Key != "" {
			_, _ = s.send(ctx, o, o.Key)
		}
	}
}

// send sends an operation under a key.
func (s serialSender) send(ctx context.Context, o history.Operation, key string) (a service.Answer, err error) {
	endpoint, found := s.Target.Endpoint(o.Route)
	if !found || o.User < 1 || int(o.User) > len(s.bed.Accounts.Users) {
		return service.Answer{}, fmt.Errorf("request %d has no user that could send it again", o.ID)
	}
	s.sent[target.Sender{Key: o.Key, User: o.User}] = true
	values := target.Values{Key: o.Key, Saved: s.bed.Saved(endpoint.Sender(o.Key, o.User))}
	_, headers := s.Target.Sent(endpoint, target.Usual, key, values, s.bed.Accounts.Users[o.User-1].Headers)
	if o.ContentType != "" {
		headers.Set("Content-Type", o.ContentType)
	}
	if key == o.Key && len(o.Keys) > 0 && s.Target.Key.In == target.KeyInHeader {
		headers[http.CanonicalHeaderKey(s.Target.Key.Header)] = o.Keys
	}
	path, body := o.Path, string(o.Body)
	if key != o.Key {
		other := strings.NewReplacer(o.Key, key, cmp.Or(o.Token, o.Key), target.Token(key))
		path, body = other.Replace(path), other.Replace(body)
	}
	urls := s.urls()
	for name, value := range o.Headers {
		headers.Set(name, value)
	}
	return s.client.Send(ctx, o.Method, strings.TrimSuffix(urls[int(o.ID)%len(urls)], "/")+path, []byte(body), headers)
}
