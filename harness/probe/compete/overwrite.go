package compete

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// This file finds a request that changes two rows of a table, locks one, and overwrites the other. The test writes in
// place of a second request, which may not exist. So this leads to a duty, and never to a finding.

// overwrite is a number whose change is lost if it comes after a read of the request.
type overwrite struct {
	number number
	locked store.RowChange
}

// isMetBy reports whether another request changes the row of the number, but not the locked row.
func (o overwrite) isMetBy(c Changes) bool { return c.has(o.number.row) && !c.has(o.locked) }

func (s *session) findOverwrites(ctx context.Context, pair Trial, executed Changes, reads []duty.SharedRead) (all []overwrite) {
	for _, n := range numbersIn(executed, s.service) {
		w := concurrentWrite{s, pair.sending(0), n, sameMoves(n.row, executed)}
		for locked, now := range executed.Updates {
			isStale := func(read duty.SharedRead) bool {
				return read.FollowsLockOfOnly(duty.Lasting(locked.Row, now), n.row.Row) && w.isLostAfter(ctx, read)
			}
			if locked.Table == n.Table && len(locked.Key) > 0 && slices.ContainsFunc(reads, isStale) {
				all = append(all, overwrite{n, locked})
			}
		}
	}
	return all
}

// sameMoves changes all numbers of a row as an execution does, so also a version for optimistic locking.
func sameMoves(row store.RowChange, executed Changes) capture.Edit {
	numbers := map[string]float64{}
	for _, m := range duty.MovesIn(row.Table, row.Row, executed.After(row)) {
		numbers[m.Column] = m.Is
	}
	return capture.Set{Group: byKey(row), Numbers: numbers}
}

// concurrentWrite is an edit that the test makes between two steps of the main request.
type concurrentWrite struct {
	*session
	trial  Trial
	number number
	edit   capture.Edit
}

// isLostAfter reports whether the request builds on a write that precedes it, and undoes a write that follows its read.
// It is also true if the test cannot read the row, or cannot write it at all.
func (w concurrentWrite) isLostAfter(ctx context.Context, read duty.SharedRead) bool {
	before := w.writeWhen(ctx, func([]schedule.Step) bool { return true })
	if !before.written || before.steps != 2 {
		return !before.written
	}
	after := w.writeWhen(ctx, read.IsAmong)
	return after.written && after.steps == 1 || after.unread
}

type writeResult struct {
	unread  bool
	written bool    // false if the request had locked or changed the row by then
	steps   float64 // by which the write and the request have moved the number; 0 if the request has failed
}

func (w concurrentWrite) writeWhen(ctx context.Context, isDue func(done []schedule.Step) bool) (out writeResult) {
	n, tried := w.number, false
	r := w.trace(ctx, w.trial, func(rows Rows, done []schedule.Step) {
		if tried || !isDue(done) {
			return
		}
		tried = true
		now, known := rows.Number(ctx, n.row, n.Column)
		out.unread = !known
		if known && isNear(now, n.Was) {
			out.written = rows.Apply(ctx, w.edit) == nil
		}
	})
	if r.succeeded() {
		out.steps = n.steps(n.Was, n.level(r.Rows))
	}
	return out
}
