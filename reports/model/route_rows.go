package model

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// RouteRow is what the load of some runs has shown about one route.
type RouteRow struct {
	Route, Keys, Doubled, Lost, Errors string
	P99                                string // the highest of the runs, from sending to the answer
	Harmed                             bool
}

// RouteRows sums the runs of a user's service up by route. It is nil for a single route.
func RouteRows(runs ...verdict.Run) (rows []RouteRow) {
	var names []string
	byName := map[string][]verdict.Endpoint{}
	for _, run := range runs {
		for _, e := range run.Endpoints {
			if run.Target != "" && !slices.Contains(names, e.Endpoint) {
				names = append(names, e.Endpoint)
			}
			byName[e.Endpoint] = append(byName[e.Endpoint], e)
		}
	}
	isCounted := func(name string) bool { // older runs lack the numbers
		return slices.ContainsFunc(byName[name], func(e verdict.Endpoint) bool { return e.Keys > 0 })
	}
	if len(names) < 2 || !slices.ContainsFunc(names, isCounted) {
		return nil
	}
	slices.Sort(names)
	for _, name := range names {
		rows = append(rows, newRouteRow(name, byName[name]))
	}
	return rows
}

func newRouteRow(name string, parts []verdict.Endpoint) RouteRow {
	var keys, errors int64
	var p99 time.Duration
	var doubled, lost []*int64
	for _, e := range parts {
		keys, errors, doubled, lost = keys+e.Keys, errors+e.Errors, append(doubled, e.Doubled), append(lost, e.Lost)
		if e.P99.Known {
			p99 = max(p99, e.P99.Value)
		}
	}
	row := RouteRow{Route: name, Keys: "–", Errors: wording.Count(errors), P99: "–"}
	if keys > 0 {
		row.Keys = wording.Count(keys)
	}
	if p99 > 0 {
		row.P99 = wording.Duration(p99)
	}
	row.Doubled, row.Lost = row.sum(doubled), row.sum(lost)
	return row
}

// sum shows 0 only if each run knows that.
func (r *RouteRow) sum(counts []*int64) string {
	var total int64
	for _, n := range counts {
		if n != nil {
			total += *n
		}
	}
	if total == 0 && slices.Contains(counts, nil) {
		return "–"
	}
	r.Harmed = r.Harmed || total > 0
	return wording.Count(total)
}
