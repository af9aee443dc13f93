package preflight

import (
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
)

// Listener takes what CheckTarget finds.
type Listener struct {
	Say     func(CheckNote) // everything that works or fails
	Propose func(Proposal)
	// Learn takes what later probes need. It gets Serving as soon as a request and its repetition were answered as the
	// target file says. It may be nil.
	Learn func(calibration.Calibration)
	// Ask takes a note that is a question, in place of Say. It may be nil.
	Ask func(CheckNoteKind, result.Question)
	// Suspect takes a note of the kind Broken, in place of Say. It may be nil.
	Suspect func(result.Suspicion)
	// Controlled is called when the controls are done. The check ends there if it returns false. It may be nil.
	Controlled func(Controls) (goOn bool)
	// MayDecide is that of controls.Learner.
	MayDecide bool
	// HasScheduler says that a later stage watches the cron jobs of the project.
	HasScheduler bool
	// Idle is told what the request does if no control has changed more than a session, and the check ends there. If it
	// is nil, the check goes on.
	Idle func(does string)
	// Repaired takes the repairs with which a refused first request gets through. If it is nil, none are tried.
	Repaired func([]Repair)
	// Failed is told of a step of the set-up that no repair gets through. If it is nil, no worker is looked for.
	Failed func(Failure)
	// Replay is compared with the first request. It is nil unless that was recorded.
	Replay *Replay
	// FindsProfile lets the check end with a repair that names a profile.
	FindsProfile bool
	// OfRoute turns a line about the answers of a service into one about those of this route. It may be nil.
	OfRoute func(result.Fix) result.Fix
	// Start says which processes the check gets.
	Start Start
}

// CheckNote is one line of the result of CheckTarget.
type CheckNote struct {
	Kind CheckNoteKind
	Text string
}

// CheckNoteKind says what a remark means.
type CheckNoteKind int

// The kinds of remarks.
const (
	Works     CheckNoteKind = iota
	Fails                   // a run would have no result, or a wrong one
	Unjudged                // a run works, but cannot judge something
	Broken                  // a run works, and will find that the service breaks a rule
	Conflicts               // a run is inconclusive, because the target file does not say that the service refuses completed keys
)

func (l Listener) suspect(s result.Suspicion) {
	if l.Suspect == nil {
		l.Say(CheckNote{Broken, s.Text})
		return
	}
	l.Suspect(s)
}

// Start says which processes a check gets.
type Start int

// Each is slower than the one before.
const (
	AnyProcesses Start = iota // also those that have seen other data
	NewProcesses
	WholeCommand // new ones with their launchers
)

// Proposal is a declaration for a place whose behaviour does not tell whether it is an effect.
type Proposal struct {
	Field string // of the target file: once or not_compared
	Place string
}

// Replay is a recorded request that is sent again.
type Replay struct {
	replay.Recorded
	StartCalls []string // see renew.Options
	Advice     string   // sentences about what the replay may lack
	LogsIn     bool     // a second server must be there to show whether the session is shared

	// Difference is that of the last comparison; nil before the first. The check sets it.
	Difference *replay.Difference
}

// IsFaithful reports whether the replay has done what was recorded.
func (r *Replay) IsFaithful() bool { return r.Difference != nil && !r.Difference.Exists() }

// isOpen is false once the replay was faithful, since a later check may send other values. r may be nil.
func (r *Replay) isOpen() bool { return r != nil && !r.IsFaithful() }
