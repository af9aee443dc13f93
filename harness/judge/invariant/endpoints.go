package invariant

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// endpoints sums a run up by what was asked. The zero value is empty and ready.
type endpoints struct {
	list  []verdict.Endpoint
	named map[string]int32 // places in list, by route, or by method and path where the contract has none
	ofOp  keyIndex
}

// add finds the endpoint of an operation. A route of the contract is one endpoint, whatever ids are in the path.
func (e *endpoints) add(c contract.Contract, o *history.Operation) {
	if e.named == nil {
		e.named = map[string]int32{}
	}
	place, known := e.named[o.Route]
	if !known {
		id := o.Method + " " + o.Path
		name := id
		if route, stated := c.Route(o.Route); stated {
			id, name = o.Route, route.Scope()
		}
		if place, known = e.named[id]; !known {
			place = int32(len(e.list))
			e.named[id] = place
			e.list = append(e.list, verdict.Endpoint{Route: o.Route, Endpoint: name, Ended: map[string]int64{}})
		}
	}
	e.ofOp.put(o.ID, place)
}

// begin counts an operation for its endpoint.
func (e *endpoints) begin(op int64) {
	if place := e.ofOp.of(op); place >= 0 {
		e.list[place].Operations++
	}
}

// count adds a new key or an error of an operation to its endpoint.
func (e *endpoints) count(op int64, isNewKey, isError bool) {
	if place := e.ofOp.of(op); place >= 0 {
		e.list[place].Keys += int64(ones(isNewKey))
		e.list[place].Errors += int64(ones(isError))
	}
}

// addHarms gives each protected route its doubled and its lost operations.
func addHarms(rows []verdict.Endpoint, c contract.Contract, findings []verdict.Finding) {
	for i := range rows {
		row := &rows[i]
		if route, stated := c.Route(row.Route); stated && route.Tier == contract.TierNone {
			row.Keys = 0
			continue
		}
		row.Doubled, row.Lost = violationsAt(row.Endpoint, "at-most-once", findings), violationsAt(row.Endpoint, "acked-durable", findings)
	}
}

// keysOfRoutes sums the rows up. The keys that the plan gives to reads count only if a run has no others.
func keysOfRoutes(rows []verdict.Endpoint, all int64) (sum int64) {
	for _, row := range rows {
		sum += row.Keys
	}
	return min(all, cmp.Or(sum, all))
}

// namesEachKey reports whether a finding leaves nothing open, and its violations name their routes and keys.
func namesEachKey(f verdict.Finding) bool {
	lacksKey := func(v violation) bool { return v.Key == "" }
	return f.Why == "" && !slices.Contains(f.Routes, "") && !slices.ContainsFunc(f.Violations, lacksKey)
}

// violationsAt counts those of a check at a route. It is nil if the number is not known.
func violationsAt(route, check string, findings []verdict.Finding) *int64 {
	for _, f := range findings {
		at := slices.Index(f.Routes, route)
		switch {
		case f.Invariant != check:
		case at >= 0:
			return &f.PerRoute[at]
		case f.Status == result.Held, f.Status == result.Violated && namesEachKey(f):
			return new(int64)
		}
	}
	return nil
}

// table counts the attempts. Their times are those of the latency series: of answered attempts, without the retries
// after the workload.
func (e *endpoints) table(marks *marks, names *outcomeNames) []verdict.Endpoint {
	for m := range marks.all() {
		if m.endpoint < 0 { // of an operation that was not planned
			continue
		}
		row := &e.list[m.endpoint]
		row.Attempts++
		row.Ended[(*names)[m.ended]]++
	}
	took := marks.group(len(e.list), func(m mark) (int, int64, bool) {
		return int(m.endpoint), m.took, m.endpoint >= 0 && m.status != 0 && m.timed
	})
	for i := range e.list {
		row := &e.list[i]
		row.P50, row.P99, row.Max = stats.Exact(took[i])
	}
	return e.list
}
