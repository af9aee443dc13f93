package explore

import (
	"context"
	"fmt"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// This file finds the reads of a counterexample that give another result when the requests run one after the other.
// Only such a read can have decided the race. No verdict depends on it.

// turns lists the actors of a schedule in which each one has ended before the next began; nil for any other schedule.
func (t Trace) turns() (order []int) {
	expired := false
	for _, taken := range t.Steps {
		switch step := taken.Step; {
		case step.Kind == schedule.Expire:
			expired = true
		case step.Footprint.Local():
		case expired:
			return nil
		case !slices.Contains(order, step.Actor):
			order = append(order, step.Actor)
		case order[len(order)-1] != step.Actor:
			return nil
		}
	}
	return order
}

// noteInTurn keeps the latest schedule of each order in which the actors did not overlap.
func (s *search) noteInTurn(t Trace) {
	order := t.turns()
	if len(order) < 2 || len(t.replies) == 0 {
		return
	}
	s.inTurn = slices.DeleteFunc(s.inTurn, func(known Trace) bool { return slices.Equal(known.turns(), order) })
	s.inTurn = append(s.inTurn, t)
}

// playInTurn plays one more schedule, if doubled or lost work was found and all schedules so far have overlapped.
func (s *search) playInTurn(ctx context.Context, raced Trace) {
	if len(s.inTurn) > 0 || len(raced.replies) == 0 || raced.turns() != nil {
		return
	}
	if !result.DoublesOrLoses(raced.Outcome.Violated...) || !s.hasTime(ctx) {
		return
	}
	trace, err := play(ctx, s.system, lastInTurn{lastWriter(raced)})
	if err == nil { // the finding is complete without it
		s.noteInTurn(trace)
	}
}

// lastWriter is the actor that may have overwritten the others.
func lastWriter(t Trace) int {
	for _, taken := range slices.Backward(t.Steps) {
		if taken.Step.Writes && taken.Step.Kind != schedule.Expire {
			return taken.Step.Actor
		}
	}
	return 0
}

// lastInTurn runs the actors one after the other, and one of them last. Keys expire only after that.
type lastInTurn struct{ actor int }

func (l lastInTurn) choose(_ int, m Moment, _ effect) (int, bool, error) {
	at := slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Kind != schedule.Expire && s.Actor != l.actor })
	if at < 0 {
		at = slices.IndexFunc(m.Held, func(s schedule.Step) bool { return s.Actor == l.actor })
	}
	return max(at, 0), true, nil
}

// compareInTurn compares each actor of a race with a schedule in which it came last, or an identical actor did.
func (s *search) compareInTurn(raced Trace) (all []schedule.InTurn) {
	var actors []int
	for _, r := range raced.replies {
		actors = schedule.AddNew(actors, r.Step.Actor)
	}
	slices.Sort(actors)
	for _, actor := range actors {
		for _, t := range s.inTurn {
			order := t.turns()
			first, last := order[0], order[len(order)-1]
			if !s.opts.areAlike(actor, last) {
				continue
			}
			early := raced.repliesTo(actor)
			if s.opts.areAlike(actor, first) { // under a new key, the race has met other ids and totals
				early = t.repliesTo(first)
			}
			all = append(all, compareReads(raced, actor, early, t.repliesTo(last)))
			break
		}
	}
	return all
}

func (o Options) areAlike(a, b int) bool {
	return a == b || max(a, b) < len(o.Classes) && o.Classes[a] != "" && o.Classes[a] == o.Classes[b]
}

// occurrences names the steps of one actor, so that the same step of another actor or schedule has the same name.
type occurrences map[string]int

func (seen occurrences) name(s schedule.Step) string {
	form := fmt.Sprintf("%s/%s", s.Kind, textOf(s))
	seen[form]++
	return fmt.Sprintf("%s #%d", form, seen[form])
}

// repliesTo has the replies to an actor by the names of its steps.
func (t Trace) repliesTo(actor int) map[string]reply {
	named, seen := map[string]reply{}, occurrences{}
	for _, r := range t.replies {
		if r.Step.Actor == actor {
			named[seen.name(r.Step)] = r
		}
	}
	return named
}

var selecting = regexp.MustCompile(`(?i)^\s*(/\*.*?\*/\s*)?select\b`)

// isRead is also true of a query that locks its rows.
func isRead(s schedule.Step) bool { return !s.Writes || selecting.MatchString(s.SQL) }

// compareReads takes the replies to an actor before the work of the others was there, and after it.
func compareReads(raced Trace, actor int, early, late map[string]reply) schedule.InTurn {
	found, own, seen := schedule.InTurn{Actor: actor}, raced.repliesTo(actor), occurrences{}
	for i, taken := range raced.Steps {
		if taken.Step.Actor != actor {
			continue
		}
		name := seen.name(taken.Step)
		before, wasSent := early[name]
		after, isSent := late[name]
		switch {
		case !wasSent:
		case !isRead(taken.Step):
			found.SkipsWrite = found.SkipsWrite || !isSent
		case !isSent:
		case before.Rows != after.Rows || before.None != after.None || !slices.Equal(before.Tags, after.Tags):
			found.Reads = append(found.Reads, schedule.DifferentRead{Step: i + 1, OtherRows: true})
		case !slices.Equal(before.row, after.row):
			values := plainValues(differingIn(own[name].row, before.row, after.row))
			found.Reads = append(found.Reads, schedule.DifferentRead{Step: i + 1, Values: values})
		}
	}
	return found
}

// differingIn keeps the columns of a row in which two other results of its query differ.
func differingIn(row, one, other []wire.Value) []wire.Value {
	isEqual := func(column string) bool {
		return !slices.ContainsFunc(slices.Concat(one, other), func(v wire.Value) bool {
			return v.Column == column && slices.Contains(one, v) != slices.Contains(other, v)
		})
	}
	return slices.DeleteFunc(slices.Clone(row), func(v wire.Value) bool { return isEqual(v.Column) })
}
