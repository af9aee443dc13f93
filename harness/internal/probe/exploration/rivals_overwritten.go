package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file finds a request that changes two rows of a table, locks one, and overwrites the other. The test writes in
// place of a rival, which may not exist. So this leads to a duty, and never to a finding.

// overwrite is a number whose change is lost if it comes after a read of the request.
type overwrite struct {
	number movedNumber
	locked store.RowChange
}

// isMetBy reports whether a request with some changes shares the number, but not the locked row.
func (o overwrite) isMetBy(changes []store.RowChange) bool {
	has := func(row store.RowChange) bool {
		return slices.ContainsFunc(changes, func(c store.RowChange) bool { return rowID(c) == rowID(row) })
	}
	return has(o.number.row) && !has(o.locked)
}

func (s *limitSearch) overwrites(ctx context.Context, reads []duty.SharedRead) (all []overwrite) {
	for _, n := range s.movedNumbers() {
		for locked, now := range updatesIn(s.undone) {
			isStale := func(read duty.SharedRead) bool {
				return read.FollowsLockOfOnly(duty.Lasting(locked.Row, now), n.row.Row) && s.isLostAfter(ctx, read, n)
			}
			if locked.Table == n.row.Table && len(locked.Key) > 0 && slices.ContainsFunc(reads, isStale) {
				all = append(all, overwrite{n, locked})
			}
		}
	}
	return all
}

// isLostAfter reports whether the request builds on a change that precedes it, and undoes one that follows its read.
// It is also true if the test cannot read the row, or cannot change it at all.
func (s *limitSearch) isLostAfter(ctx context.Context, read duty.SharedRead, n movedNumber) bool {
	s.unread = false
	atFirst := func([]schedule.Step) bool { return true }
	moved, builds := s.endsWith(ctx, n, atFirst, n.Is+n.Step())
	if !moved || !builds {
		return !moved
	}
	moved, undoes := s.endsWith(ctx, n, read.IsAmong, n.Is)
	return moved && undoes || s.unread
}

// endsWith moves a row as soon as some steps are done. It reports whether the request succeeds, and leaves a value.
func (s *limitSearch) endsWith(ctx context.Context, n movedNumber, isDue func(done []schedule.Step) bool, value float64) (moved, leaves bool) {
	if !s.goesOn(ctx) {
		return false, false
	}
	rows := s.freshRows(ctx)
	if rows == nil {
		return false, false
	}
	tried := false
	play, _, err := s.playAlone(ctx, 0, func(done []schedule.Step) {
		if !tried && isDue(done) {
			tried = true
			now, known := n.current(ctx, rows)
			s.unread = s.unread || !known
			moved = known && isNear(now, n.Was) && s.moveRow(ctx, n)
		}
	})
	_, ending := s.end(ctx, nil)
	s.err = errors.Join(err, ending, s.x.restartExited(ctx))
	return moved, contract.Success(play.Answer.Status) && isNear(n.in(rowAfter(s.requestGroup.undone, n.row)), value)
}

// moveRow changes all numbers of a row as an execution does, so also its version. It fails if the request has locked
// that row.
func (s *limitSearch) moveRow(ctx context.Context, n movedNumber) bool {
	for _, m := range duty.MovesIn(n.row.Table, n.row.Row, rowAfter(s.undone, n.row)) {
		if s.set(ctx, movedNumber{Move: m, row: n.row}, m.Is) != nil {
			return false
		}
	}
	return true
}
