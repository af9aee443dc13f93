package compete

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Two transfers from one sender wait for each other at the lock of that sender. That hides a later read of the receiver
// without a lock. This file races two requests that share such a read, but not the lock before it.

// hiddenReads are the reads of the main request that two equal requests never race.
type hiddenReads struct {
	first       Result // of the main request, with its steps
	behindLock  []duty.SharedRead
	overwritten []overwrite
}

func (h hiddenReads) count() int { return len(h.behindLock) + len(h.overwritten) }

// without leaves out the reads that a race with another request would try.
func (h hiddenReads) without(other Result) hiddenReads {
	shared := duty.SharedReads(h.first.Steps, other.Steps)
	h.behindLock = slices.DeleteFunc(slices.Clone(h.behindLock), func(r duty.SharedRead) bool { return r.IsExposedIn(shared) })
	h.overwritten = slices.DeleteFunc(slices.Clone(h.overwritten), func(o overwrite) bool { return o.isMetBy(other.Rows) })
	return h
}

func (s *session) findHiddenReads(ctx context.Context, pair Trial) hiddenReads {
	h := hiddenReads{first: s.trace(ctx, pair.sending(0), nil)}
	if !slices.ContainsFunc(duty.SharedReads(h.first.Steps, h.first.Steps), duty.SharedRead.FollowsLock) {
		return h
	}
	second := s.trace(ctx, pair.sending(1), nil)
	reads := duty.SharedReads(h.first.Steps, second.Steps)
	h.behindLock = duty.Sheltered(reads)
	h.overwritten = s.findOverwrites(ctx, pair, h.first.Rows, reads)
	h.overwritten = slices.DeleteFunc(h.overwritten, func(o overwrite) bool { return o.isMetBy(second.Rows) })
	return h
}

func (s *session) raceUnderDifferentLocks(ctx context.Context, pair Trial) {
	hidden := s.findHiddenReads(ctx, pair)
	if hidden.count() == 0 || !s.goesOn(ctx) {
		return
	}
	for _, v := range s.otherSenders(ctx, hidden) {
		pair.Vary = v
		alone := pair.sending(1)
		alone.RestartOnError = true
		if hidden.count() == 0 || !s.run(ctx, alone).succeeded() {
			continue
		}
		left := hidden.without(s.trace(ctx, alone, nil))
		if left.count() < hidden.count() && s.isHarmlessInTurn(ctx, pair) {
			s.assumeVariation(v)
			s.race(ctx, pair)
			hidden = left
		}
	}
	if s.goesOn(ctx) {
		s.noteUnraced(hidden)
	}
}

func (s *session) noteUnraced(hidden hiddenReads) {
	for _, o := range hidden.overwritten {
		s.noteGap(duty.Overwritten, o.number.name)
	}
	for _, read := range hidden.behindLock {
		if read.Foreign && len(hidden.overwritten) == 0 {
			s.noteNotChecked("two requests that share their row of " + read.Of +
				", but not the lock that they take before they read it: no such request was found")
		}
	}
}

var mayBeID = regexp.MustCompile(`^[\w.@-]+$`)

// otherSenders lists the variations that may take another lock: the ids of other rows, then the other users, and then
// the neighbours of a locked value. For the sender 1, the neighbour 2 may be the receiver, so 3 is tried too.
func (s *session) otherSenders(ctx context.Context, hidden hiddenReads) (all []Variation) {
	var neighbours []Variation
	for _, field := range idFields(s.service.Requests[1]) {
		with := func(value string) Variation { return Variation{Replacement: Replacement{field, value}} }
		stored := s.storedBeside(ctx, hidden.first.Rows, field.Value)
		for _, other := range stored {
			all = append(all, with(other))
		}
		isLocked := func(r duty.SharedRead) bool { return strings.Contains(strings.Join(r.Behind, " "), field.Value) }
		if len(stored) == 0 && slices.ContainsFunc(hidden.behindLock, isLocked) {
			for _, by := range []int{1, 2, -1} {
				neighbours = append(neighbours, with(shifted(field.Value, by)))
			}
		}
	}
	for user := 1; user < min(s.service.Users, mostVaried); user++ {
		all = append(all, Variation{User: user})
	}
	return append(all, neighbours...)
}

func idFields(r request.Request) (all []request.Field) {
	for _, place := range []request.Place{request.Path, request.Query, request.Body} {
		ids := slices.DeleteFunc(fieldsIn(r, place), func(f request.Field) bool { return !mayBeID.MatchString(f.Value) })
		all = append(all, ids[:min(len(ids), mostVaried)]...)
	}
	return all
}

// storedBeside lists what other rows hold in a column in which an updated row holds a value.
func (s *session) storedBeside(ctx context.Context, executed Changes, value string) (others []string) {
	for old, now := range executed.Updates {
		lasting := duty.Lasting(old.Row, now)
		for _, column := range slices.Sorted(maps.Keys(lasting)) {
			if lasting[column] != value || len(others) >= capture.MostSampled {
				continue
			}
			rows, err := s.runner.Rows(ctx)
			if err != nil {
				return others
			}
			values, _ := rows.Similar(ctx, old, column) // some types cannot be compared; then the read stays unraced
			for _, other := range values {
				if other != value && mayBeID.MatchString(other) {
					others = schedule.AddNew(others, other)
				}
			}
		}
	}
	return others
}
