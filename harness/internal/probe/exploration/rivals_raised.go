package exploration

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file sends duplicates with a larger stock. That stock is a guess, so they are not judged, and have no findings.

// raisedLimits is a state in which no known limit refuses a second execution.
type raisedLimits struct {
	limitSearch
	limits  []movedNumber   // each with its new value
	watched []movedNumber   // those that have got room, each with its value after one execution in that state
	answers []serial.Answer // at the last end
	doubled *movedNumber    // the watched number that duplicates have moved twice

	refused, ignored bool     // a larger value of a number that runs out
	counted          bool     // a number that is no flag has got room
	cleared          []string // the places that have no limit nearby, or have got room

	plain     []store.RowChange // of one execution without room
	unlimited []movedNumber     // those that an execution also moves on from their next value
	guesses   []duty.Guess
	unclear   []string // the guesses that have got no room, and may have a limit
}

// TryRaised retries and races the main request with room for more executions at some places. It must precede Compete.
func TryRaised(ctx context.Context, x *Exploration, o explore.Options, stock duty.Stock, usage duty.Usage) (room duty.Room, err error) {
	c := x.combination
	judge := x.judge
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}, guesses: usage.Guesses}
	defer func() {
		x.judge = judge
		err = errors.Join(err, r.err, r.x.pins.ReleaseRows(ctx))
	}()
	x.judge = &explore.Judge{}
	if stock.Unproven && x.opts.rivals.Itself && r.executesBoth(ctx) {
		return duty.Room{Raised: duty.Held}, nil
	}
	defer c.makeDuplicates()()
	r.find(ctx)
	r.ignored = r.ignored || !stock.Unproven && !slices.ContainsFunc(r.watched, movedNumber.TakesLast)
	places := usage.Places()
	room.Raised, err = r.duplicate(ctx, o, places)
	if r.doubled != nil {
		room.Doubled, room.Counted = r.doubled.place(), r.counted || r.followsAmount(ctx)
	}
	isCleared := func(place string) bool { return slices.Contains(r.cleared, place) }
	room.Unclear = strings.Join(schedule.AddNew(slices.DeleteFunc(places, isCleared), r.unclear...), " or ")
	return room, err
}

// makeDuplicates lets the second request repeat the first, until the returned function is called.
func (c *requestGroup) makeDuplicates() (restore func()) {
	keys, seeds, vary := c.x.opts.Keys, c.seeds, c.vary
	c.x.opts.Keys, c.seeds, c.vary = SameKey, []string{seeds[0], seeds[0]}, nil
	return func() { c.x.opts.Keys, c.seeds, c.vary = keys, seeds, vary }
}

// executesBoth reports whether a new operation does all of the work after the first one. Then no limit is in the way.
func (r *raisedLimits) executesBoth(ctx context.Context) bool {
	if !r.sendInTurn(ctx, 0) {
		return false
	}
	moved := slices.Concat(r.movedNumbers(), r.grownTables())
	stays := func(n movedNumber) bool { return !isNear(r.valueOf(n), n.value+2*n.Step()) }
	return len(moved) > 0 && r.sendInTurn(ctx, 0, 1) && r.answers[1].IsSuccess() && !slices.ContainsFunc(moved, stays)
}

// duplicate sends the retry with room in the numbers, then also in tables, arrays and pools, and then the race.
func (r *raisedLimits) duplicate(ctx context.Context, o explore.Options, places []string) (duty.Raised, error) {
	if !r.sendInTurn(ctx, 0, 1) {
		return "", nil
	}
	if r.movedAgain() {
		return duty.Repeated, nil
	}
	numbers, withRetry := r.limits, r.undone
	r.emptyTables(ctx, places)
	r.resizeArrays(ctx, withRetry)
	r.reopenPools(ctx, withRetry)
	isGuessed := func(n movedNumber) bool { return n.kind != inColumn }
	if slices.ContainsFunc(r.watched, isGuessed) && r.sendInTurn(ctx, 0, 1) && r.movedAgain() {
		r.counted = true
		return duty.Repeated, nil
	}
	raised, err := r.race(ctx, o)
	if err == nil && raised == duty.Raced && isGuessed(*r.doubled) && len(numbers) == 0 {
		raised, err = r.raceWithoutRoom(ctx, o)
	}
	switch {
	case raised == duty.Unfinished && len(numbers) == 0: // nothing has shown a limit
		return "", err
	case raised == duty.Held && r.refused:
		return duty.Refused, err
	case raised == duty.Held && r.ignored:
		return "", err
	}
	return raised, err
}

// raceWithoutRoom is Held for a race that needs no room. No limit hides that from the other stages.
func (r *raisedLimits) raceWithoutRoom(ctx context.Context, o explore.Options) (duty.Raised, error) {
	r.limits = nil
	r.sendInTurn(ctx, 0)
	r.watch()
	raised, err := r.race(ctx, o)
	if raised != duty.Raced {
		return duty.Raced, err
	}
	r.doubled = nil
	return duty.Held, err
}

// followsAmount reports whether a 2 in place of a 1 in the body moves a number further. Then that is no flag.
func (r *raisedLimits) followsAmount(ctx context.Context) bool {
	defer func() { r.edit = nil }()
	body := r.endpoints[0].Render(target.Usual, r.values(0)).Body
	for position, m := range valueInBody.FindAllStringSubmatch(string(body), -1) {
		r.edit = func(body string) string { return withOtherValue(body, position) }
		if m[2] == "1" && r.sendInTurn(ctx, 0) && r.movedAgain() {
			return true
		}
	}
	return false
}

func (r *raisedLimits) watch() {
	for i, n := range r.watched {
		r.watched[i].value = r.valueOf(n)
	}
}

func (r *raisedLimits) setAll(ctx context.Context) (err error) {
	for _, limit := range r.limits {
		err = errors.Join(err, r.set(ctx, limit, limit.value))
	}
	return err
}

// sendInTurn reports whether the store has taken the limits, and the first of some requests has succeeded.
func (r *raisedLimits) sendInTurn(ctx context.Context, order ...int) bool {
	if r.err == nil {
		_, r.err = r.fresh(ctx)
	}
	if r.err != nil || r.setAll(ctx) != nil {
		return false
	}
	var plays []explore.Play
	for _, request := range order {
		plays = append(plays, r.send(ctx, request))
	}
	if len(r.limits) > 0 && slices.ContainsFunc(plays, func(p explore.Play) bool { return p.Answer.Status == 0 }) {
		r.err = r.x.replaceServers(ctx)
	}
	end, err := r.end(ctx, plays)
	r.undone, r.answers = r.requestGroup.undone, end.Answers
	r.err = errors.Join(r.err, err, r.x.restartExited(ctx)) // a value of ours may have ended it
	return r.err == nil && (len(order) == 0 || end.Answers[0].IsSuccess())
}

func (n movedNumber) in(row []byte) float64 {
	if n.kind == arrayLength {
		return delta.Lengths(row)[n.Column]
	}
	return gjson.GetBytes(row, gjson.Escape(n.Column)).Float()
}

// valueOf is a number at the last end.
func (c *requestGroup) valueOf(n movedNumber) float64 {
	if n.isCount() {
		return c.growth()[n.row.Table]
	}
	if n.kind == freeRows {
		return n.freedBy(c.undone)
	}
	return n.in(rowAfter(c.undone, n.row))
}

// differs reports whether a number lacked its expected value at the last end.
func (c *requestGroup) differs(n movedNumber) bool { return !isNear(c.valueOf(n), n.value) }

func rowAfter(changes []store.RowChange, old store.RowChange) []byte {
	for _, now := range changes {
		if now.Added && rowID(now) == rowID(old) {
			return now.Row
		}
	}
	return old.Row
}

// movedAgain reports whether a number has gone further than one execution takes it, and keeps that number.
func (r *raisedLimits) movedAgain() bool {
	refused := slices.ContainsFunc(r.answers, func(a serial.Answer) bool { return !a.IsSuccess() }) // a new row may say so
	for _, n := range r.watched {
		if (r.valueOf(n)-n.value)*n.Step() > 0 && (!n.isCount() || !refused) {
			r.doubled = &n
			return true
		}
	}
	return false
}

func (r *raisedLimits) race(ctx context.Context, o explore.Options) (duty.Raised, error) {
	if len(r.watched) == 0 {
		return duty.Held, nil
	}
	return r.raceFor(ctx, o, r.movedAgain)
}

// raceFor is Raced if the end of some order of the two requests shows something.
func (r *raisedLimits) raceFor(ctx context.Context, o explore.Options, shows func() bool) (duty.Raised, error) {
	x, s, raised := r.x, r.scenario(), duty.Held
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		c, err := r.fresh(ctx)
		if err != nil {
			return c, err
		}
		return c, r.setAll(ctx)
	}
	s.Judge = func(ctx context.Context, _ explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		end, err := r.end(ctx, plays)
		r.answers = end.Answers
		if err == nil && shows() {
			raised = duty.Raced
		}
		return schedule.Outcome{}, errors.Join(err, x.restartExited(ctx))
	}
	if len(x.noSteps()) == 0 {
		o = x.fitted(o, s)
		o.Hurried = true
		searched, err := x.searchWithinLimit(ctx, s, o)
		if err != nil || raised == duty.Held && !searched.Searched() {
			return duty.Unfinished, err
		}
		if len(x.bed.Attached().Unordered()) == 0 {
			return raised, nil
		}
	}
	defer func(was bool) { x.opts.OneProcess = was }(x.opts.OneProcess)
	x.opts.OneProcess = true
	for round := 0; round < rivalRounds && raised == duty.Held; round++ {
		_, err := playFreely(ctx, s)
		if err != nil {
			return "", err
		}
	}
	return raised, nil
}
