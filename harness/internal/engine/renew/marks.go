package renew

import (
	"maps"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// mark is one thing that an operation has done. Marks only choose how a service is tested; they judge nothing.
type mark struct {
	table, column string
	detail        string // such as an amount; only operations from the same state have it in common
}

type marks map[mark]bool

// places are the marks that do not depend on the state.
func (m marks) places() marks { return m.where(func(k mark) bool { return k.detail == "" }) }

func (m marks) without(other marks) marks { return m.where(func(k mark) bool { return !other[k] }) }

func (m marks) within(other marks) marks { return m.where(func(k mark) bool { return other[k] }) }

func (m marks) covers(other marks) bool { return len(other.without(m)) == 0 }

func (m marks) where(keep func(mark) bool) marks {
	kept := marks{}
	for k := range m {
		if keep(k) {
			kept[k] = true
		}
	}
	return kept
}

// tables names those of the marks, sorted.
func (m marks) tables() (names []string) {
	for k := range maps.Keys(m.places()) {
		names = append(names, k.table)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// marksOf describes some changes. What expires counts only if nothing else has changed: a cache is filled only once.
func marksOf(changes []effect.Change) marks {
	lasts := slices.ContainsFunc(changes, func(c effect.Change) bool { return !c.Expires })
	m, added := marks{}, map[string]int{}
	for _, c := range changes {
		switch table := c.TableName(); {
		case c.Expires && lasts:
		case c.Old == nil || c.New == nil:
			added[table]++
			m[mark{table: table}], m[mark{table: table, detail: "row " + strconv.Itoa(added[table])}] = true, true
		default:
			for _, u := range updatesOf(c) {
				if m[mark{table: table}] = true; !c.Store.HoldsKeys() { // whose fields may have generated names
					m[mark{table: table, column: u.column}] = true
				}
				if u.by != 0 {
					m[mark{table, u.column, strconv.FormatFloat(u.by, 'g', 9, 64)}] = true
				}
			}
		}
	}
	return m
}

// onlyOverwrites reports whether some changes add no row and move no number. Another value then names no new operation.
func onlyOverwrites(changes []effect.Change) bool {
	return !slices.ContainsFunc(changes, func(c effect.Change) bool {
		return c.Old == nil || c.New == nil || slices.ContainsFunc(updatesOf(c), func(u update) bool { return u.by != 0 })
	})
}

// update is a changed value. by is 0 unless it is a number.
type update struct {
	column   string
	by, left float64
}

// updatesOf lists the values that a change has replaced, apart from times that have moved to the present.
func updatesOf(c effect.Change) (list []update) {
	old := gjson.ParseBytes(c.Old).Map()
	for column, is := range gjson.ParseBytes(c.New).Map() {
		was := old[column]
		if was.Raw == is.Raw || was.Type != gjson.Null && saysToday(is.String()) {
			continue
		}
		u := update{column: column}
		before, failed := strconv.ParseFloat(was.String(), 64)
		if after, err := strconv.ParseFloat(is.String(), 64); err == nil && failed == nil {
			u.by, u.left = after-before, after
		}
		list = append(list, u)
	}
	return list
}

var date = regexp.MustCompile(`^\d{4}-\d\d-\d\d`)

// saysToday reports whether a text is a time of this day in any time zone: a date, or Unix seconds or milliseconds.
func saysToday(text string) bool {
	isNear := func(at time.Time) bool { return time.Since(at).Abs() < 40*time.Hour }
	day, _ := time.Parse(time.DateOnly, date.FindString(text)) // the zero time is far away
	n, _ := strconv.ParseFloat(text, 64)                       // and so is 1970
	return isNear(day) || isNear(time.Unix(int64(n), 0)) || isNear(time.UnixMilli(int64(n)))
}

// executionsOfTest is more than one testbed usually gets.
const executionsOfTest = 5000

// Scarce names a number in a row from which two executions have taken, and which would not last for a test; "" for none.
func Scarce(executions ...[]effect.Change) string {
	takenBy := map[[3]string]int{}
	for n, changes := range executions {
		for _, c := range changes {
			for _, u := range updatesOf(c) {
				if c.Old == nil || u.left < 0 || u.left >= -u.by*executionsOfTest {
					continue
				}
				at := [3]string{c.Table, c.Row, u.column}
				if earlier, taken := takenBy[at]; taken && earlier != n {
					return effect.Place{Table: c.TableName(), Column: u.column}.String()
				}
				takenBy[at] = n
			}
		}
	}
	return ""
}
