package model

import (
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// CostTable is the answer of a benchmark of services: a row for each route, and below it its slowest statement. A route
// that has executed a key twice gets none.
func CostTable(r bench.Result) ServiceTable {
	t := NewServiceTable("route", "p50", "a key adds", "claim", "slowest")
	if len(r.Service.Targets) > 1 {
		t.Columns = append(t.Columns, Column{Head: "against baseline", Right: true})
	}
	for _, route := range r.Routes() {
		m := route.Service.Targets[0]
		first, isMeasured := m.Find(bench.FirstRequest)
		if m.Once.Status == result.Violated || !isMeasured && len(m.Traces) == 0 {
			continue
		}
		cells := make([]string, len(t.Columns)-1)
		cells[0], cells[1], cells[2] = PercentileCell(bench.TimesOf(first.Summary), 0.5), wording.Dash, wording.Dash
		keyless, _ := m.Find(bench.KeylessRequest)
		if e := first.Against(keyless); e.Ratio.Runs > 0 {
			cells[1] = signedTime(scaled(keyless.Typical(), e.Ratio.Value-1))
		}
		if claim := m.ClaimTime(); claim > 0 {
			cells[2] = wording.Duration(claim)
		}
		for _, c := range route.Service.Changes() {
			if c.Kind == bench.FirstRequest {
				cells[4] = EffectText(c.Effect)
			}
		}
		t.Add(routeOfBench(m), cells)
		if s, found := m.Slowest(); found {
			cells = make([]string, len(cells))
			cells[3] = wording.Duration(s.Times.Median())
			t.Add("  "+wording.Cut(s.Text, 120), cells)
		}
	}
	return t
}

// routeOfBench names the route. Earlier releases have not saved it.
func routeOfBench(m bench.Measured) string {
	if m.Route == "" {
		return m.Name
	}
	return m.Route
}

// ofRoute begins a text with the name of its route, if the benchmark has several.
func ofRoute(all, route bench.Result, text string) string {
	if len(all.Further) == 0 {
		return text
	}
	return routeOfBench(route.Service.Targets[0]) + ": " + text
}
