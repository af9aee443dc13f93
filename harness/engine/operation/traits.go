package operation

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/sandbox/sleeps"
)

// Traits say what a probe can count on. They hide which strategies are in use: operations are Exclusive after a rewind,
// for example, but also while jobs are paused.
type Traits struct {
	Exclusive     bool // an operation must end before the next begins, which would take its changes back or do its jobs
	Accumulates   bool // the work of many operations adds up, so a tenth order or a full quota can show
	SameKey       bool // all operations have the key that the user gave
	Slow          bool // operations wait for jobs, or for starts of processes
	SendsSetup    bool // each operation has setup requests. An exploration drops all changes that arrive meanwhile
	WatchesLimits bool // the stage has another way past a rate limit than to wait

	DeclaresWork      bool // the target file or a queue shows that work goes on beside the requests
	HasBackgroundWork bool // such work is declared, or was found
	AwaitsEffects     bool // the target file has effects_within, or will get that line
	Lags              bool // only time tells that the work of a request has ended
	WorksLate         bool // work is known to follow the answers
	DefersWork        bool // load may leave work after its answers
	JobsWait          bool // no job begins before the attempts of its operation are over

	Effects    time.Duration // the stated or the measured value of effects_within
	WorkWithin time.Duration // a job may take so long to follow its request
	Recovery   time.Duration // the service may take so long to finish an operation after a fault
	Timing     wait.Timing   // for the runners of other testbeds of the service
	SleepsFrom sleeps.Mark   // the log of sleeps belongs to this runner from here on
}

func (r *runner) Traits() Traits {
	f, way := r.work.Profile(), r.data.Way()
	background := f.DeclaresWork() || f.JobsPaused
	return Traits{
		Exclusive:     !r.data.Strategy().Concurrent() || f.JobsPaused,
		Accumulates:   !way.Rewinds,
		SameKey:       way.Identical,
		Slow:          way.Restarts || r.rateLimit.Allowance > 0 || background,
		SendsSetup:    r.sendsSetup(),
		WatchesLimits: r.rateLimit.Watches(),

		DeclaresWork:      f.DeclaresWork(),
		HasBackgroundWork: background,
		AwaitsEffects:     f.Effects > 0,
		Lags:              f.Lag() > 0,
		WorksLate:         f.Lag() > 0 || f.JobsPaused,
		DefersWork:        f.DefersWork(),
		JobsWait:          f.JobsPaused,

		Effects:    f.Effects,
		WorkWithin: f.WorkWithin(),
		Recovery:   r.work.Recovery(),
		Timing:     wait.Timing{Lag: f.Lag(), LateEvidence: f.Measured.LateEvidence},
		SleepsFrom: r.sleepsFrom,
	}
}

// MaySuspend reports whether an operation can be set aside while others run, since nothing works on it meanwhile.
func (t Traits) MaySuspend() bool { return !t.Exclusive && !t.HasBackgroundWork && !t.WorksLate }

// MayOrphanJobs reports whether the data can go back while a relay queues a job. That job then finds no rows.
func (t Traits) MayOrphanJobs() bool { return !t.Accumulates && !t.WorksLate }

// ShowsCounts reports whether many operations in a row would soon show what recurs by count, such as a tenth order.
func (t Traits) ShowsCounts() bool { return t.Accumulates && !t.Lags }
