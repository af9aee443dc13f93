package wait

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
)

// The times from which the waits are made.
const (
	Moment = 10 * time.Millisecond   // after an answer, in which a write arrives that nobody waits for
	Tick   = 1200 * time.Millisecond // long enough for a job that runs every second
	Latest = 8 * time.Second         // after an answer, until which undeclared work is looked for
)

// unseenJob is the time for a job whose end no store shows.
const unseenJob = 2 * service.Promptly

// Timing is what has been measured of the work that follows an answer.
type Timing struct {
	Lag          time.Duration // from an answer to the last change of its request
	LateEvidence bool          // the evidence of an execution was not there at its answer
	LateSteps    bool          // a server sends steps after its answer, also if they are too quick to show a Lag
	HiddenWorker bool          // nothing shows the end of a worker's work
}

// Prompt reports whether all work of a request was there at its answer.
func (t Timing) Prompt() bool { return t.Lag == 0 }

// Profile has the facts that say how long work may take where nothing shows its end. Its methods are pure.
type Profile struct {
	Background
	Measured Timing
	Effects  time.Duration // the stated or the measured value of effects_within

	QueuesNothing    bool // see Expected
	StatesCompanions bool // the target file has companions
	CountsCalls      bool // it has calls under once
	StepsHeld        bool // a stage sees each step, also after an answer
	JobsPaused       bool // that stage pauses the jobs, and can take their work to its end
}

// Lag is how long after its answer a request may still change something.
func (f Profile) Lag() time.Duration {
	lag := max(f.Effects, f.Measured.Lag)
	if f.LosesJobs && !f.QueuesNothing {
		return max(lag, unseenJob)
	}
	return lag
}

// WorkWithin is how long a job may take to follow its request.
func (f Profile) WorkWithin() time.Duration { return max(Tick, f.Effects) }

// DeclaresWork reports whether the target file or a queue shows that work goes on beside the requests.
func (f Profile) DeclaresWork() bool { return f.DeclaresOtherWork() || f.FeedsItself }

// DeclaresOtherWork is DeclaresWork without the queues of job libraries.
func (f Profile) DeclaresOtherWork() bool { return f.Effects > 0 || f.Companions || f.OwnQueues }

// DefersWork reports whether load may leave work after its answers.
func (f Profile) DefersWork() bool { return f.silence(Load) > 0 || f.DeclaresWork() }

// callsLate reports whether a request may make a counted call after its answer.
func (f Profile) callsLate() bool {
	return f.CountsCalls && (f.Measured.LateEvidence || f.StatesCompanions || f.Effects > 0)
}

// silence is how long an operation waits after its queues are empty. A Control waits 10 ms, or 2 s with
// effects_within: 2s.
func (f Profile) silence(p Purpose) time.Duration {
	least := time.Duration(0)
	switch {
	case p == Reference, p == Candidate:
		return f.Measured.Lag
	case p == Experiment:
		return f.Lag() + service.Promptly
	case p == CarefulControl && f.Measured.HiddenWorker:
		least = Tick
	case p == CarefulControl:
		least = service.Promptly / 2
	case p == Control:
		least = Moment
	case p == Load:
		if f.Measured.LateEvidence {
			least = service.Promptly
		}
	case f.callsLate(), p == Together && f.StatesCompanions:
		least = service.Promptly
	case p == Trial && !f.StepsHeld: // a stage would see the steps that follow an answer
		least = Moment
	}
	return max(f.Lag(), least)
}
