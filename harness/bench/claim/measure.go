package claim

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

const (
	// fastest is a rate in keys a second that no server reaches, so that a warm-up never runs out of keys.
	fastest = 20_000
	// leastKeys is for each client of a measurement, however slow the server is.
	leastKeys = 2
	mostKeys  = 500_000
	// overtime is how many times its planned length a measurement may take to get its samples. It is stopped after twice that.
	overtime = 20
)

// measure makes the measurement of one cell. seed makes its keys.
func (b *Bench) measure(ctx context.Context, c bench.Cell, seed uint64) (m bench.Measurement, err error) {
	if err := b.databases[c.SyncCommit].reset(ctx); err != nil {
		return m, err
	}
	if c.Series == bench.Floor {
		return b.measurePgbench(ctx, c)
	}
	l, err := b.serve(ctx, c, b.Pool, false)
	if err != nil {
		return m, err
	}
	defer func() { err = errors.Join(err, l.server.Close(ctx)) }()
	l.seed = seed
	least := leastKeys * c.Clients
	warm, err := l.play(ctx, l.phases(max(least, int(fastest*b.Warm.Seconds())), b.Warm), nil)
	if err != nil {
		return m, fmt.Errorf("warm up: %w", err)
	}

	// The number of keys follows from the rate in the second half of the warm-up. In the first half the server is still cold.
	late, middle := 0, warm.race.from+(warm.race.until-warm.race.from)/2
	for _, at := range warm.fresh {
		if at >= middle {
			late++
		}
	}
	rate := 0.0
	if late > 0 {
		rate = float64(late) / (warm.race.seconds() / 2)
	}
	keys := max(b.keysAt(rate), least)

	watch := &watch{ctx: ctx, load: l}
	got, err := l.play(ctx, l.phases(keys, max(2*overtime*b.Measure, time.Minute)), watch)
	if err = errors.Join(err, watch.err); err != nil {
		return m, err
	}
	m = bench.Measurement{Cell: c, Keys: int64(len(got.fresh)), Requests: got.requests, Failed: got.failed, Waited: got.waited}
	times := func(role bench.Role) bench.Times { return bench.TimesOf(got.times.Summary(series(c, role))) }
	m.Winner, m.Loser, m.Replay = times(bench.Winner), times(bench.Loser), times(bench.Replay)
	m.ClaimWon, m.ClaimTaken = times(bench.ClaimWon), times(bench.ClaimTaken)
	if got.race.until > got.race.from {
		m.KeysPerSecond = float64(m.Keys) / got.race.seconds()
	}
	if got.again.until > got.again.from {
		m.ReplaysPerSecond = float64(m.Replay.Count) / got.again.seconds()
	}
	m.PerRequest = watch.perRequest(m.Requests)
	if ctx.Err() != nil {
		return m, ctx.Err()
	}
	b.times.Merge(&got.times)
	return m, l.judge(ctx, warm.acked+got.acked)
}

// keysAt is the number of keys of a measurement, for a rate in keys a second.
func (o Options) keysAt(rate float64) int {
	planned := int(math.Ceil(rate * o.Measure.Seconds()))
	return min(max(planned, min(o.LeastKeys, overtime*planned)), mostKeys)
}

// The phases of a load.
const (
	race  = "race"
	again = "replay"
)

// phases are the race for the keys, and then one more request for each key when all have their answer. An unprotected server has nothing to replay.
func (l *load) phases(keys int, bound time.Duration) []workload.Phase {
	base := workload.Phase{
		Clients: l.cell.Clients, Mix: map[string]int{"order": 1}, Deadline: workload.Duration(patience), Bound: workload.Duration(bound),
	}
	first, second := base, base
	first.Name, first.Shape, first.Keys, first.Duplicates = race, "race", keys, l.cell.Duplicates
	second.Name, second.Shape, second.Of = again, "again", race
	if l.cell.Series == bench.Unprotected {
		return []workload.Phase{first}
	}
	return []workload.Phase{first, second}
}
