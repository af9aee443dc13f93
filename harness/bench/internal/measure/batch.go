package measure

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// slot is one arrival in a batch: a request, or several at one instant.
type slot struct {
	kind   bench.RequestKind
	due    time.Duration
	copies int  // 0 is one
	again  bool // duplicates under the key of the duplicates before them
	round  int
}

func (s slot) needsKey() bool { return s.kind != bench.ReplayRequest && !s.again }

// batch is the requests that one instance is sent in one go.
type batch struct {
	in      *instance
	loop    workload.Loop
	clients int
	bound   time.Duration // after which no request is begun
	slots   []slot        // of each operation
	ops     []history.Operation
}

func (in *instance) newBatch(clients int) *batch {
	return &batch{in: in, loop: workload.Open, clients: clients, bound: time.Second + 10*in.latency}
}

// errCapped means that a service on another host may get no more requests.
var errCapped = errors.New("it needs more requests than --max-total allows")

// plan makes the operations of slots that are in the order of their due times, and sends their setup requests.
//
// A replay repeats a recent first request, so that its key has not expired. Until this batch has answers, that is one of the batch before.
func (in *instance) plan(ctx context.Context, slots []slot, clients int) (*batch, error) {
	var keys, requests int
	for _, s := range slots {
		if requests += max(1, s.copies); s.needsKey() {
			keys++
		}
	}
	if err := in.spend(requests + keys*len(in.target.Steps(target.SetupForKey))); err != nil {
		return nil, err
	}
	fresh, err := in.freshOperations(ctx, keys)
	if err != nil {
		return nil, err
	}
	b := in.newBatch(clients)
	if len(slots) > 0 {
		b.bound += scale(slots[len(slots)-1].due, 1.2)
	}
	answered := 3 * in.latency
	if clients == 1 {
		answered = 0
	}
	var firsts []history.Operation
	var duplicated history.Operation
	for _, s := range slots {
		var o history.Operation
		if s.needsKey() {
			o, fresh = fresh[0], fresh[1:]
		}
		switch s.kind {
		case bench.ReplayRequest:
			switch earlier := in.tally.latest; {
			case len(firsts) > 0 && firsts[0].DueNS <= int64(s.due-answered):
				o, firsts = firsts[0], firsts[1:]
				o.After = o.ID
			case len(earlier) > 0:
				o = earlier[len(b.ops)%len(earlier)]
			default:
				continue
			}
		case bench.KeylessRequest:
			o.Key, o.Keys = "", nil
			o.Path, o.Body, _ = in.target.Key.Place(o.Path, o.Body, nil) // the service has accepted such a request
		case bench.DuplicateRequest:
			if !s.again {
				duplicated = o
			}
			o = duplicated
		}
		if b.add(s, o); s.kind == bench.FirstRequest {
			firsts = append(firsts, b.ops[len(b.ops)-1])
			for len(firsts) > mostUnreplayed && firsts[1].DueNS < int64(s.due-answered) {
				firsts = firsts[1:]
			}
		}
	}
	return b, nil
}

// mostUnreplayed bounds how far replays fall behind the first requests.
const mostUnreplayed = 4

// add appends the operations of a slot. Consecutive ids go to the server processes in turn.
func (b *batch) add(s slot, o history.Operation) {
	const leastPatience = 10 * time.Second
	o.DueNS, o.DeadlineNS, o.Once, o.Group = int64(s.due), int64(max(leastPatience, 20*b.in.latency)), true, 0
	if s.copies > 1 {
		o.Group = b.in.lastOp + 1
	}
	for range max(1, s.copies) {
		b.in.lastOp++
		o.ID, o.Client = b.in.lastOp, len(b.ops)
		b.ops, b.slots = append(b.ops, o), append(b.slots, s)
	}
}

// spend counts requests against the limit for a service on another host.
func (in *instance) spend(requests int) error {
	if in.limits.Total == 0 {
		return nil
	}
	if int64(requests) >= in.limits.Total {
		return errCapped
	}
	in.limits.Total -= int64(requests)
	return nil
}

// freshOperations makes requests to the main endpoint under new keys.
func (in *instance) freshOperations(ctx context.Context, n int) ([]history.Operation, error) {
	if n == 0 {
		return nil, nil
	}
	in.seed++
	input := workload.Input{
		Spec: workload.Spec{Phases: []workload.Phase{{Name: "bench", Shape: "traffic", Keys: n}}},
		Seed: in.seed, Contract: in.client.Contract, Accounts: in.bed.Accounts.Users, Target: in.target,
	}
	if len(in.target.Setup) > 0 {
		if err := in.setUp(ctx, &input); err != nil {
			return nil, err
		}
	}
	plan, err := workload.Build(input)
	if err != nil {
		return nil, fmt.Errorf("%w: %s: %w", service.ErrTargetFile, in.target.File(), err)
	}
	ops := slices.Collect(plan.Operations())
	if len(ops) != n {
		return nil, fmt.Errorf("%w: %s: key: the request has no place for it", service.ErrTargetFile, in.target.File())
	}
	return ops, nil
}

// setUp sends the setup requests of a plan. What they change is not counted as an effect.
func (in *instance) setUp(ctx context.Context, input *workload.Input) error {
	senders, err := workload.KeysWithUser(*input)
	if err != nil {
		return fmt.Errorf("%w: %s: %w", service.ErrTargetFile, in.target.File(), err)
	}
	var limit *rate.Limiter
	if in.limits.Rate > 0 {
		limit = rate.NewLimiter(rate.Limit(in.limits.Rate), 1)
	}
	perKey := len(in.target.Steps(target.SetupForKey)) > 0
	send := func() error {
		began := time.Now()
		if err := in.bed.SetUp(ctx, senders, limit, nil); err != nil {
			return service.SetupError(err)
		}
		if perKey && len(senders) >= in.setupKeys { // a small batch sends them one at a time
			in.setup, in.setupKeys = time.Since(began)/time.Duration(len(senders)), len(senders)
		}
		return nil
	}
	if perKey || in.meetsNewUser(senders) {
		err = in.setUpAside(ctx, send)
	} else if err = in.bed.SetUp(ctx, senders, limit, nil); err != nil { // it sends nothing
		err = service.SetupError(err)
	}
	input.Saved = target.Saved{}
	for _, sender := range senders {
		input.Saved[sender] = in.bed.Saved(sender)
	}
	return err
}

// meetsNewUser reports whether a sender's user has had no setup requests yet.
func (in *instance) meetsNewUser(senders []target.Sender) bool {
	known := len(in.users)
	for _, s := range senders {
		if !slices.Contains(in.users, s.User) {
			in.users = append(in.users, s.User)
		}
	}
	return len(in.users) > known
}

// setUpAside sends setup requests in the middle of load, and leaves their work out of the open window.
func (in *instance) setUpAside(ctx context.Context, setUp func() error) error {
	lag := in.ops.Traits().Timing.Lag
	if in.tally.repeats && lag > 0 { // the late effects of duplicates must stay in the window
		in.ops.Await(ctx, wait.Quiet(lag))
	}
	return in.ops.Observer().Without(ctx, func() error {
		if err := setUp(); err != nil {
			return err
		}
		return service.Pause(ctx, lag)
	})
}
