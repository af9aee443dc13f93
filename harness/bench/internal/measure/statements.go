package measure

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/engine/service"
)

const (
	enoughTraces = 500 // cycles; a p99 needs 368
	fewestTraces = 6   // a median needs as many
)

// tracing is the requests to one service with their steps.
type tracing struct {
	*subject
	idle     []trace.Step // what it sends without a request
	requests map[bench.RequestKind][]trace.Request

	sent, connections int64 // requests, and new connections to stores meanwhile
}

// measureStatements sends one request at a time to the services behind the proxies, in turns.
func (b *benchmark) measureStatements(ctx context.Context, within time.Duration) error {
	end := time.Now().Add(within)
	var all []*tracing
	for _, s := range b.subjects {
		if s.traced != nil {
			all = append(all, &tracing{subject: s, requests: map[bench.RequestKind][]trace.Request{}})
		}
	}
	if len(all) == 0 {
		return nil
	}
	if err := listen(ctx, all, min(b.Time/20, 1200*time.Millisecond)); err != nil {
		return err
	}
	// Each part is paced by the latency of the one before it.
	sent := time.Now().Add(scale(time.Until(end), 0.85)) // the rest is for the claim
	for n, size := 0, fewestTraces; n == 0 || n < enoughTraces && time.Now().Before(sent); size *= 3 {
		var plan timetable
		for last := n + size; n < fewestTraces || n < min(last, enoughTraces) && plan.fits(time.Until(sent)); n++ {
			for _, t := range b.traceCycle(all, n) {
				plan.add(t, t.alone())
			}
		}
		if err := sendTraced(ctx, all, plan); err != nil {
			return err
		}
	}
	for _, t := range all {
		if err := t.sumUp(ctx, b.Duplicates); err != nil {
			return err
		}
	}
	return nil
}

// alone is the time for a turn with a pause, which keeps what a service sends after its answer out of the next request.
func (t turn) alone() time.Duration {
	const leastPause, mostPause = 500 * time.Microsecond, 50 * time.Millisecond
	takes := t.in.latency
	if t.kind == bench.ReplayRequest {
		takes = cmp.Or(t.in.replay, min(takes, mostPause))
	}
	takes += leastPause + min(scale(takes, 0.25+0.5*float64(t.copies)), mostPause)
	if t.in.limits.Rate > 0 {
		takes = max(takes, time.Duration(max(1, t.copies))*every(t.in.limits.Rate))
	}
	return takes
}

func sendTraced(ctx context.Context, all []*tracing, plan timetable) error {
	batches, err := plan.plan(ctx, 1)
	if err != nil {
		return err
	}
	for _, t := range all {
		t.traced.recorder.Take() // the steps of setup requests
		t.connections -= t.traced.recorder.Connections()
	}
	got, err := sendTogether(ctx, batches)
	for _, t := range all {
		t.connections += t.traced.recorder.Connections()
		t.attribute(got.of(t.traced).samples)
	}
	return err
}

// listen records what the services send while they are idle.
func listen(ctx context.Context, all []*tracing, d time.Duration) error {
	if err := service.Pause(ctx, d/4); err != nil { // for the last steps of earlier requests
		return err
	}
	for _, t := range all {
		t.traced.recorder.Take()
	}
	err := service.Pause(ctx, d)
	for _, t := range all {
		t.idle = t.traced.recorder.Take()
	}
	return err
}

// traceCycle lists the turns of one cycle. Each service begins every other one.
func (b *benchmark) traceCycle(all []*tracing, n int) (turns []turn) {
	add := func(s slot) {
		for i := range all {
			if in := all[(i+n)%len(all)].traced; s.kind != bench.KeylessRequest || in.keyless {
				turns = append(turns, turn{in, s})
			}
		}
	}
	add(slot{kind: bench.FirstRequest})
	add(slot{kind: bench.ReplayRequest})
	if n < fewestTraces || n%8 == 0 {
		add(slot{kind: bench.KeylessRequest})
		add(slot{kind: bench.DuplicateRequest, copies: b.Duplicates})
	}
	return turns
}

// attribute gives the recorded steps to their requests.
func (t *tracing) attribute(samples []sample) {
	steps := t.take()
	times := map[bench.RequestKind][]time.Duration{}
	for len(samples) > 0 {
		n := 1
		for n < len(samples) && samples[n].group == samples[0].group {
			n++
		}
		group := samples[:n]
		if samples = samples[n:]; group[0].outcome != unsent {
			t.sent += int64(n)
		}
		if slices.ContainsFunc(group, func(s sample) bool { return !s.answered() }) {
			continue
		}
		first := slices.MinFunc(group, func(a, b sample) int { return a.sent.Compare(b.sent) })
		last := slices.MaxFunc(group, func(a, b sample) int { return a.done.Compare(b.done) })
		t.requests[first.kind] = append(t.requests[first.kind], trace.During(steps, first.sent, last.done))
		times[first.kind] = append(times[first.kind], last.done.Sub(first.sent))
	}
	t.traced.latency = cmp.Or(trace.Median(times[bench.FirstRequest]), t.traced.latency)
	t.traced.replay = cmp.Or(trace.Median(times[bench.ReplayRequest]), t.traced.replay)
}

func (t *tracing) take() []trace.Step {
	return trace.WithoutBackground(t.traced.recorder.Take(), t.idle)
}

// sumUp finds the claim, and writes the traces into the result.
func (t *tracing) sumUp(ctx context.Context, duplicates int) error {
	firsts, replays := t.requests[bench.FirstRequest], t.requests[bench.ReplayRequest]
	pattern := trace.NewPattern(firsts)
	if len(pattern.Usual) == 0 {
		t.note("The proxies saw no statement that most first requests send. They see the stores that the target file names, and no files")
		return nil
	}
	claim, how, err := t.findClaim(ctx, pattern, trace.NewPattern(replays))
	if err != nil {
		return err
	}
	t.Claim = how
	for _, kind := range []bench.RequestKind{bench.FirstRequest, bench.ReplayRequest, bench.KeylessRequest} {
		marked := claim
		if kind == bench.KeylessRequest {
			marked = trace.ID{}
		}
		if requests := t.requests[kind]; len(requests) > 0 {
			summed := trace.NewPattern(requests).Trace(kind, marked)
			summed.Connections = float64(t.connections) / float64(t.sent)
			t.Traces = append(t.Traces, summed)
		}
	}
	t.Contention = trace.Contention(t.requests[bench.DuplicateRequest], slices.Concat(firsts, replays), duplicates, claim)
	return nil
}
