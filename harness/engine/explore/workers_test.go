package explore

import (
	"context"
	"encoding/json"
	"math/rand/v2"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// simWorkers play shares of at most a few schedules one after the other, in any order.
type simWorkers struct {
	system  *sim
	classes []string
	count   int
	random  *rand.Rand
	waiting [][]byte // as they travel
	played  int
}

func (w *simWorkers) Count() int { return w.count }

func (w *simWorkers) Send(_ context.Context, shares []Share) error {
	for _, share := range shares {
		share.Within, share.Schedules = longShare, 1+w.random.IntN(4)
		data, err := json.Marshal(share)
		if err != nil {
			return err
		}
		w.waiting = append(w.waiting, data)
	}
	return nil
}

func (w *simWorkers) Next(ctx context.Context) (part Part, err error) {
	at := w.random.IntN(len(w.waiting))
	data := w.waiting[at]
	w.waiting = append(w.waiting[:at], w.waiting[at+1:]...)
	var share Share
	if err := json.Unmarshal(data, &share); err != nil {
		return part, err
	}
	w.played++
	if part, err = PlayShare(ctx, w.system, share, w.classes); err != nil {
		return part, err
	}
	if data, err = json.Marshal(part); err != nil {
		return part, err
	}
	part = Part{}
	return part, json.Unmarshal(data, &part)
}

func (w *simWorkers) Drop(context.Context) error {
	w.waiting = nil
	return nil
}

// The number of schedules and the outcomes must not depend on how a search is shared out.
func TestManyWorkersFindWhatOneFinds(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		programs := rapid.SliceOfN(rapid.SliceOfN(randomOp, 1, 3), 2, 3).Draw(rt, "programs")
		bound := rapid.SampledFrom([]int{schedule.Unbounded, Rising, 0, 1, 2}).Draw(rt, "bound")
		o := Options{Preemptions: bound, Reduce: rapid.Bool().Draw(rt, "reduce"), KeepGoing: true}
		if rapid.Bool().Draw(rt, "identical") {
			for i := range programs {
				programs[i], o.Classes = programs[0], append(o.Classes, "same")
			}
			o.Symmetry = true
		}
		alone, err := Search(rt.Context(), &sim{programs: programs}, o)
		if err != nil {
			rt.Fatal(err)
		}
		workers := &simWorkers{system: &sim{programs: programs}, classes: o.Classes, count: rapid.IntRange(1, 4).Draw(rt, "workers"), random: rand.New(rand.NewPCG(rapid.Uint64().Draw(rt, "seed"), 1))}
		shared, err := SearchWith(rt.Context(), workers, o)
		if err != nil {
			rt.Fatal(err)
		}
		if diff := cmp.Diff(signatures(alone), signatures(shared)); diff != "" {
			rt.Fatalf("outcomes differ (- one, + many):\n%s", diff)
		}
		if alone.Schedules != shared.Schedules || alone.Complete != shared.Complete {
			rt.Fatalf("one: %s\nmany: %s, in %d shares", alone.Claim(), shared.Claim(), workers.played)
		}
	})
}
