package model

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// KeepOwnLimits shortens the coverage of a short test for the terminal.
//
// The check and the variations compare the service with its target file, so the user can remove their limits: for
// example with effects_within. The other limits belong to the searches, such as a crash point that equals another
// one. Those are only counted.
func (v *Test) KeepOwnLimits() {
	if v.Depth != combined.Short {
		return
	}
	own := v.Result
	own.Stages = slices.DeleteFunc(slices.Clone(own.Stages), func(s combined.Stage) bool {
		return s.Name != "check" && s.Varied == nil
	})
	judged := own.Judge()
	lines := Coverage(judged.Assumed, judged.NotChecked)
	isOfSearch := func(line string) bool { return !slices.Contains(lines, line) }
	v.Assumptions = len(slices.DeleteFunc(slices.Clone(v.Coverage[:v.Assumptions]), isOfSearch))
	v.searchLimits = len(v.Coverage)
	v.Coverage = slices.DeleteFunc(slices.Clone(v.Coverage), isOfSearch)
	v.searchLimits -= len(v.Coverage)
}

// SearchLimitsLine counts what KeepOwnLimits has left out. It is "" if that is nothing.
func (v Test) SearchLimitsLine() string {
	if v.searchLimits == 0 {
		return ""
	}
	return "The report lists " + wording.CountOf(v.searchLimits, "limit", "limits") + " of the search."
}
