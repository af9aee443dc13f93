package measure

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

const (
	warmShare   = 0.015   // of the time, for each loop that warms an instance up
	mostClients = 256     // in a closed loop
	highestRate = 100_000 // requests a second
)

// warmUp sends first requests in closed loops. They show how fast each service is, so that the stages can be planned.
func (b *benchmark) warmUp(ctx context.Context) error {
	within := min(scale(b.Time, warmShare), 10*time.Second)
	err := each(b.instances(), func(in *instance) (err error) {
		in.latency, _, err = in.closedLoop(ctx, 1, within)
		return err
	})
	needsCapacity := b.Rate == 0 && b.wants(stageLatency) || b.wants(stageStorm) || b.wants(stageRate)
	for _, s := range b.subjects {
		if err == nil && s.direct.latency < within/10 { // again, now that it is warm and alone
			s.direct.latency, _, err = s.direct.closedLoop(ctx, 1, within/3)
		}
		if err == nil && needsCapacity {
			err = s.direct.measureCapacity(ctx, within)
		} else if err == nil && s.direct.latency < within { // so that its pools are open before the clock runs
			_, _, err = s.direct.closedLoop(ctx, 2*b.Duplicates, within)
		}
	}
	return err
}

// measureCapacity adds clients for as long as the rate rises with them.
func (in *instance) measureCapacity(ctx context.Context, within time.Duration) error {
	in.capacity = 1 / in.latency.Seconds()
	for clients := 4; clients <= mostClients && (in.limits.Rate == 0 || in.capacity < in.limits.Rate); clients *= 4 {
		_, rate, err := in.closedLoop(ctx, clients, within)
		if err != nil {
			return err
		}
		before := in.capacity
		if in.capacity = max(before, rate); rate < 2.5*before {
			break
		}
	}
	if in.limits.Rate > 0 {
		in.capacity = min(in.capacity, in.limits.Rate)
	}
	return nil
}

// closedLoop sends ever larger batches for some time, and returns the median and the rate of successes of the last one.
func (in *instance) closedLoop(ctx context.Context, clients int, within time.Duration) (median time.Duration, rate float64, err error) {
	const mostPerClient = 256
	began := time.Now()
	for n := max(2, clients); ; n *= 2 {
		b, err := in.plan(ctx, slices.Repeat([]slot{{kind: bench.FirstRequest}}, n), clients)
		if err != nil {
			return 0, 0, err
		}
		b.loop, b.bound = workload.Closed, time.Minute
		got, err := b.send(ctx)
		if err != nil {
			return 0, 0, err
		}
		var times []time.Duration
		var problem string
		first, last := time.Now(), began
		for _, s := range got.samples {
			if s.outcome != succeeded {
				problem = cmp.Or(problem, s.problem)
				continue
			}
			times = append(times, s.done.Sub(s.sent))
			first, last = slices.MinFunc([]time.Time{first, s.sent}, time.Time.Compare), slices.MaxFunc([]time.Time{last, s.done}, time.Time.Compare)
		}
		switch {
		case len(times) == 0 && clients == 1:
			return 0, 0, fmt.Errorf("%w: %s: request: no request under a new key succeeds any more: %s; "+
				"a benchmark sends thousands, so raise the balances and limits of its users", service.ErrTargetFile, in.target.File(), problem)
		case len(times) == 0:
			return 0, 0, nil
		case time.Since(began) > within/2 || n >= mostPerClient*clients: // the next batch would take as long as all before it
			return trace.Median(times), float64(len(times)) / last.Sub(first).Seconds(), nil
		}
	}
}

// baseRate is a rate at which the services are mostly idle: a quarter of what they can do. It rises up to another share of that if
// the samples of a p99 need it.
func (b *benchmark) baseRate(needed, mostShare float64) float64 {
	const leastShare, enough = 0.25, 200
	if b.Rate > 0 {
		return b.Rate
	}
	rate := float64(enough)
	for _, s := range b.subjects {
		rate = min(rate, max(leastShare*s.direct.capacity, min(needed, mostShare*s.direct.capacity)))
	}
	return rate
}
