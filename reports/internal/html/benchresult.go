package html

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/internal/model"
	"github.com/idemstorm/idemstorm/reports/internal/wording"
)

// benchResult says in one sentence how the strategies compare with the reference.
func benchResult(r bench.Result, settings []model.BenchSetting) string {
	reference := r.Grid.Reference()
	speed := referenceSpeed(reference, settings)
	if speed == "" {
		return "There is no result, because " + reference + " was not measured."
	}
	var standings []string
	strategies := map[string][]string{} // by standing
	for _, strategy := range r.Grid.Strategies[1:] {
		s := standing(strategy, settings)
		if s != "" && strategies[s] == nil {
			standings = append(standings, s)
		}
		strategies[s] = append(strategies[s], strategy)
	}
	if len(standings) == 0 {
		return reference + " handled " + speed + "."
	}
	var clauses []string
	for _, s := range standings {
		names, verb := strategies[s], " is "
		if last := len(names) - 1; last > 0 {
			names, verb = []string{strings.Join(names[:last], ", "), names[last]}, " are "
		}
		clauses = append(clauses, strings.Join(names, " and ")+verb+s)
	}
	return fmt.Sprintf("Compared with %s, which handled %s, %s.", reference, speed, strings.Join(clauses, "; "))
}

// referenceSpeed has the figures of the reference in its first setting; "" if it was not measured.
func referenceSpeed(reference string, settings []model.BenchSetting) string {
	for _, s := range settings {
		row, found := Row(s, reference)
		if !found {
			continue
		}
		speed := row.Keys + " keys a second"
		if row.Lead != wording.Dash {
			speed += " at a " + s.Lead + " of " + strings.TrimSuffix(row.Lead, "*")
		}
		if len(settings) > 1 {
			speed += " in its first setting"
		}
		return speed
	}
	return ""
}

// standing sums up the verdicts on the throughput and the latency of a strategy; "" if it was not measured.
func standing(strategy string, settings []model.BenchSetting) string {
	measured, seen := 0, map[bench.Verdict]int{} // settings
	for _, s := range settings {
		if row, found := Row(s, strategy); found {
			measured++
			for _, v := range slices.Compact(slices.Clone(row.Verdicts)) {
				seen[v]++
			}
		}
	}
	where := func(v bench.Verdict) string {
		if measured == 1 {
			return ""
		}
		return fmt.Sprintf(" in %d of %d settings", seen[v], measured)
	}
	switch {
	case measured == 0:
		return ""
	case seen[bench.Better] > 0 && seen[bench.Worse] > 0:
		return "partly faster and partly slower"
	case seen[bench.Better] > 0:
		return "faster" + where(bench.Better)
	case seen[bench.Worse] > 0:
		return "slower" + where(bench.Worse)
	case seen[bench.WithinNoise] > 0:
		return "within the noise"
	}
	return "not judged, for lack of runs"
}

func Row(s model.BenchSetting, series string) (row model.BenchRow, found bool) {
	if i := slices.IndexFunc(s.Rows, func(row model.BenchRow) bool { return row.Series == series }); i >= 0 {
		return s.Rows[i], true
	}
	return row, false
}

// ServiceSpeed says in one sentence how long a service takes; "" if that is not known.
func ServiceSpeed(m bench.Measured) string {
	median := func(kind bench.RequestKind) string {
		l, _ := m.Find(kind)
		return model.PercentileCell(bench.TimesOf(l.Summary), 0.5)
	}
	switch first, replay := median(bench.FirstRequest), median(bench.ReplayRequest); {
	case first == wording.Dash:
		return ""
	case replay == wording.Dash:
		return "At the median, a first request takes " + first + "."
	default:
		return "At the median, a first request takes " + first + ", and a replay " + replay + "."
	}
}
