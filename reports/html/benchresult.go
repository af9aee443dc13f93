package html

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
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
		s := standing(strategy, settings, ofRequests)
		if claim := standing(strategy, settings, ofClaim); claim != "" && claim != s {
			s += " (the claim alone is " + claim + ")"
		}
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
		row, found := s.Row(reference)
		if !found {
			continue
		}
		speed := row.Keys + " keys a second"
		if row.Lead != wording.Dash {
			speed += " at a " + s.Lead + " of " + strings.TrimSuffix(row.Lead, "*")
		}
		if slices.ContainsFunc(settings, func(other model.BenchSetting) bool {
			_, measured := other.Row(reference)
			return measured && other.Setting != s.Setting
		}) {
			speed += " in its first setting"
		}
		return speed
	}
	return ""
}

func ofRequests(row model.BenchRow) []bench.Verdict {
	return slices.Compact([]bench.Verdict{row.KeysVerdict, row.LeadVerdict})
}

func ofClaim(row model.BenchRow) []bench.Verdict {
	if row.ClaimBy == wording.Dash {
		return nil
	}
	return []bench.Verdict{row.ClaimVerdict}
}

// standing sums up some verdicts on a strategy; "" if that was not measured.
func standing(strategy string, settings []model.BenchSetting, verdicts func(model.BenchRow) []bench.Verdict) string {
	measured, seen := 0, map[bench.Verdict]int{} // settings
	for _, s := range settings {
		if row, found := s.Row(strategy); found && verdicts(row) != nil {
			measured++
			for _, v := range verdicts(row) {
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
