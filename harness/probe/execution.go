package probe

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file tells package duty what an execution does.

// Execution describes the route by all that its stages have found out. repeats says that it may do its work again.
func (t *Test) Execution(known calibration.Calibration, repeats bool) *duty.Execution {
	e := duty.Execution{Repeats: repeats, Consumes: t.Target.Consumes(), Obstacles: t.obstacles(known)}
	e.ClaimEnds = known.ClaimEnds()
	e.HasTimers = t.needsRealTime(known) && (t.Scheduler || t.WhyNoWait == "") || len(known.Timers()) > 0
	hasRival := t.competes() && (repeats || !known.Renewal().Identical)
	for _, part := range known.Effects() {
		e.Effects = append(e.Effects, part.Table)
		if hasRival {
			e.Shared = cmp.Or(e.Shared, part.Updated)
		}
	}
	usage := t.usage(known)
	if t.competes() && !hasRival {
		e.Totals, e.Obstacles = usage.Totals, append(e.Obstacles, duty.NoRival)
	}
	e.Stock = t.stock(known, usage)
	if known.Work != nil {
		e.Delays = known.Work.Delays
	}
	if len(e.Delays) > 0 {
		e.Obstacles = append(e.Obstacles, duty.NotDue)
	}
	e.LeftTo = target.AbsentWorkers(t.Target)
	if len(e.LeftTo) > 0 {
		e.Obstacles = append(e.Obstacles, duty.NoProgram)
	}
	e.IdleWorkers = t.idleWorkers(known)
	e.EndsInSilence = known.Check != nil && !known.Check.Controls.Timing().Prompt()
	if known.Explored != nil {
		for _, job := range known.Explored.Stage.Jobs() {
			e.HasJob = e.HasJob || job.Works
			e.EndsInSilence = e.EndsInSilence || job.Works && job.Queue == ""
		}
	}
	return new(service.Redact(t.Target, e))
}

// idleWorkers lists those that have done nothing for the request, and may still do so. One that waits for the jobs of a
// library can do so only with a timer.
func (t *Test) idleWorkers(known calibration.Calibration) []string {
	switch {
	case known.Idle == nil:
		return nil
	case t.hasScheduler(known) || len(known.Timers()) > 0:
		return slices.Concat(known.Idle.Unexplained, known.Idle.Queued)
	}
	return known.Idle.Unexplained
}

func (t *Test) obstacles(known calibration.Calibration) (all []duty.Obstacle) {
	add := func(o duty.Obstacle, holds bool) {
		if holds {
			all = append(all, o)
		}
	}
	add(duty.Delivered, t.Target.Consumes())
	add(duty.Restarts, known.Renewal().Restarts)
	add(duty.Stepless, known.Serving.Stepless)
	add(duty.OneMessage, t.Target.Consumes() && known.Renewal().NoLoad)
	add(duty.OneCopy, t.WhyNoWait != "")
	return all
}
