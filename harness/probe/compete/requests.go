package compete

import (
	"context"
	"math"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
)

// manyOperations bounds the operations in a row towards a limit that nothing brings near, such as a count of rows.
const manyOperations = 1024

// raceRequests races two different requests with room for one. If there is no limit, they race from the usual data.
func (s *session) raceRequests(ctx context.Context, pair Trial) {
	pair, found := s.goToLimit(ctx, pair)
	s.outcome.HasLimit = found
	s.race(ctx, pair)
	if s.opponent == nil && !(s.Part.First && s.Itself) {
		s.varyPair(ctx, pair, found)
	}
}

// resumePair goes on with two operations of the main request that the first part has raced.
func (s *session) resumePair(ctx context.Context) {
	pair, found := Trial{}, false
	if s.Part.HasLimit {
		pair, found = s.goToLimit(ctx, pair)
	}
	if s.Part.HasLimit && !found && s.DuplicatesAtLimit && s.goesOn(ctx) {
		s.noteGap(duty.UnfinishedAtLimit, "")
	}
	s.varyPair(ctx, pair, found)
}

// goToLimit lets the later trials begin with room for one, if there is a limit. It returns the pair to race.
func (s *session) goToLimit(ctx context.Context, pair Trial) (_ Trial, found bool) {
	near, found := s.findRefusal(ctx, pair)
	if found {
		pair = s.beginAt(ctx, near)
	}
	return pair, found
}

// varyPair replaces the second request of a pair: with a duplicate of the first, and with one of another sender.
func (s *session) varyPair(ctx context.Context, pair Trial, atLimit bool) {
	if atLimit && s.DuplicatesAtLimit && !s.service.RefusesDuplicates {
		s.duplicateAtLimit(ctx, pair)
	}
	if s.Itself && s.MayVary && !s.service.Stepless {
		s.raceUnderDifferentLocks(ctx, pair)
	}
}

// findRefusal searches a state in which one request succeeds, and the next is refused. The cheap approaches come first.
func (s *session) findRefusal(ctx context.Context, pair Trial) (_ state, found bool) {
	e := experiment{session: s}
	near, found := e.search(ctx, filling(pair, fewOperations))
	if found {
		return near, true
	}
	executed := s.run(ctx, pair.sending(0)).Rows
	var approaches []approach
	for _, l := range s.limitsIn(executed) {
		if s.service.mayEditTotals() && math.Abs(l.usage().Was) < farAway { // a larger number may be a time
			approaches = append(approaches, l.narrow(pair))
		}
	}
	near, found = e.search(ctx, approaches...)
	if !found {
		near, found = e.search(ctx, s.amounts(ctx, pair, executed)...)
	}
	if found || !s.mayHaveFarLimit(ctx, pair) {
		return near, found
	}
	return e.search(ctx, filling(pair, manyOperations))
}

// mayHaveFarLimit reports whether many operations in a row are worth their time. One sign is the field rewind, which
// the test writes when it meets a limit. The other is a request that counts the rows of a table to which it adds.
// Both requests must count the same rows: count(*) WHERE key = $1 only looks for a duplicate.
func (s *session) mayHaveFarLimit(ctx context.Context, pair Trial) bool {
	switch t := s.service.Target; {
	case !s.Itself || s.service.Slow:
		return false
	case t.Rewind != "":
		return true
	case s.service.Stepless:
		return false
	}
	first := s.trace(ctx, pair.sending(0), nil)
	return slices.ContainsFunc(first.Steps, func(step schedule.Step) bool {
		grows := func(row store.RowChange) bool {
			name := row.Table[strings.LastIndex(row.Table, ".")+1:]
			return row.Added && strings.Contains(strings.ToLower(step.SQL), strings.ToLower(name))
		}
		isSame := func(other schedule.Step) bool {
			return other.SQL == step.SQL && slices.Equal(other.Params, step.Params)
		}
		if !step.Counts || !slices.ContainsFunc(first.Rows, grows) {
			return false
		}
		return slices.ContainsFunc(s.trace(ctx, pair.sending(1), nil).Steps, isSame)
	})
}

// duplicateAtLimit retries and races the request that reaches a limit. A service that looks at the limit before the key
// refuses a request that it has executed. The test has made that state, so this leads to a duty, and never to a finding.
func (s *session) duplicateAtLimit(ctx context.Context, pair Trial) {
	inTurn := s.run(ctx, pair.sending(0, 1))
	example := inTurn.last()
	if !inTurn.succeeded() || !isRefusal(example) || s.isRateLimited(inTurn) {
		return
	}
	swapped := s.run(ctx, pair.sending(1, 0))
	refusal := renewal.RefusalOf(example.Status, example.Values, swapped.last().Values)
	if !swapped.succeeded() || refusal == nil {
		return
	}
	refusesExecuted := func(r Result) bool {
		isAlike := func(a serial.Answer) bool { return refusal.Matches(a.Status, a.Values) }
		return slices.ContainsFunc(r.Answers, serial.Answer.IsSuccess) && slices.ContainsFunc(r.Answers, isAlike)
	}
	raised := duty.Held
	retried := s.run(ctx, pair.duplicated().sending(0, 1))
	switch {
	case retried.succeeded() && refusesExecuted(retried):
		raised = duty.Repeated
	case !example.Busy && !inTurn.has429(): // after these answers, the loser of a race tries again
		raised = s.raceFor(ctx, pair.duplicated(), refusesExecuted)
	}
	switch raised {
	case duty.Repeated, duty.Raced:
		s.noteGap(duty.RefusedAtLimit, strconv.Itoa(example.Status))
	case duty.Unfinished:
		s.noteGap(duty.UnfinishedAtLimit, "")
	}
}
