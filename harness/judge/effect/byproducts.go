package effect

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// A byproduct is a statistic or a cache that only the first of two equal requests writes, such as the row for today in
// a table of active days. A voucher is also spent only once, beside a log that grows each time. So each of these must
// hold: the repetition saves again what was asked for, it is answered like the first request, and the other change holds
// nothing of the request and has the form of a statistic or a cache.

// byproducts finds the statistics and caches among the changes of an execution.
type byproducts struct {
	declared Declared
	tables   *tableSet
	controls *controlSet
	answers  *answerSet
	rules    *ruleSet
	work     *workSet
}

// UntestedByproducts says what the test of a route that repeats leaves out because of that guess.
func UntestedByproducts(m *Model) (lines []string) {
	for _, a := range m.work.effects() {
		if table := (Place{Table: a.Table}); m.byproducts.isByproduct(a) {
			addLine(&lines, fmt.Sprintf("whether a race or a fault doubles or loses the change of %s, which looks like a statistic or a cache. "+
				"If it is work, write once: [%s]", table, table.Declaration()))
		}
	}
	return lines
}

func (bp *byproducts) isByproduct(a aspect) bool {
	isDeclared := bp.declared.namesOnceIn(a.Table) || slices.Contains(bp.declared.Counted, a.Table)
	isTold := bp.answers.toldTables()[a.Table] || bp.answers.isAnnounced(a.Table)
	if isDeclared || isTold || !bp.tables.stores[a.Table].holdsRows() || !bp.doesAgainWhatIsAsked() {
		return false
	}
	return !slices.ContainsFunc(bp.controls.fresh, func(w *measured) bool {
		return slices.ContainsFunc(w.rows, func(r *row) bool {
			return r.table == a.Table && (r.gone || w.isAskedFor(r) || !isCacheEntry(r, w.End) && !bp.isStatistic(r, w))
		})
	})
}

// doesAgainWhatIsAsked reports whether each repetition is answered like its execution, and adds a row with a value of
// the request or replaces a generated value, as a log-in does with its token.
func (bp *byproducts) doesAgainWhatIsAsked() bool {
	own := bp.controls.ownRepetitions()
	members := func(w *measured) []string { return slices.Sorted(maps.Keys(delta.Columns([]byte(w.Answer)))) }
	return len(own) > 0 && !slices.ContainsFunc(own, func(w *measured) bool {
		savesRequest := func(r *row) bool {
			rows := rowsOf(r.table, added)
			return r.isNew() && r.store.holdsRows() && bp.controls.isUsual(rows) && !bp.rules.exempt(rows) &&
				!bp.rules.mayLog(rows) && w.isAskedFor(r)
		}
		doesWork := slices.ContainsFunc(w.rows, savesRequest) || len(bp.rules.setAnew(byOverwrite)) > 0
		return !doesWork || !slices.Equal(members(w), members(bp.controls.firstOf(w)))
	})
}

// isAskedFor reports whether a row has a value of the request's body. A single character is there by chance.
func (w *measured) isAskedFor(r *row) bool {
	return slices.ContainsFunc(request.BodyFields(w.Request), func(f request.Field) bool {
		inName := r.store.HoldsKeys() && strings.Contains(r.id, f.Value)
		return len(f.Value) > 1 && (inName || r.document().mentions(f.Value))
	})
}

// isCacheEntry reports whether a new row is one document: under a key of its own, or with a deadline.
func isCacheEntry(r *row, now time.Time) bool {
	if r.existed {
		return false
	}
	if r.store.HoldsKeys() {
		return delta.At(r.last, "value").Unwrap().IsDocument()
	}
	record := readRecord(r.last, strings.Trim(r.id, `"`))
	return record.fits && record.endsAfter(now)
}

var dateInName = regexp.MustCompile(`\d{4}-\d\d-\d\d`)

// isStatistic reports whether a row only notes the present day or hour. A new row may also have its id, the time,
// counts that begin, and values that the rows of a repetition have too, such as the id of the user.
func (bp *byproducts) isStatistic(r *row, w *measured) bool {
	if r.store.HoldsKeys() {
		return beginsPresentPeriod(dateInName.FindString(r.id), w.End)
	}
	if r.existed { // a first date, as in cancelled_on, is a state
		isOther := func(c *cell) bool { return !delta.IsTime(c.first) || !beginsPresentPeriod(c.last, w.End) }
		return !slices.ContainsFunc(slices.Collect(maps.Values(r.cells)), isOther)
	}
	hasPeriod, now := false, w.now
	for _, text := range r.document().values() {
		isRepeated := func(again *row) bool { return again.document().hasMember(text) }
		switch {
		case beginsPresentPeriod(text, w.End):
			hasPeriod = true
		case text == strings.Trim(r.id, `"`), text == "0", text == "1", now.says(delta.Parse(text)):
		case !slices.ContainsFunc(bp.controls.repetitions[0].rows, isRepeated):
			return false
		}
	}
	return hasPeriod
}

// beginsPresentPeriod reports whether a text is a date or a full hour within the last month, in any zone.
func beginsPresentPeriod(text string, now time.Time) bool {
	const month, farthestZone = 32 * 24 * time.Hour, 14 * time.Hour
	at, isTime := delta.Time(text)
	return isTime && at.Equal(at.Truncate(time.Hour)) && at.After(now.Add(-month)) && at.Before(now.Add(farthestZone))
}

// guardsNothing reports whether a repetition leaves out nothing but byproducts.
func (bp *byproducts) guardsNothing() bool {
	return !slices.ContainsFunc(bp.work.effects(), func(a aspect) bool { return !bp.isTimeOfAttempt(a) && !bp.isByproduct(a) })
}

// isTimeOfAttempt reports whether an execution sets a first time, such as last_login, which a repetition replaces with
// its own. A repetition leaves paid_at alone.
func (bp *byproducts) isTimeOfAttempt(a aspect) bool {
	return a.quantity == changed && slices.Contains(bp.rules.setAnew(byClock), a.Place.String())
}
