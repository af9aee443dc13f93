package crashes

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
)

// joinParts makes one result of the crash points of one job that have run in parts. After a violation, only the part
// that found it says what was left out.
func joinParts(parts []schedule.CrashResult) (whole schedule.CrashResult) {
	violated := slices.ContainsFunc(parts, func(r schedule.CrashResult) bool { return r.Violating > 0 })
	longest := slices.MaxFunc(parts, func(a, b schedule.CrashResult) int { return len(a.Steps) - len(b.Steps) })
	whole.Name, whole.Actors, whole.Steps = longest.Name, longest.Actors, slices.Clone(longest.Steps)
	for _, part := range parts {
		if len(part.Actors) > len(whole.Actors) {
			whole.Actors = part.Actors
		}
		var places []int
		whole.Steps, places = joinSteps(whole.Steps, part.Steps)
		for _, p := range part.Points {
			p.Step = places[p.Step-1] + 1
			whole.Points = append(whole.Points, p)
		}
		for _, v := range part.Afterwards {
			if !(schedule.Outcome{Violated: whole.Afterwards}).Breaks(v.Invariant) {
				whole.Afterwards = append(whole.Afterwards, v)
			}
		}
		if !violated || part.Violating > 0 {
			whole.NotChecked = schedule.AddNew(whole.NotChecked, part.NotChecked...)
		}
		whole.SetDoubts(whole.Doubts().Add(part.Doubts()))
		whole.Ledger, whole.Assumed = whole.Ledger.Add(part.Ledger...), schedule.AddNew(whole.Assumed, part.Assumed...)
		whole.Network = whole.Network.Or(part.Network)
		whole.Notes = schedule.AddNew(whole.Notes, part.Notes...)
		whole.Violating, whole.Took = whole.Violating+part.Violating, max(whole.Took, part.Took)
	}
	slices.SortStableFunc(whole.Points, func(a, b schedule.CrashPoint) int { return a.Step - b.Step })
	return whole
}

// joinSteps finds the steps of a part among all, whatever their values are, and appends those that are not there.
func joinSteps(all, part []schedule.Step) (joined []schedule.Step, places []int) {
	form := statement.StepForm
	for _, step := range part {
		at := 0
		for at < len(all) && (slices.Contains(places, at) || all[at].Actor != step.Actor || all[at].Kind != step.Kind || form(all[at]) != form(step)) {
			at++
		}
		if places = append(places, at); at == len(all) {
			all = append(all, step)
		}
		all[at].Source = cmp.Or(all[at].Source, step.Source)
	}
	return all, places
}

// doublesOrLoses reports whether a crash point shows doubled or lost work.
func doublesOrLoses(r schedule.CrashResult) bool {
	return slices.ContainsFunc(r.Points, func(p schedule.CrashPoint) bool { return result.DoublesOrLoses(p.Outcome.Violated...) })
}
