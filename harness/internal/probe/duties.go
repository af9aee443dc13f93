package probe

import (
	"cmp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// This file gives package duty its facts: what an execution does, and what each stage has done.

// Execution describes the route by all that its stages have found out. repeats says that it may do its work again.
func (t *Test) Execution(known calibration.Calibration, repeats bool) *duty.Execution {
	e := duty.Execution{Repeats: repeats, Consumes: t.Target.Consumes(), Obstacles: t.obstacles(known)}
	e.OwesAll = t.owesAll()
	e.ClaimEnds = known.ClaimEnds()
	e.HasTimers = t.hasTimers() && (t.Scheduler || t.WhyNoWait == "") || t.hasOnlyOwnTimers(known)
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
	e.EndsInSilence = known.Check != nil && !known.Check.Controls.Timing().Prompt()
	if known.Explored != nil {
		for _, job := range known.Explored.Stage.Jobs() {
			e.HasJob = e.HasJob || job.Works
			e.EndsInSilence = e.EndsInSilence || job.Works && job.Queue == ""
		}
	}
	return new(service.Redact(t.Target, e))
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

func (t *Test) owesAll() bool { return target.Has(t.Target, target.AllDuties) }

// owes reports whether the test has duties, and the user has not declined one.
func (t *Test) owes(kind duty.Kind) bool {
	return (t.Short || t.Thorough) && !slices.Contains(t.Target.Untested, string(kind))
}

func (o *Outcome) tick(kind duty.Kind, done bool) {
	if done {
		o.Did = append(o.Did, kind)
	}
}

// hasPlayed reports whether a search, or some rounds, have run to their end or to a finding.
func (o Outcome) hasPlayed() bool {
	return o.Orders != nil && o.Orders.Schedules > 0 && (o.Orders.Searched() || o.Orders.Violating > 0)
}

// tickScenario follows a run. One whose faults have missed the traffic is inconclusive by itself.
func (o *Outcome) tickScenario(s scenarios.Scenario) {
	if o.Run.Counts.Keys == 0 {
		return
	}
	o.tick(duty.Race, s.Name == "race")
	o.tick(duty.Failure, kills(s))
	o.tick(duty.Takeover, s.Name == "stalled-worker")
	o.tick(duty.Neighbour, o.Run.Consumer && s.Name == "outage")
}
