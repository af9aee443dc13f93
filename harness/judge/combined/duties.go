package combined

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// execution is that of one route, with what all its stages have shown; nil if the test has no duties.
func (r Result) execution() *duty.Execution {
	if len(r.Stages) == 0 || r.Stages[0].Execution == nil {
		return nil
	}
	e := *r.Stages[0].Execution
	for _, s := range r.Stages {
		e.Outwaits, e.Shown = e.Outwaits || s.Outwaited, e.Shown.With(s.Shown)
		e.Gaps = schedule.AddNew(e.Gaps, s.Gaps...)
	}
	return &e
}

// duties lists those of one route, each with what has become of it.
func (r Result) duties() []duty.Duty {
	execution := r.execution()
	if execution == nil {
		return nil
	}
	duties := duty.Of(*execution)
	for i := range duties {
		d := &duties[i]
		usual := r.usualStage(*d)
		d.Stage = cmp.Or(usual.Name, d.Stage)
		switch {
		case slices.ContainsFunc(r.Stages, func(s Stage) bool { return d.IsAmong(s.Did) && !s.cutShort() }):
			d.Status, d.Why = duty.Done, ""
		case usual.Skipped:
			d.Status, d.Why = duty.Declined, "--skip leaves it out"
		case slices.Contains(r.Declined, string(d.Kind)):
			d.Status, d.Why = duty.Declined, "the target file names it under untested"
		case d.Status == duty.Open:
			d.Why = cmp.Or(d.Why, usual.NotRun, d.WhyOpen())
		}
	}
	return duties
}

// usualStage is the one that a duty needs; the zero value if the test lacks it. Of a stage in two parts it is the
// second, unless the first has that duty or neither part can reach that work.
func (r Result) usualStage(d duty.Duty) (usual Stage) {
	needsBothParts := !slices.Contains([]duty.Kind{duty.Pair, duty.DelayedJob, duty.Worker}, d.Kind)
	for _, s := range r.Stages {
		if s.Name == d.Stage || needsBothParts && Whole(s.Name) == d.Stage {
			usual = s
		}
	}
	return usual
}

// askAboutDuties keeps a route with an open duty from passing. Any other question comes first, since it may be the reason.
// It hides no harm that a trial has shown.
func (v *Verdict) askAboutDuties() {
	asksNothing := len(v.Questions) == 0
	for _, d := range v.Duties {
		if d.Status == duty.Open && (asksNothing || d.SawHarm()) {
			v.ask(d.Stage, d.Question())
		}
	}
}
