package measure

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
)

const (
	stormRounds   = 8                      // at most
	leastWindow   = 300 * time.Millisecond // a round has two
	stormShare    = 0.5                    // of the rate that the service can do
	mostStormRate = 5000
	stormBursts   = 2 // in flight at most
)

// measureStorm sends first requests at a low rate. In one window of each round, a new key also gets bursts of duplicates.
func (b *benchmark) measureStorm(ctx context.Context, within time.Duration) (err error) {
	within /= time.Duration(len(b.subjects))
	for _, s := range b.subjects {
		if s.Storm, err = b.storm(ctx, s.direct, within); err != nil {
			return err
		}
	}
	return nil
}

func (b *benchmark) storm(ctx context.Context, in *instance, within time.Duration) (*bench.Storm, error) {
	storm := bench.Storm{Rate: b.baseRate(2*p99Samples/within.Seconds(), 0.33)}
	wanted := min(stormShare*in.capacity, mostStormRate)
	storm.Burst = min(max(int(wanted/4), 4), 16)
	sending := scale(within, 0.9/(1+storm.Rate*in.setup.Seconds()))
	rounds := min(max(int(sending/2/max(leastWindow, 6*in.latency)), 1), stormRounds)
	window := max(sending/time.Duration(2*rounds)-in.latency, leastWindow)

	// All is planned at once, so that the setup requests come first. The round of a slot is the number of its part.
	var slots []slot
	for round := range rounds {
		for part := range 2 {
			for n := range max(1, int(storm.Rate*window.Seconds())) {
				// At a fixed distance, the requests would always meet a burst, or never.
				due := min(window, scale(every(storm.Rate), float64(n)+b.random.Float64()))
				slots = append(slots, slot{kind: bench.FirstRequest, due: due, round: 3*round + part})
			}
		}
		for at := time.Duration(0); at < window; at += time.Duration(storm.Burst) * every(wanted) {
			slots = append(slots, slot{kind: bench.DuplicateRequest, due: at, copies: storm.Burst, again: at > 0, round: 3*round + 2})
		}
	}
	all, err := in.plan(ctx, slots, openClients)
	if err != nil {
		return nil, err
	}

	// Each window ends with its last answer, so that a storm does not reach into the quiet one.
	var others [2][]sample // without and with the storm
	for round := range rounds {
		for _, during := range b.random.Perm(2) {
			batches := []*batch{all.part(3*round+during, openClients, window+all.bound)}
			if during == 1 {
				batches = append(batches, all.part(3*round+2, stormBursts, window))
			}
			got, err := sendTogether(ctx, batches)
			if err != nil {
				return nil, err
			}
			for _, s := range got.samples() {
				if s.round = round; s.kind == bench.FirstRequest {
					others[during] = append(others[during], s)
				} else if s.outcome != unsent {
					storm.StormRate += 1 / (float64(rounds) * window.Seconds())
				}
			}
		}
	}
	storm.Quiet, storm.During = latencyOf(bench.FirstRequest, others[0], rounds), latencyOf(bench.FirstRequest, others[1], rounds)
	return &storm, nil
}

// part is a batch of the operations with one round. They stand next to each other.
func (b *batch) part(round, clients int, bound time.Duration) *batch {
	part := &batch{in: b.in, loop: b.loop, clients: clients, bound: bound}
	for i, s := range b.slots {
		if s.round == round {
			part.slots, part.ops = append(part.slots, s), append(part.ops, b.ops[i])
		}
	}
	return part
}
