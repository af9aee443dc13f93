package measure

import (
	"cmp"
	"context"
	"math"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/engine/service"
)

const (
	plannedSteps   = 6 // fit into the time at least
	leastLatencies = 5 // a step lasts as long as so many requests, so that a queue can build up
)

// searchRate looks for the highest rate of first requests that meets the limit on the p99.
func (b *benchmark) searchRate(ctx context.Context, within time.Duration) error {
	limit := cmp.Or(b.P99, b.subjects[0].defaultLimit())
	for _, s := range b.subjects {
		s.Search = &bench.RateSearch{Limit: limit}
		if err := s.direct.search(ctx, s.Search, within/time.Duration(len(b.subjects))); err != nil {
			return err
		}
	}
	return nil
}

// defaultLimit is ten times the median or twice the p99 at a low rate, rounded up to 1, 2 or 5 times a power of ten.
func (s *subject) defaultLimit() time.Duration {
	least := 10 * s.direct.latency
	if first, found := s.Find(bench.FirstRequest); found {
		p99, _ := bench.TimesOf(first.Summary).Quantile(0.99)
		least = max(least, 2*p99)
	}
	for decade := time.Millisecond; ; decade *= 10 {
		for _, limit := range []time.Duration{decade, 2 * decade, 5 * decade} {
			if limit >= least {
				return limit
			}
		}
	}
}

func (in *instance) search(ctx context.Context, search *bench.RateSearch, within time.Duration) error {
	end, longest := time.Now().Add(within), within/plannedSteps
	highest := cmp.Or(in.limits.Rate, highestRate)
	for rate := in.capacity / 3; rate > 0; rate = search.Next() {
		if met, _ := search.Bounds(); met.Rate >= highest {
			search.Stopped = "no higher rate may be sent"
			return nil
		}
		rate = min(rate, highest)
		length := max(time.Second, 5*search.Limit, p99Samples*every(rate))
		length = max(min(length, scale(longest, 1/(1+rate*in.setup.Seconds()))), leastLatencies*in.latency)
		requests := min(max(1, int(rate*length.Seconds())), mostSamples)
		if len(search.Steps) > 0 && time.Until(end) < length+time.Duration(requests)*in.setup {
			search.Stopped = "the time was over; a longer --time narrows it down"
			return nil
		}
		step, refusal, err := in.sendAtRate(ctx, rate, requests, search.Limit)
		if err != nil {
			return err
		}
		if refusal != "" {
			search.Stopped = "the service refused requests under new keys: " + refusal
			return nil
		}
		if search.Steps = append(search.Steps, step); !step.Met() {
			if err := service.Pause(ctx, length/10); err != nil { // the service may still have work
				return err
			}
		}
	}
	return nil
}

// sendAtRate is one step. refusal is an answer that has nothing to do with the rate, if more than one in a hundred were such.
func (in *instance) sendAtRate(ctx context.Context, rate float64, requests int, limit time.Duration) (step bench.RateStep, refusal string, err error) {
	slots := make([]slot, requests)
	for i := range slots {
		slots[i] = slot{kind: bench.FirstRequest, due: scale(every(rate), float64(i))}
	}
	// If all of these clients are busy, the mean latency is twice the limit.
	clients := min(max(int(math.Ceil(2*rate*limit.Seconds())), 16), 2*openClients)
	b, err := in.plan(ctx, slots, clients)
	if err != nil {
		return step, "", err
	}
	b.bound = slots[requests-1].due + max(limit, 100*time.Millisecond)
	got, err := b.send(ctx)
	if err != nil {
		return step, "", err
	}
	step, refusal = judgeStep(got, limit)
	step.Rate = rate
	return step, refusal, nil
}

func judgeStep(got sent, limit time.Duration) (step bench.RateStep, refusal string) {
	step = bench.RateStep{Requests: int64(len(got.samples)), Late: got.late}
	punctual := step // the same without the generator's delay
	var times []time.Duration
	var refusals int64
	for _, s := range got.samples {
		switch s.outcome {
		case succeeded:
			times = append(times, s.response())
			if s.response() > limit {
				step.Over++
			}
			if max(s.response()-got.late, s.done.Sub(s.sent)) > limit {
				punctual.Over++
			}
		case unsent:
			step.Over++
		case refused:
			refusals, refusal = refusals+1, cmp.Or(refusal, s.problem)
			fallthrough
		default:
			step.Over, step.Failed, punctual.Over = step.Over+1, step.Failed+1, punctual.Over+1
		}
	}
	if refusals*100 <= step.Requests {
		refusal = ""
	}
	step.Times, step.Behind = trace.TimesOf(times), fallsBehind(got.samples, limit)
	punctual.Behind = step.Behind && got.late < step.Times.Max/2
	step.Generator = !step.Met() && punctual.Met() && got.late > limit/10
	return step, refusal
}

// fallsBehind reports whether the latency grows by more than a tenth of the time that passes, from the first third of a step to its last.
// A growth below both a tenth of the limit and a tenth of a second is noise.
func fallsBehind(samples []sample, limit time.Duration) bool {
	done := slices.DeleteFunc(slices.Clone(samples), func(s sample) bool { return s.outcome != succeeded })
	third := len(done) / 3
	if third == 0 {
		return false
	}
	medians := func(part []sample) (due, response time.Duration) {
		var times []time.Duration
		for _, s := range part {
			times = append(times, s.response())
		}
		return part[len(part)/2].due, trace.Median(times)
	}
	earlyDue, early := medians(done[:third])
	lateDue, late := medians(done[len(done)-third:])
	return 10*(late-early) > max(lateDue-earlyDue, min(limit, time.Second))
}
