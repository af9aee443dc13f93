package service

import (
	"context"
	"math"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// notEffects are tables that get a row for each request in right services too.
var notEffects = regexp.MustCompile(`(?i)(^|_)(logs?|audits?|trails?|requests?|access|history|attempts?|hits?|visits?|sessions?|metrics?|stats?|activit(y|ies)|calls?|traces?|replays?|retr(y|ies)|responses?|nonces?|idempotency|cache|limits?|limiters?|throttles?|buckets?)(_|$)`)

var capital = regexp.MustCompile(`([a-z])([A-Z])`)

// IsRequestLog tells by its name whether a table may get a row for each request.
func IsRequestLog(table string) bool {
	return notEffects.MatchString(capital.ReplaceAllString(table, "${1}_$2"))
}

// repeatedInRows finds dates, and numbers in texts and JSON, that each repetition of a request changed in the same way. No total shows them. looks are the tables
// before the first request and after each, and perhaps once more after a while.
func repeatedInRows(looks []map[string]evidence.Table, totals evidence.Totals, t target.Target) (found []evidence.Repeated) {
	var changes []map[evidence.Sum]rowChange
	for n := range len(looks) - 1 {
		changes = append(changes, changedRows(looks[n], looks[n+1], n == 0))
	}
	found = takenRows(looks[1:4], t)
	for p, again := range changes[1] {
		once, idle := changes[0][p], len(changes) > 3 && changes[3][p].by != 0
		_, summed := totals[p]
		r := evidence.Repeated{Table: p.Table, Column: p.Column, By: again.by, Days: again.days}
		switch {
		case !again.sameAs(changes[2][p]) || idle || !t.InComparison(p.Table, p.Column):
			continue
		case again.days:
		case summed || once.by == 0 || !IsPossibleAmount(p, t, nil) || namesRow.MatchString(p.Column) || math.Abs(again.by) == 1 && !strings.HasSuffix(p.Column, evidence.Length): // counters are usual in JSON
			continue
		case !again.sameAs(once):
			r.First = once.by
		}
		found = append(found, r)
	}
	return found
}

// embeddedAmounts finds the dates, and the numbers in texts and JSON, that a request has changed in rows that were there before.
func embeddedAmounts(before, after map[string]evidence.Table, totals evidence.Totals, t target.Target) (found []evidence.Sum) {
	for p, change := range changedRows(before, after, false) {
		_, summed := totals[p]
		by := math.Abs(change.by)
		switch {
		case IsRequestLog(p.Table):
		case change.days && by > 0.9:
			p.Days = by
			found = append(found, p)
		case !change.days && !summed && by != 1 && IsPossibleAmount(p, t, nil) && !namesRow.MatchString(p.Column): // counters are usual in JSON
			found = append(found, p)
		}
	}
	return found
}

// takenRows finds tables in which two requests have each changed or deleted another row, such as a seat that is sold. Numbers and times do not count here.
func takenRows(looks []map[string]evidence.Table, t target.Target) (found []evidence.Repeated) {
	first, second := taken(looks[0], looks[1]), taken(looks[1], looks[2])
	for p, rows := range second {
		before := first[p]
		for row := range before {
			delete(rows, row)
		}
		if len(before) > 0 && len(rows) > 0 && !IsRequestLog(p.Table) && t.InComparison(p.Table, p.Column) {
			how := "changed"
			if p.Column == "" {
				how = "deleted"
			}
			found = append(found, evidence.Repeated{Table: p.Table, Column: p.Column, Taken: how})
		}
	}
	return found
}

// taken returns the rows in which each column has changed, and under the table alone those that were deleted while none came.
func taken(before, after map[string]evidence.Table) map[evidence.Sum]map[string]bool {
	changed := map[evidence.Sum]map[string]bool{}
	add := func(table, column, row string) {
		p := evidence.Sum{Table: table, Column: column}
		if changed[p] == nil {
			changed[p] = map[string]bool{}
		}
		changed[p][row] = true
	}
	for name, table := range before {
		now := map[string]map[string]string{}
		for _, row := range after[name].Rows {
			now[row.Key] = row.Values
		}
		for _, row := range table.Rows {
			is, kept := now[row.Key]
			switch {
			case row.Key == "":
			case !kept && len(now) < len(table.Rows):
				add(name, "", row.Key)
			case kept:
				for column := range is {
					_, _, wasAmount := evidence.AmountOrTime(row.Values[column])
					_, _, isAmount := evidence.AmountOrTime(is[column])
					if is[column] != row.Values[column] && !(wasAmount && isAmount) {
						add(name, column, row.Key)
					}
				}
			}
		}
	}
	return changed
}

// namesRow finds columns whose numbers only name something.
var namesRow = regexp.MustCompile(`(^|[_.])[iI][dD]$|I[dD]$`)

// rowChange is what a repeated request changed in a row that was there before.
type rowChange struct {
	by   float64
	days bool
}

// changedRows finds the dates and numbers that changed in rows that were there before. With created, those in new rows have changed from 0.
func changedRows(before, after map[string]evidence.Table, created bool) map[evidence.Sum]rowChange {
	changed := map[evidence.Sum]rowChange{}
	for name, table := range after {
		old := map[string]map[string]string{}
		for _, row := range before[name].Rows {
			old[row.Key] = row.Values
		}
		for _, row := range table.Rows {
			was := old[row.Key]
			if row.Key == "" || was == nil && !created {
				continue
			}
			for column, value := range row.Values {
				if value == was[column] {
					continue
				}
				then := evidence.ValuesByPath(was[column])
				for path, now := range evidence.ValuesByPath(value) {
					if was == nil {
						then[path] = "0"
					}
					if by, ok := difference(then[path], now); ok {
						changed[evidence.Sum{Table: name, Column: column + path}] = by
					}
				}
			}
		}
	}
	return changed
}

// difference is by how much a value changed. A time that moved by less than an hour only says when something happened.
func difference(was, is string) (change rowChange, ok bool) {
	const hour = 1.0 / 24
	old, oldDays, known := evidence.AmountOrTime(was)
	now, days, too := evidence.AmountOrTime(is)
	change = rowChange{by: now - old, days: days}
	return change, known && too && days == oldDays && change.by != 0 && (!days || math.Abs(change.by) >= hour)
}

// sameAs tells whether two repetitions changed something in the same way. A month has 28 days or 31.
func (c rowChange) sameAs(other rowChange) bool {
	if c.days {
		return other.days && c.by/other.by > 0.85 && c.by/other.by < 1.18
	}
	return !other.days && math.Abs(c.by-other.by) < 1e-6
}

func ReadTables(ctx context.Context, bed *testbed.Testbed, names []string) map[string]evidence.Table {
	if len(names) == 0 {
		return nil
	}
	tables, _ := bed.Stores().ReadTables(ctx, names) // CheckRepeated has said so if the database cannot be read
	return tables
}
