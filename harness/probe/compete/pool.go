package compete

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// pool is a limit on the free rows of a table, such as lockers of which a request takes any. Its level is how many
// free rows the table has gained. Trials tell such a request from a request that names its row.
type pool struct {
	use
	duty.Transition                   // of the first taken row
	taken           []store.RowChange // by one execution, as they were before
	state           []string          // a row is free while it equals the first taken row in one of these columns
}

func poolsIn(c Changes, s Service) (pools []pool) {
	sent := duty.WordsIn(s.Requests[0].Path, s.Requests[0].Body, fmt.Sprint(s.Header))
	for old, now := range c.Updates {
		t := duty.TransitionIn(old.Row, now, sent)
		at := slices.IndexFunc(pools, func(p pool) bool { return p.Table == old.Table })
		switch {
		case len(t.Shared)+len(t.States) == 0:
		case at >= 0:
			pools[at].taken = append(pools[at].taken, old)
		default:
			p := pool{use: use{name: duty.PoolOf(old.Table), compared: true}, Transition: t, taken: []store.RowChange{old}}
			p.Table = old.Table
			pools = append(pools, p.freeBy(p.comparedColumns(t.States, s, nil), c))
		}
	}
	return pools
}

// freeBy returns the pool with other columns for its state.
func (p pool) freeBy(columns []string, executed Changes) pool {
	p.state = columns
	p.Is = p.level(executed)
	return p
}

// comparedColumns keeps the columns that are work, except for some numbers that have room.
func (p pool) comparedColumns(columns []string, s Service, withRoom []effect.Place) []string {
	return slices.DeleteFunc(slices.Clone(columns), func(column string) bool {
		place := effect.Place{Table: p.Table, Column: column}
		return place.In(s.NotCompared) || slices.Contains(withRoom, place)
	})
}

func (p pool) level(c Changes) (freed float64) {
	for old, now := range c.Updates {
		switch {
		case old.Table != p.Table || p.isFree(old.Row) == p.isFree(now):
		case p.isFree(now):
			freed++
		default:
			freed--
		}
	}
	return freed
}

func (p pool) isFree(row []byte) bool {
	return slices.ContainsFunc(p.state, func(column string) bool {
		return delta.At(row, column).String() == delta.At(p.taken[0].Row, column).String()
	})
}

// isShared is true if each job takes a row of its own.
func (p pool) isShared(steps float64) bool { return p.Step() < 0 && steps == 2 }

// narrow has no edit. Two operations compete for the first free row, however many there are.
func (pool) narrow(Trial) approach { return approach{} }

// widen frees other rows. If the request takes none of them, it may name its row, whose new state then stops a retry.
func (p pool) widen(ctx context.Context, r *roomSearch) conclusion {
	if len(p.taken[0].Key) == 0 || !r.isGuessed(p.name) {
		return untried
	}
	withRoom := slices.Clone(r.unlimited)
	for _, kept := range r.rooms {
		withRoom = append(withRoom, kept.usage().Place)
	}
	p = p.freeBy(p.comparedColumns(p.Shared, r.service, r.unlimited), r.plain.Rows)
	if p.level(r.retried.Rows) < p.Is { // the retry has found a free row
		return ruledOut
	}
	takesOthers := p.reopen(ctx, r)
	switch {
	case takesOthers, len(p.comparedColumns(p.States, r.service, withRoom)) == 0:
		return ruledOut
	case !r.mayLackRows():
		return untried
	case p.isNamed(ctx, r):
		return explainsKind
	}
	return unclear
}

// reopen gives other rows the free state. It reports whether an execution takes them when its own rows are gone.
// They replace the room that was made in single rows of the table, since an execution may take any row.
func (p pool) reopen(ctx context.Context, r *roomSearch) (takesOthers bool) {
	if p.Step() >= 0 || len(p.taken) > capture.MostReopened {
		return false
	}
	elsewhere := slices.DeleteFunc(slices.Clone(r.rooms), func(kept room) bool {
		return kept.usage().Table == p.Table && kept.usage().Column != ""
	})
	edit := capture.Reopen{Group: byKey(p.taken[0]), Columns: p.Shared}
	reopened := r.trialWith(elsewhere).with(edit)
	if r.mayLackRows() {
		onlyOthers := reopened
		for _, row := range p.taken {
			onlyOthers = onlyOthers.with(capture.Delete{Group: byKey(row)})
		}
		takesOthers = r.run(ctx, onlyOthers.sending(0)).succeeded() && r.move(ctx, onlyOthers, p).moves()
		if !takesOthers {
			return false
		}
	}
	m := r.move(ctx, reopened, p)
	if !m.moves() || !takesOthers && m.from == 0 {
		return false
	}
	r.rooms = elsewhere
	r.keep(room{limit: p, edits: []capture.Edit{edit}})
	return takesOthers
}

// isNamed reports whether an execution finds its row by the key, by a unique column, or by a value that it clears.
// The request need not hold that value: a session or another row may lead to it.
func (p pool) isNamed(ctx context.Context, r *roomSearch) bool {
	key := p.taken[0].Key
	needs := func(column string) bool { return p.missesRenamed(ctx, r, column) }
	if !slices.ContainsFunc(key, func(column string) bool { return !needs(column) }) {
		return true
	}
	rows, err := r.runner.Rows(ctx)
	if err != nil {
		return false
	}
	unique, _ := rows.UniqueColumns(ctx, p.Table) // without them, the doubt stays
	unique = slices.DeleteFunc(unique, func(column string) bool { return slices.Contains(key, column) })
	return slices.ContainsFunc(slices.Concat(unique, p.Cleared), needs)
}

// missesRenamed reports whether an execution leaves its row alone, once the row has another value in a column.
func (p pool) missesRenamed(ctx context.Context, r *roomSearch, column string) bool {
	if delta.At(p.taken[0].Row, column).String() == "" {
		return false
	}
	t := r.trialWith(nil).with(capture.Rename{Group: byKey(p.taken[0]), Column: column})
	renamed := r.run(ctx, t)
	if !renamed.Played {
		return false
	}
	executed := r.run(ctx, t.sending(0))
	return !r.isRateLimited(executed) && slices.ContainsFunc(renamed.Rows, func(was store.RowChange) bool {
		isSame := func(now store.RowChange) bool { return now.Added && bytes.Equal(now.Row, was.Row) }
		return was.Added && was.Table == p.Table && slices.ContainsFunc(executed.Rows, isSame)
	})
}
