package invariant

import (
	"cmp"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	harms "github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// This file gives violations the names by which a target file accepts them.

func nameOfDifference(d effect.Difference) string {
	switch place := d.Place.String(); {
	case d.During == effect.Refusal:
		return harms.Failing(idExecutedNotRefused, place)
	case !d.More:
		return harms.Lost(place)
	case d.During == effect.Repetition:
		return harms.DoubledOnRetry(place)
	default:
		return harms.Doubled(place)
	}
}

// nameOfExecutions names several executions under one key by their first row.
func nameOfExecutions(first history.Row) string {
	if first.Table == "calls" && first.In == "" {
		return nameOfCalls(first.Fields["call"])
	}
	return harms.Doubled(cmp.Or(first.In, first.Table))
}

func nameOfCalls(kinds ...string) (names string) {
	for _, kind := range kinds {
		names = harms.JoinNames(names, harms.Doubled(kind))
	}
	return names
}

func nameOfLoss(charge bool) string {
	if charge {
		return harms.Lost("charges")
	}
	return harms.Lost("work")
}

func nameOfFailure(check, way string) string { return harms.Failing(check, way) }

// namesOf are the harms of all proven differences that fail some checks.
func (v effectVerdict) namesOf(checks ...string) (names string) {
	for _, id := range checks {
		for _, found := range v.violations[id] {
			names = harms.JoinNames(names, found.Harms)
		}
	}
	return names
}

// nameAll gives the first counterexample the harms of all, since only that one becomes a finding.
func (r *checked) nameAll(id string, effects effectVerdict) {
	if len(r.violations) == 0 {
		return
	}
	names := effects.namesOf(id)
	for _, name := range r.harms {
		names = harms.JoinNames(names, cmp.Or(name, id))
	}
	if names != id {
		r.violations[0].Harms = names
	}
	for _, name := range r.inTurn {
		r.violations[0].AfterFailure = harms.JoinNames(r.violations[0].AfterFailure, cmp.Or(name, id))
	}
}

// nameEffects adds the harms in the changes of a schedule whose verdict is decided without them.
func (j *Judgement) nameEffects(controls *effect.Model, w effect.Window) {
	if w.Open == 2 && (schedule.Outcome{Violated: j.Violated}).Breaks(idAtMostOnce) { // the window allows for both executions
		w.Open = 1
	}
	j.nameAlso(judgeEffects(controls.Compare(w)).namesOf(effectInvariants...))
}

// nameAlso adds harms to the first costly violation, which stands for them.
func (j *Judgement) nameAlso(names string) {
	for i, v := range j.Violated {
		if !v.Minor && names != "" {
			j.Violated[i].Harms = harms.JoinNames(cmp.Or(v.Harms, v.Invariant), names)
			return
		}
	}
}
