package measure

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
)

const (
	openClients = 256     // bounds the requests in flight in an open loop
	mostSamples = 400_000 // bounds the memory of one stage
	leastCycles = 4       // enough for a median of first requests and of replays
	p99Least    = 368     // samples that a p99 needs
	p99Samples  = 420     // planned for one
)

// turn is a slot of one instance.
type turn struct {
	in *instance
	slot
}

// timetable gives out the due times of instances that take turns.
type timetable struct {
	slots map[*instance][]slot
	order []*instance
	end   time.Duration // of the last turn
	setup time.Duration // that the keys so far need
	count int
}

// add appends a turn that takes some time.
func (s *timetable) add(t turn, takes time.Duration) {
	if s.slots == nil {
		s.slots = map[*instance][]slot{}
	}
	if s.slots[t.in] == nil {
		s.order = append(s.order, t.in)
	}
	t.due = s.end
	s.slots[t.in], s.end, s.count = append(s.slots[t.in], t.slot), s.end+takes, s.count+1
	if t.needsKey() {
		s.setup += t.in.setup
	}
}

func (s *timetable) fits(within time.Duration) bool {
	return s.end+s.setup < within && s.count < mostSamples
}

// plan makes a batch for each instance.
func (s *timetable) plan(ctx context.Context, clients int) (batches []*batch, err error) {
	for _, in := range s.order {
		b, err := in.plan(ctx, s.slots[in], clients)
		if err != nil {
			return nil, err
		}
		b.bound = max(b.bound, scale(s.end, 1.2))
		batches = append(batches, b)
	}
	return batches, nil
}

func (b *benchmark) shuffled(turns []turn) []turn {
	b.random.Shuffle(len(turns), func(i, j int) { turns[i], turns[j] = turns[j], turns[i] })
	return turns
}

// measureLatency sends all kinds of requests to all services in one open loop. They take turns request by request, in a random order, so that
// other work on the machine slows them alike. A round is a stretch of this loop.
//
// With a baseline, the second half of the time is used only if the first leaves a gate in doubt.
func (b *benchmark) measureLatency(ctx context.Context, within time.Duration) error {
	const requestsPerFirst = 4 // about so many of all kinds
	b.result.Service.Rate = b.baseRate(p99Samples*requestsPerFirst/within.Seconds(), 0.45)
	passes := len(b.subjects)
	samples := map[*subject][]sample{}
	for pass := range passes {
		if pass > 0 && !slices.ContainsFunc(b.result.Service.Changes(), bench.RequestChange.InDoubt) {
			break
		}
		got, err := b.sendRounds(ctx, within/time.Duration(passes))
		if err != nil {
			return err
		}
		for _, s := range b.subjects {
			for _, in := range s.instances() {
				samples[s] = append(samples[s], got.of(in).samples...)
			}
			s.Latency = nil
			for _, kind := range bench.RequestKinds {
				if l := latencyOf(kind, samples[s], b.result.Runs); l.Summary.Count+l.Failed > 0 {
					s.Latency = append(s.Latency, l)
				}
			}
			s.noteLateness(got.of(s.direct).late)
		}
	}
	first, _ := b.subjects[0].Find(bench.FirstRequest)
	if n := first.Summary.Count; n > 0 && n < p99Least && len(b.subjects) == 1 {
		enough := scale(b.Time, p99Samples/float64(n)).Truncate(time.Minute) + time.Minute
		b.subjects[0].note("There were too few first requests for a p99. At this rate, it takes --time %dm", enough/time.Minute)
	}
	return nil
}

// sendRounds adds rounds to those of the result.
func (b *benchmark) sendRounds(ctx context.Context, within time.Duration) (sentTogether, error) {
	var plan timetable
	cycles := 0
	for ; cycles < leastCycles || plan.fits(within); cycles++ {
		for _, t := range b.shuffled(b.latencyCycle(cycles)) {
			t.round = cycles
			plan.add(t, time.Duration(max(1, t.copies))*every(b.result.Service.Rate))
		}
	}
	rounds := min(b.Rounds, cycles)
	for _, slots := range plan.slots {
		for i := range slots {
			slots[i].round = b.result.Runs + slots[i].round*rounds/cycles
		}
	}
	batches, err := plan.plan(ctx, openClients)
	if err != nil {
		return nil, err
	}
	got, err := sendTogether(ctx, batches)
	if err == nil {
		b.result.Runs, b.result.Measure = b.result.Runs+rounds, plan.end/time.Duration(rounds)
	}
	return got, err
}

// latencyCycle lists the turns of one cycle. Duplicates take the time of several requests, so not every cycle has them. With a
// baseline, most turns go to the requests that have a gate.
func (b *benchmark) latencyCycle(n int) (turns []turn) {
	sparse := 1
	if len(b.subjects) > 1 {
		sparse = 4
	}
	for i, s := range b.subjects {
		for _, kind := range []bench.RequestKind{bench.FirstRequest, bench.FirstRequest, bench.ReplayRequest, bench.ReplayRequest} {
			turns = append(turns, turn{s.direct, slot{kind: kind}})
		}
		if n%(2*sparse) == 0 {
			turns = append(turns, turn{s.direct, slot{kind: bench.DuplicateRequest, copies: b.Duplicates}})
		}
		if s.direct.keyless && n%sparse == 0 {
			turns = append(turns, turn{s.direct, slot{kind: bench.KeylessRequest}})
		}
		if i == 0 && len(s.instances()) > 1 && n%sparse == 0 {
			turns = append(turns, turn{s.traced, slot{kind: bench.ProxiedRequest}})
		}
	}
	return turns
}

// noteLateness warns if the generator's own delay is a large part of the tail.
func (s *subject) noteLateness(late time.Duration) {
	first, _ := s.Find(bench.FirstRequest)
	if slowest := tail(bench.TimesOf(first.Summary)); late > slowest/2 {
		s.note("The load generator sent some requests late, by more than half of the p99. The highest percentiles include this delay")
	}
}

// tail is the p99, or the maximum if there are too few samples for it.
func tail(t bench.Times) time.Duration {
	if p99, known := t.Quantile(0.99); known {
		return p99
	}
	return t.Max
}
