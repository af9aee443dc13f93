package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/exploration"
	"github.com/idemstorm/idemstorm/reports"
)

// Outcome is what each probe returns. Only probes and reports read the file formats in it.
type Outcome struct {
	combined.Stage

	DoubledBeforeJobs bool // the requests of its finding have doubled work before any job ran

	// These tell the runner what to confirm.
	Reused      bool // it rests on the controls of the check, or on a testbed that others had used
	AfterFaults bool // the faults of other stages had hit that testbed
	Outside     bool // the service uses a store that all testbeds would share

	Postponed bool // the search has no result yet, and runs after the crash points
}

// noteTestbed lets a new testbed confirm a doubt or a wrong answer that a broken connection may explain.
func (o *Outcome) noteTestbed(x *exploration.Exploration) {
	o.AfterFaults = exploration.AfterFaults(x)
	o.Reused = o.AfterFaults
}

// leftOut is the outcome of a stage that does not apply to the service.
func leftOut(why string) Outcome { return Outcome{Stage: combined.Stage{NotRun: why, LeftOut: true}} }

// IsOfLoad reports whether the stage has sent a scenario. The others confirm their findings themselves.
func (o Outcome) IsOfLoad() bool { return o.Run != nil }

// StopsAtFinding reports whether the stage is of a kind that a finding ends, unless one is expected.
func (o Outcome) StopsAtFinding() bool { return o.Orders != nil || o.Crashes != nil }

// DropLoad takes back all that a scenario has shown.
func (o *Outcome) DropLoad() { o.Run = nil }

// IsSure reports whether a violation stands, whatever other stages have done before or beside it. Nothing excuses a
// second execution of a key, or a row of an always query.
func (o Outcome) IsSure() bool {
	return o.Run == nil || slices.ContainsFunc(o.Run.Verdict.Findings, func(f verdict.Finding) bool {
		return f.Status == verdict.Violated && (f.Invariant == "always" || f.Invariant == "at-most-once" && (!o.Reused || namesKey(f)))
	})
}

func namesKey(f verdict.Finding) bool {
	return slices.ContainsFunc(f.Violations, func(v verdict.Violation) bool { return v.Key != "" })
}

// OverlapsJob reports whether two instances of a job meet in the schedule of a finding.
func (o Outcome) OverlapsJob() bool {
	return o.Orders != nil && exploration.OverlapsJob(o.Orders.Schedule)
}

// SaveReports writes the reports in the folder of a stage again.
func SaveReports(s combined.Stage, dir string) error {
	switch {
	case s.Orders != nil:
		return reports.SaveExplorationHTML(dir, *s.Orders)
	case s.Crashes != nil:
		return reports.SaveCrashHTML(dir, *s.Crashes)
	case s.Run != nil:
		return reports.SaveAll(dir, *s.Run)
	}
	return nil
}
