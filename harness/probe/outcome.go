package probe

import (
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

// Outcome is what each probe returns. Only probes and reports read the file formats in it.
type Outcome struct {
	combined.Stage

	Outside bool // the service uses a store that all testbeds would share

	// Test.Play sets these.
	Setback
	Learned calibration.Calibration
}

// leftOut is the outcome of a stage that does not apply to the service.
func leftOut(why string) Outcome { return Outcome{Stage: combined.Stage{NotRun: why, LeftOut: true}} }

// IsOfLoad reports whether the stage has sent a scenario.
func (o Outcome) IsOfLoad() bool { return o.Run != nil }

// StopsAtFinding reports whether the stage is of a kind that a finding ends, unless one is expected.
func (o Outcome) StopsAtFinding() bool { return o.Orders != nil || o.Crashes != nil }

// Setback says why a stage has no result yet. The test makes a repair, and the stage stays open. The zero value is none.
type Setback struct {
	Repairs []preflight.Repair // of the target file
	Offers  bool               // the user can choose a worker
	Anew    bool               // the next run gets other processes, which needs no line in the file
}

// Exists is false for the zero value.
func (s Setback) Exists() bool { return s.Repairs != nil || s.Offers || s.Anew }

func (o *Outcome) tick(kind duty.Kind, done bool) {
	if done {
		o.Did = append(o.Did, kind)
	}
}

// hasPlayed reports whether a search, or some rounds, have run to their end or to a finding.
func (o Outcome) hasPlayed() bool {
	return o.Orders != nil && o.Orders.Schedules > 0 && (o.Orders.Searched() || o.Orders.Violating > 0)
}
