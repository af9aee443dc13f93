package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store"
)

// A store inside the service has no steps that could be held. But each kind of write there can fail for one request.

var writeFails = Fault{
	Name: "write-fails", inside: true,
	Story: "the statement gets an error (integer overflow), as it does if the file is locked or the disk is full",
}

// inside adds a crash point for each write of a lone request to a store inside the service.
func (c *crash) inside(stopped context.Context) error {
	at := slices.IndexFunc(c.plan.Faults, func(f Fault) bool { return f.inside })
	if at < 0 || len(c.scenario.Actors) > 1 || c.scenario.Actors[0].Job != nil || !c.stage.hasEmbedded() {
		return nil
	}
	ctx, end := linger.Past(stopped)
	defer end()
	for _, s := range store.Having[store.Embedded](c.stage.stores) {
		if c.isOver() || stopped.Err() != nil { // the result says so already
			return nil
		}
		writes, err := c.findWrites(ctx, s)
		if err != nil {
			return fmt.Errorf("find the writes of a %s: %w", c.stage.words().Attempt, err)
		}
		writes = slices.DeleteFunc(writes, func(w store.Write) bool { return slices.Contains(c.plan.done, nameOfWrite(w)) })
		c.points += len(writes)
		for _, w := range writes {
			c.result.Steps = append(c.result.Steps, stepOfWrite(w))
			switch name := nameOfWrite(w); {
			case stopped.Err() != nil:
				c.open(fmt.Sprintf("the exploration was stopped after %d of %d crash points", len(c.result.Points), c.points))
			case c.isOver(), c.plan.Claim != nil && !c.plan.Claim(name):
			default:
				if err := c.failWrite(ctx, c.plan.Faults[at], s, w); err != nil {
					return fmt.Errorf("%s: %w", name, err)
				}
			}
		}
	}
	return nil
}

func stepOfWrite(w store.Write) schedule.Step {
	return schedule.Step{Kind: schedule.Statement, Store: schedule.Other, SQL: w.String(), Form: w.String()}
}

func nameOfWrite(w store.Write) string { return writeFails.Name + " " + w.String() }

// beginAfter begins the scenario, and calls prepare between its setup and its request.
func (c *crash) beginAfter(ctx context.Context, prepare func() error) (*scheduleRun, error) {
	scenario := c.scenario
	scenario.Fresh = func(ctx context.Context) (Case, error) {
		fresh, err := c.scenario.Fresh(ctx)
		if err != nil {
			return fresh, err
		}
		return fresh, prepare()
	}
	return c.stage.begin(ctx, scenario)
}

// findWrites plays the request once without a fault.
func (c *crash) findWrites(ctx context.Context, s store.Embedded) ([]store.Write, error) {
	var stop func() ([]store.Write, error)
	r, err := c.beginAfter(ctx, func() (err error) {
		stop, err = s.WatchWrites(ctx)
		return err
	})
	if err == nil {
		err = r.releaseAll(ctx)
	}
	if stop == nil {
		return nil, err
	}
	writes, failed := stop()
	return writes, errors.Join(err, failed)
}

// failWrite lets a write fail until the request has its answer, and judges the key.
func (c *crash) failWrite(ctx context.Context, fault Fault, s store.Embedded, w store.Write) error {
	point := schedule.CrashPoint{Step: len(c.result.Steps), Kind: schedule.Statement, SQL: w.String(), Fault: fault.Name, Story: fault.Story}
	point = schedule.WithName(point, nameOfWrite(w))
	for range pointTries + pointReplays {
		undo := func() error { return nil }
		r, err := c.beginAfter(ctx, func() (err error) {
			undo, err = s.FailWrite(ctx, w)
			return err
		})
		if err != nil {
			return errors.Join(err, undo())
		}
		began, healing := r.faultEvent(fault, history.FaultBegan), history.Event{}
		began.Fault.AtNS = 0 // before the request
		heal := sync.OnceValue(func() error {
			healing = r.faultEvent(fault, history.FaultHealing)
			return undo()
		})
		c.stage.stores.Faults.Begin()
		released := r.releaseDuring(ctx, true, heal)
		c.stage.stores.Faults.End()
		if err := heal(); err != nil || released != nil {
			return errors.Join(err, released)
		}
		if fault.Heal != nil {
			if err := fault.Heal(ctx); err != nil {
				return err
			}
		}
		events, plays := []history.Event{began, healing, r.faultEvent(fault, history.FaultHealed)}, r.plays()
		plays[0] = c.plan.Retry(ctx, r.c, plays[0])
		if err := c.judge(ctx, r.c, plays, events, point); !errors.Is(err, ErrRepeat) {
			return err
		}
	}
	c.open(fmt.Sprintf("%s at %s had another result each time", fault.Name, w))
	return nil
}

// faultEvent is the fact that the fault of a crash point enters a phase now.
func (r *scheduleRun) faultEvent(fault Fault, phase string) history.Event {
	return history.Event{Fault: &history.Fault{
		ID: 1, Name: fault.Name, On: "both paths of replica 1", Phase: phase, AtNS: int64(time.Since(r.c.Began)), Hits: 1,
		Affects: []history.Part{history.PartStore, history.PartDatabase},
	}}
}
