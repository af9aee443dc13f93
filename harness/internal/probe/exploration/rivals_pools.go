package exploration

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file tells a request that takes any free row of a table from one that names its row.

// takenRows are those of one table that an execution changes. The transition is that of the first.
type takenRows struct {
	duty.Transition
	rows []store.RowChange
}

func (r *raisedLimits) takenRows() (all []takenRows) {
	sent, headers := r.of[0].Sent(r.endpoints[0], target.Usual, r.keys[0], r.values(0), r.x.headers(r.x.bed.Accounts.Users[0].ID))
	request := duty.WordsIn(sent.Path, string(sent.Body), fmt.Sprint(headers))
	for old, now := range updatesIn(r.plain) {
		t := duty.TransitionIn(old.Row, now, request)
		if len(t.Shared)+len(t.States) == 0 || len(old.Key) == 0 || !r.isGuessed(duty.PoolOf(old.Table)) {
			continue
		}
		at := slices.IndexFunc(all, func(other takenRows) bool { return other.rows[0].Table == old.Table })
		if at < 0 {
			at, all = len(all), append(all, takenRows{Transition: t})
		}
		all[at].rows = append(all[at].rows, old)
	}
	return all
}

// reopenPools makes room in each table of which an execution takes a row, and its retry takes none. Where it can make
// none, a row that the request names and takes to another state explains what stops the retry.
func (r *raisedLimits) reopenPools(ctx context.Context, withRetry []store.RowChange) {
	var withoutRoom []string
	movesNamedRow := false
	for _, taken := range r.takenRows() {
		row := taken.rows[0]
		n := movedNumber{kind: freeRows, row: row, state: r.usedUp(row, taken.Shared, r.unlimited)}
		n.Table, n.Is = row.Table, n.freedBy(r.plain)
		hasState := len(r.usedUp(row, taken.States, slices.Concat(r.unlimited, r.watched))) > 0
		hasRoom := n.freedBy(withRetry) < n.Is || r.reopen(ctx, n, taken)
		switch {
		case hasRoom || !hasState:
			r.conclude(n.place(), true)
		case r.mayLackRows(): // otherwise, what the check has shown stands
			withoutRoom = append(withoutRoom, n.place())
			movesNamedRow = movesNamedRow || r.isNamed(ctx, taken)
		}
	}
	for _, place := range withoutRoom {
		r.conclude(place, movesNamedRow)
	}
}

// usedUp lists those of some columns that are work, and none of some numbers with room.
func (r *raisedLimits) usedUp(row store.RowChange, columns []string, withRoom []movedNumber) []string {
	return slices.DeleteFunc(slices.Clone(columns), func(column string) bool {
		place := effect.Place{Table: row.Table, Column: column}
		return place.In(r.x.notCompared()) || slices.ContainsFunc(withRoom, func(n movedNumber) bool { return n.Place == place })
	})
}

// freedBy counts the rows that some changes have made free, less those that they have taken.
func (n movedNumber) freedBy(changes []store.RowChange) (freed float64) {
	isFree := func(row []byte) bool {
		return slices.ContainsFunc(n.state, func(column string) bool { return textIn(row, column) == textIn(n.row.Row, column) })
	}
	for old, now := range updatesIn(changes) {
		switch {
		case old.Table != n.row.Table || isFree(old.Row) == isFree(now):
		case isFree(now):
			freed++
		default:
			freed--
		}
	}
	return freed
}

func textIn(row []byte, column string) string {
	return gjson.GetBytes(row, gjson.Escape(column)).String()
}

func byKey(row store.RowChange) capture.Group {
	return capture.Group{Table: row.Table, Row: row.Row, By: row.Key}
}

// reopen gives other rows the earlier state. It reports whether the execution takes them when its own rows are gone.
// They replace the room in the numbers of those rows, since an execution may take any row.
func (r *raisedLimits) reopen(ctx context.Context, n movedNumber, taken takenRows) bool {
	if n.Step() >= 0 || len(taken.rows) > capture.MostReopened {
		return false
	}
	n.edits = []capture.Edit{capture.Reopen{Group: byKey(n.row), Columns: taken.Shared}}
	onlyOthers := n
	for _, row := range taken.rows {
		onlyOthers.edits = append(slices.Clip(onlyOthers.edits), capture.Delete{Group: byKey(row)})
	}
	isInPool := func(other movedNumber) bool { return other.Table == n.Table && !other.isCount() }
	before := r.limits
	r.limits = slices.DeleteFunc(slices.Clone(before), isInPool)
	proved := r.mayLackRows() && r.attempt(ctx, n, onlyOthers).moves()
	var a attempt
	if proved || !r.mayLackRows() {
		a = r.attempt(ctx, n, n)
	}
	if !a.moves() || !proved && a.from == 0 {
		r.limits = before
		return false
	}
	r.watched = slices.DeleteFunc(r.watched, isInPool)
	r.keep(n, n)
	r.watch()
	return proved
}

// isNamed reports whether the execution finds its row by the key, by a unique column, or by a value that it clears.
// The request need not hold that: a session or another row may lead to it.
func (r *raisedLimits) isNamed(ctx context.Context, taken takenRows) bool {
	row := taken.rows[0]
	needs := func(column string) bool { return r.missesRenamed(ctx, row, column) }
	if !slices.ContainsFunc(row.Key, func(column string) bool { return !needs(column) }) {
		return true
	}
	rows, err := r.x.pins.Rows(ctx)
	if err != nil {
		return false
	}
	unique, _ := rows.UniqueColumns(ctx, row.Table) // without them, the doubt stays
	unique = slices.DeleteFunc(unique, func(column string) bool { return slices.Contains(row.Key, column) })
	return slices.ContainsFunc(slices.Concat(unique, taken.Cleared), needs)
}

// missesRenamed reports whether the execution leaves its row alone, once that has another value in a column.
func (r *raisedLimits) missesRenamed(ctx context.Context, row store.RowChange, column string) bool {
	defer func(before []movedNumber) { r.limits = before }(r.limits)
	r.limits = []movedNumber{{edits: []capture.Edit{capture.Rename{Group: byKey(row), Column: column}}}}
	if textIn(row.Row, column) == "" || !r.sendInTurn(ctx) {
		return false
	}
	renamed := r.undone
	r.answers = nil
	r.sendInTurn(ctx, 0)
	if len(r.answers) == 0 || r.answers[0].Status == http.StatusTooManyRequests {
		return false
	}
	return slices.ContainsFunc(renamed, func(was store.RowChange) bool {
		isSame := func(now store.RowChange) bool { return now.Added && bytes.Equal(now.Row, was.Row) }
		return was.Added && was.Table == row.Table && slices.ContainsFunc(r.undone, isSame)
	})
}
