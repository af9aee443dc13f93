package exploration

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file finds signs of a limit that no number brings near, such as a count of rows.

const (
	mostToFarLimit = 1024 // operations
	mostStepsOfTwo = 1000
)

// mayHaveFarLimit reports whether many operations in a row are worth their time. The test writes rewind into the target
// file when it meets a limit.
func (s *limitSearch) mayHaveFarLimit(ctx context.Context) bool {
	t := s.x.bed.Target
	if s.isPair() || t.Version < 5 || s.x.ops.Traits().Slow || !s.goesOn(ctx) {
		return false
	}
	return t.Rewind != "" || len(s.x.noSteps()) == 0 && countSameRows(s.stepsOfTwo(ctx), s.undone)
}

// countSameRows reports whether two operations ask for the same count, in a table to which one execution adds.
func countSameRows(steps []schedule.Step, written []store.RowChange) bool {
	return slices.ContainsFunc(steps, func(step schedule.Step) bool {
		isAsked := func(other schedule.Step) bool {
			return other.Actor != step.Actor && other.SQL == step.SQL && slices.Equal(other.Params, step.Params)
		}
		grows := func(row store.RowChange) bool {
			name := row.Table[strings.LastIndex(row.Table, ".")+1:]
			return row.Added && strings.Contains(strings.ToLower(step.SQL), strings.ToLower(name))
		}
		return step.Counts && slices.ContainsFunc(steps, isAsked) && slices.ContainsFunc(written, grows)
	})
}

// stepsOfTwo plays two operations in turn, and does not judge them.
func (s *limitSearch) stepsOfTwo(ctx context.Context) (steps []schedule.Step) {
	s.edit = nil
	scenario := s.scenario()
	scenario.Judge = func(ctx context.Context, _ explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		_, err := s.end(ctx, plays)
		return schedule.Outcome{}, err
	}
	run, err := s.x.stage.System(scenario).Begin(ctx)
	if err != nil {
		s.err = err
		return nil
	}
	for range mostStepsOfTwo {
		now, err := run.Settle(ctx)
		if err != nil || len(now.Held) == 0 || run.Release(now.Held[0]) != nil { // the search reports what is in the way
			break
		}
		steps = append(steps, now.Held[0])
	}
	_, err = run.Finish(ctx)
	s.err = errors.Join(s.err, err)
	return steps
}
