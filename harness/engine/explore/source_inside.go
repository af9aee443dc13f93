package explore

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/sandbox/stacks"
	"github.com/idemstorm/idemstorm/harness/store"
)

// This file finds the source lines of writes to a store inside the service. It plays the request once as usual, and once
// for each write with that write made slow.

// mostSlowWrites is as many lines as a finding shows.
const mostSlowWrites = 3

// WritesWithLines plays the first actor of a scenario alone, and returns those of its writes to a store inside the service
// whose lines it finds. It looks only at the tables that some violations name, if the actor writes one of them.
func WritesWithLines(ctx context.Context, s *Stage, scenario Scenario, violated []schedule.Violation, end func([]Play)) []schedule.Step {
	var tables []string
	for _, v := range violated {
		if v.Witness != nil && len(v.Witness.Rows) > 0 {
			tables = append(tables, v.Witness.Rows[0].Table)
		}
	}
	if len(violated) == 0 || scenario.Actors[0].Act == nil || !s.hasEmbedded() || !s.lines.canWatch(ctx) {
		return nil
	}
	defer s.lines.announceIfSlow(violated)()
	return s.findLinesOfWrites(ctx, endingWith(scenario, end), func(w store.Write) bool { return slices.Contains(tables, w.Table) })
}

// findLinesOfWrites takes the first writes of the request if none is wanted.
func (s *Stage) findLinesOfWrites(ctx context.Context, scenario Scenario, wanted func(store.Write) bool) (steps []schedule.Step) {
	for _, embedded := range store.Having[store.Embedded](s.stores) {
		var writes []store.Write
		usual, err := s.profile(ctx, scenario, func() (func() error, error) {
			stop, err := embedded.WatchWrites(ctx)
			return func() (err error) {
				if stop != nil {
					writes, err = stop()
				}
				return err
			}, err
		})
		if slices.ContainsFunc(writes, wanted) {
			writes = slices.DeleteFunc(writes, func(w store.Write) bool { return !wanted(w) })
		}
		for n := 0; n < min(len(writes), mostSlowWrites) && err == nil; n++ {
			var slowed stacks.Profile
			slowed, err = s.profile(ctx, scenario, func() (func() error, error) { return embedded.SlowWrite(ctx, writes[n]) })
			step := stepOfWrite(writes[n])
			step.Writes, step.Source = true, s.lines.Project.Source(slowed.Slower(usual))
			if step.Source != nil { // also after an error: on a busy machine, the write can outlast its request
				steps = append(steps, step)
			}
		}
	}
	return withoutHooks(steps)
}

// withoutHooks drops the writes that the line of another one has caused, as through a hook that keeps a history.
func withoutHooks(steps []schedule.Step) []schedule.Step {
	lines := map[string]bool{}
	for _, step := range steps {
		lines[fmt.Sprintf("%s:%d", step.Source.File, step.Source.Line)] = true
	}
	return slices.DeleteFunc(steps, func(step schedule.Step) bool { return lines[step.Source.Caller] })
}

// profile plays the first actor alone. prepare runs just before its request, and its result just after the answer.
func (s *Stage) profile(ctx context.Context, scenario Scenario, prepare func() (undo func() error, err error)) (stacks.Profile, error) {
	all, actor := stacks.Profile{}, scenario.Actors[0]
	watcher := &watchedRun{stage: s, watches: map[*Process]*stacks.Watch{}}
	defer watcher.stopWatching()
	undo := func() error { return nil }
	alone := scenario
	alone.Actors = []Actor{actor}
	alone.Fresh = func(ctx context.Context) (Case, error) {
		c, err := scenario.Fresh(ctx)
		if err != nil {
			return c, err
		}
		watcher.watch(ctx)
		undo, err = prepare()
		return c, err
	}
	alone.Actors[0].Act = func(ctx context.Context, c Case) Play {
		var stops []func() stacks.Profile
		for _, watch := range watcher.watches {
			stops = append(stops, watch.Profile(ctx))
		}
		played := actor.Act(ctx, c)
		for _, stop := range stops {
			maps.Copy(all, stop())
		}
		return played
	}
	var undone error
	alone.Judge = func(ctx context.Context, c Case, plays []Play) (schedule.Outcome, error) {
		undone, undo = undo(), func() error { return nil }
		return scenario.Judge(ctx, c, plays)
	}
	_, err := play(ctx, s.System(alone), firstActor{})
	return all, errors.Join(err, undone, undo())
}

// addLinesOfWrites gives their lines to the writes at which a crash point has a finding.
func (c *crash) addLinesOfWrites(ctx context.Context) {
	isViolated := func(w store.Write) bool {
		return slices.ContainsFunc(c.result.Points, func(p schedule.CrashPoint) bool {
			return p.Fault == writeFails.Name && p.SQL == w.String() && len(p.Outcome.Violated) > 0
		})
	}
	struck := slices.ContainsFunc(c.result.Points, func(p schedule.CrashPoint) bool {
		return p.Fault == writeFails.Name && len(p.Outcome.Violated) > 0
	})
	if !struck || !c.stage.lines.canWatch(ctx) {
		return
	}
	for _, found := range c.stage.findLinesOfWrites(ctx, endingWith(c.scenario, func([]Play) {}), isViolated) {
		if at := slices.IndexFunc(c.result.Steps, found.Same); at >= 0 {
			c.result.Steps[at].Source = found.Source
		}
	}
}
