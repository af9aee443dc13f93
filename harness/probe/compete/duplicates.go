package compete

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// A request that takes the last seat is refused when it comes again, whether or not the service knows it for a
// duplicate. This file retries and races it with room for two. That room is a guess, so it never leads to a finding.

func (s *session) duplicateWithRoom(ctx context.Context) duty.Room {
	pair := Trial{Unjudged: true}
	if s.Stock.Unproven && s.Itself && s.executesBoth(ctx, pair) {
		return duty.Room{Raised: duty.Held}
	}
	r := s.newRoomSearch(ctx, pair.duplicated())
	shown := r.retry(ctx)
	if shown.Raised == duty.Held {
		shown = r.raceDuplicates(ctx)
	}
	if shown.Doubled != "" {
		shown.Counted = slices.ContainsFunc(r.rooms, func(kept room) bool { return !kept.mayBeFlag }) || r.followsAmount(ctx)
	}
	shown.Unclear = strings.Join(r.unclearPlaces(), " or ")
	return shown
}

// executesBoth reports whether a new operation moves each limit that adds up again. Then there is room already.
func (s *session) executesBoth(ctx context.Context, pair Trial) bool {
	first := s.run(ctx, pair.sending(0))
	var twice []reading
	for _, l := range s.candidatesIn(first.Rows) {
		if l.usage().addsUp {
			twice = append(twice, reading{l, l.usage().after(2)})
		}
	}
	if !first.succeeded() || len(twice) == 0 {
		return false
	}
	both := s.run(ctx, pair.sending(0, 1))
	return both.successes() == 2 && !anyDiffers(twice, both.Rows)
}

// retry makes room in one kind of limit after the other, and sends the retry after each kind that has got room.
func (r *roomSearch) retry(ctx context.Context) duty.Room {
	if !r.plain.succeeded() {
		return duty.Room{}
	}
	for i, find := range kinds {
		before := r.trial().key()
		r.widen(ctx, find(r.plain.Rows, r.service))
		if i > 0 && r.trial().key() == before {
			continue
		}
		r.once = r.run(ctx, r.trial().sending(0))
		r.retried = r.run(ctx, r.trial().sending(0, 1))
		if !r.once.succeeded() || !r.retried.succeeded() {
			return duty.Room{}
		}
		if place := movedFurther(r.afterOne(ctx), r.retried); place != "" {
			return duty.Room{Raised: duty.Repeated, Doubled: place}
		}
	}
	return duty.Room{Raised: duty.Held}
}

func (r *roomSearch) raceDuplicates(ctx context.Context) duty.Room {
	shown := r.raceIn(ctx, r.trial())
	hasLimit := slices.ContainsFunc(r.rooms, func(kept room) bool { return kept.needed })
	if shown.Raised == duty.Raced && !hasLimit {
		withoutRoom := r.raceIn(ctx, r.pair)
		if withoutRoom.Raised == duty.Raced { // no limit hides that race from the other stages
			shown = duty.Room{Raised: duty.Held}
		}
	}
	lacksRoom := r.ignored || !r.Stock.Unproven && !r.refilled
	switch {
	case shown.Raised == duty.Held && r.refused:
		shown.Raised = duty.Refused
	case shown.Raised == duty.Held && lacksRoom, shown.Raised == duty.Unfinished && !hasLimit:
		shown.Raised = ""
	}
	return shown
}

// raceIn looks for an order in which two duplicates move a widened limit further than one execution does.
func (r *roomSearch) raceIn(ctx context.Context, t Trial) duty.Room {
	if len(r.rooms) == 0 {
		return duty.Room{Raised: duty.Held}
	}
	once := readAll(r.widened(), r.run(ctx, t.sending(0)).Rows)
	doubled := ""
	raised := r.raceFor(ctx, t, func(raced Result) bool {
		doubled = cmp.Or(doubled, movedFurther(once, raced))
		return doubled != ""
	})
	return duty.Room{Raised: raised, Doubled: doubled}
}

// followsAmount reports whether a 2 in place of a 1 in the request moves a number further. Then that number is no flag.
func (r *roomSearch) followsAmount(ctx context.Context) bool {
	for _, field := range namedFields(r.service.Requests[0]) {
		amount, fraction, _ := field.Number()
		if amount != 1 {
			continue
		}
		t := r.trial().sending(0)
		t.Amount = Replacement{field, "2" + fraction}
		two := r.run(ctx, t)
		if two.succeeded() && movedFurther(r.afterOne(ctx), two) != "" {
			return true
		}
	}
	return false
}

// movedFurther names a limit that has gone beyond its reading after one execution; "" for none.
func movedFurther(once []reading, r Result) string {
	refused := r.successes() < len(r.Answers)
	for _, l := range once {
		u := l.usage()
		if u.steps(l.want, l.level(r.Rows)) > 0 && (!refused || !u.byRefusal) {
			return u.name
		}
	}
	return ""
}
