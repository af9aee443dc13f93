package search

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Luck is how often requests break an invariant if nothing controls the order of their steps.
type Luck struct {
	Attempts int `json:"attempts"` // each with a fresh key
	Hits     int `json:"hits"`     // attempts that broke the invariant
}

// Luck sends the requests of the case at the same moment, again and again, and lets all their steps pass. This is what an ordinary concurrent test does.
// The judge is that of the schedules.
func (x *Searcher) Luck(ctx context.Context, invariant string, attempts int) (Luck, error) {
	var luck Luck
	scenario, err := x.Scenario()
	for err == nil && luck.Attempts < attempts {
		var outcome schedule.Outcome
		if outcome, err = PlayFreely(ctx, scenario); err == nil {
			luck.Attempts++
			if outcome.Breaks(invariant) {
				luck.Hits++
			}
		}
	}
	return luck, err
}

// PlayFreely lets the actors of a scenario begin at the same moment, and holds none of their steps.
func PlayFreely(ctx context.Context, scenario explore.Scenario) (schedule.Outcome, error) {
	c, err := scenario.Fresh(ctx)
	if err != nil {
		return schedule.Outcome{}, err
	}
	c.Began = time.Now()
	plays, start := make([]explore.Play, len(scenario.Actors)), make(chan struct{})
	var acting sync.WaitGroup
	for i, actor := range scenario.Actors {
		if actor.Act == nil { // time passes by itself
			continue
		}
		acting.Go(func() {
			<-start
			plays[i] = actor.Act(ctx, c)
			plays[i].Answer.Actor, plays[i].DoneNS = i, int64(time.Since(c.Began))
		})
	}
	close(start)
	acting.Wait()
	return scenario.Judge(ctx, c, plays)
}
