package duty

import (
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Two equal requests wait for each other at their first lock, which hides whether a later read needs a lock of its own.

// SharedRead is a read without a lock that two requests make alike.
type SharedRead struct {
	Step    string
	Of      string
	Behind  []string // the steps before it with a lock that both requests take
	Written bool     // they write to the same thing later
	Foreign bool     // they change the row that they have read, and none of those locks can be on it

	locked Words // what those locks name
}

const locking = schedule.Locks | schedule.Deletes

// SharedReads takes the steps of each request when it runs alone.
func SharedReads(first, second []schedule.Step) (reads []SharedRead) {
	var locks []schedule.Step
	for n, s := range first {
		if slices.ContainsFunc(second, func(other schedule.Step) bool { return locksAlike(s, other) }) {
			locks = append(locks, s)
			continue
		}
		if !slices.ContainsFunc(second, func(other schedule.Step) bool { return textOf(other) == textOf(s) }) {
			continue
		}
		for _, u := range s.Footprint.Uses {
			if u.As&schedule.Sees == 0 {
				continue
			}
			read := SharedRead{Step: textOf(s), Of: u.Of, Foreign: uses(first[n+1:], u, locking) && !uses(locks, u, locking)}
			read.locked = namedByLocks(locks)
			read.Written = uses(first[n+1:], schedule.Use{Of: u.Of}, schedule.Writes)
			for _, lock := range locks {
				read.Behind = append(read.Behind, textOf(lock))
			}
			reads = append(reads, read)
		}
	}
	return reads
}

// Sheltered keeps the reads that come behind a lock, and before a write.
func Sheltered(reads []SharedRead) []SharedRead {
	return slices.DeleteFunc(slices.Clone(reads), func(r SharedRead) bool { return !r.FollowsLock() || !r.Written })
}

// FollowsLock reports whether the requests wait for each other before the read.
func (r SharedRead) FollowsLock() bool { return len(r.Behind) > 0 }

// IsExposedIn reports whether another pair of requests makes the same read behind fewer common locks.
func (r SharedRead) IsExposedIn(reads []SharedRead) bool {
	return slices.ContainsFunc(reads, func(other SharedRead) bool {
		return other.Step == r.Step && len(other.Behind) < len(r.Behind)
	})
}

// IsAmong reports whether one of some steps is that read.
func (r SharedRead) IsAmong(steps []schedule.Step) bool {
	return slices.ContainsFunc(steps, func(s schedule.Step) bool { return textOf(s) == r.Step })
}

// Lasting has the texts and numbers of a row that an update keeps, by their columns. Only these can name the row.
func Lasting(old, now []byte) map[string]string {
	values, later := map[string]string{}, delta.Columns(now)
	for column, value := range delta.Columns(old) {
		if (value.IsText() || delta.IsDecimal(value.JSON())) && later[column].JSON() == value.JSON() {
			values[column] = value.String()
		}
	}
	return values
}

// FollowsLockOfOnly reports whether the locks before the read name one row of a table, and not another. It is false for
// a lock on both, on what they have in common, or on everything.
func (r SharedRead) FollowsLockOfOnly(one map[string]string, other []byte) (only bool) {
	others := delta.Columns(other)
	for column, value := range one {
		theirs := others[column].String()
		if value == theirs || !r.locked[folded(value)] {
			continue
		}
		if r.locked[folded(theirs)] {
			return false
		}
		only = true
	}
	return only
}

// namesNoRow matches a placeholder, or a count of rows.
var namesNoRow = regexp.MustCompile(`(?i)\$\d+|\blimit \d+`)

// namedByLocks takes the text of a step only if its footprint names no rows.
func namedByLocks(steps []schedule.Step) Words {
	var texts []string
	for _, s := range steps {
		var rows []string
		for _, u := range s.Footprint.Uses {
			if u.As&locking != 0 {
				rows = append(rows, u.Rows)
			}
		}
		if len(rows) > 0 && strings.Join(rows, "") == "" {
			rows = []string{namesNoRow.ReplaceAllString(textOf(s), "")}
		}
		texts = append(texts, rows...)
	}
	return WordsIn(folded(strings.Join(texts, " ")))
}

// folded gives all spellings of a UUID one form.
func folded(text string) string { return strings.ToLower(strings.ReplaceAll(text, "-", "")) }

// textOf has the rows too, since a parameter may be binary.
func textOf(s schedule.Step) string {
	parts := append([]string{s.SQL}, s.Params...)
	for _, u := range s.Footprint.Uses {
		parts = append(parts, u.Rows)
	}
	return strings.Join(parts, " ")
}

// locksAlike compares the texts of two steps if their footprints name no rows.
func locksAlike(s, other schedule.Step) bool {
	return slices.ContainsFunc(s.Footprint.Uses, func(u schedule.Use) bool {
		return u.As&locking != 0 && slices.Contains(other.Footprint.Uses, u) && (u.Rows != "" || textOf(s) == textOf(other))
	})
}

// uses reports whether a step may use some rows in one of some ways.
func uses(steps []schedule.Step, rows schedule.Use, as schedule.Access) bool {
	return slices.ContainsFunc(steps, func(s schedule.Step) bool {
		return slices.ContainsFunc(s.Footprint.Uses, func(u schedule.Use) bool {
			return u.Of == rows.Of && u.As&as != 0 && (u.Rows == rows.Rows || u.Rows == "" || rows.Rows == "")
		})
	})
}
