package search

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
)

// meeting says which actors a job meets in a search.
type meeting struct {
	job  *explore.Job
	with string // another instance of itself, or requests

	locksExpire bool // time is an actor too
}

// endsLease reports whether a job library gives one job to two workers.
func (m meeting) endsLease() bool { return rig.HasLibrary(m.job) && m.with == itself }

// Whom a job meets.
const (
	itself   = "itself"
	requests = "requests"
)

// Names in the setup of a schedule.
const (
	setupJob   = "job"
	setupMeets = "meets"
	setupLocks = "locks"
	setupLease = "lease ends in" // the job library, for the cause
)

// meetings lists the searches with jobs, and what they leave out.
func (x *Searcher) meetings() (all []meeting, notChecked []string) {
	if !x.meetsJobs() {
		return nil, nil
	}
	var beside []meeting
	notChecked = x.Jobs.UnseenJobs()
	for _, job := range x.Stage.Jobs() {
		if job.Free {
			continue
		}
		switch name := rig.ShortEntry(job); {
		case !x.Jobs.MayWork(job):
		case job.Consumes && x.WhyNoOverlap(job) != "":
			notChecked = append(notChecked, "two consumers with the same message of "+job.Queue+", since "+x.WhyNoOverlap(job))
		case job.Consumes, job.Instances > 1:
			all = append(all, meeting{job: job, with: itself})
		case x.Jobs.LosesWithWorker(job): // its library gives a running job to no other worker
		case x.wakesOneWorker(job): // a gap
		case !job.Polls && job.Queue == "":
			notChecked = append(notChecked, "two workers with the same work, since it woke only one: "+name)
		default:
			notChecked = append(notChecked, "two processes that run this job, since the target file has one (replicas): "+name)
		}
		if job.Kind != rig.ServerKind || job.Polls && x.ServerCount() > 1 {
			beside = append(beside, meeting{job: job, with: requests})
		} else {
			notChecked = append(notChecked, "a duplicate while this job runs in the same process: "+rig.ShortEntry(job))
		}
	}
	return append(all, beside...), notChecked
}

// wakesOneWorker reports whether a queue without a description gives the work of a request to one of several workers.
// Unless that work may be lost, something gives it out again, and the test cannot cause that while the first one runs.
func (x *Searcher) wakesOneWorker(job *explore.Job) bool {
	workers := 0
	for _, p := range x.Gated {
		if p != nil && p.Kind() == job.Kind && job.Kind != rig.ServerKind {
			workers++
		}
	}
	wokeOne := job.Works && !job.Polls && job.Queue == "" && job.Instances < 2
	return wokeOne && workers > 1 && x.Bed.Target.Jobs.MayBe != target.MayBeLost
}

func (x *Searcher) meetsJobs() bool { return !x.OrdersMemory() && x.Opts.Case == rig.Cases[0].Name }

// jobScenario is the scenario in which a job meets others.
func (x *Searcher) jobScenario(m meeting) (explore.Scenario, error) {
	s, err := x.Scenario()
	if err != nil {
		return s, err
	}
	// A job that sees only the work from before its cycle, or is woken by it, needs a first request before the schedule.
	sentBefore := m.with == itself || m.job.Works && (m.job.Timed || !m.job.Polls || m.job != x.Stage.Jobs()[0])
	s.Name = fmt.Sprintf("%s: 2 × the job %s", x.Bed.Target.Name, rig.ShortEntry(m.job))
	s.Actors = []explore.Actor{rig.JobActor(m.job, 1), rig.JobActor(m.job, 2)}
	if m.locksExpire {
		s.Actors = append(s.Actors, explore.Time())
	}
	overlaps := m.job.Consumes && m.with == itself
	if overlaps {
		s.Name = fmt.Sprintf("%s: a message of %s and its redelivery", x.Bed.Target.Name, m.job.Queue)
		s.Actors[1].Class = "redelivery"
	}
	if m.endsLease() {
		s.Name = fmt.Sprintf("%s: a job of %s, and the same job after its lease has ended", x.Bed.Target.Name, m.job.Queue)
	}
	if m.with == requests {
		s.Name = fmt.Sprintf("%s: %s and its duplicate, beside the job %s", x.Bed.Target.Name, x.Endpoint.Scope, rig.ShortEntry(m.job))
		s.Actors = []explore.Actor{x.repeatingActor(sentBefore), rig.JobActor(m.job, 0)}
	}
	if !sentBefore {
		return s, nil
	}
	var first rig.SetupRequests
	judge := s.Judge
	s.Fresh = func(ctx context.Context) (explore.Case, error) {
		c, err := x.LeaveWork(ctx, m.job, &first)
		if err == nil && overlaps {
			err = x.Overlap(m.job)
		}
		return c, err
	}
	s.Judge = func(ctx context.Context, c explore.Case, plays []explore.Play) (schedule.Outcome, error) {
		outcome, err := judge(ctx, c, slices.Concat(first.Get(c.Key), plays))
		missed := m.with == itself && m.job.Works && !slices.Contains(outcome.Answers, explore.Worked)
		if err == nil && missed && len(outcome.Violated) == 0 {
			err = fmt.Errorf("%w: neither instance of the job found the work of the request", explore.ErrDiverged)
		}
		return outcome, err
	}
	return s, nil
}

// repeatingActor sends a request and then its duplicate, or only the duplicate.
func (x *Searcher) repeatingActor(sentBefore bool) explore.Actor {
	if sentBefore {
		return explore.Actor{Name: "duplicate", Act: func(ctx context.Context, c explore.Case) explore.Play {
			return x.Send(ctx, x.Client(0), c, target.Usual)
		}}
	}
	return explore.Actor{Name: x.Bed.Target.Words().Attempt + ", then duplicate", Act: func(ctx context.Context, c explore.Case) explore.Play {
		first := x.Send(ctx, x.Client(0), c, target.Usual)
		again := x.Send(ctx, x.Client(0), c, target.Usual)
		again.Sent = append(first.Sent, again.Sent...)
		return again
	}}
}

// scenarioOf is the scenario in which a schedule was found. If its job is gone, the error is an ErrDiverged.
func (x *Searcher) scenarioOf(s *schedule.Schedule) (explore.Scenario, error) {
	if s.Setup[setupJob] == "" {
		return x.Scenario()
	}
	for _, job := range x.Stage.Jobs() {
		if job.ID() == s.Setup[setupJob] {
			return x.jobScenario(meeting{job: job, with: s.Setup[setupMeets], locksExpire: s.Setup[setupLocks] != ""})
		}
	}
	return explore.Scenario{}, fmt.Errorf("%w: no job begins with the same statement", explore.ErrDiverged)
}

// searchTime is the time of a search whose options state none.
const searchTime = 2 * time.Minute

// exploreJobs adds the searches with jobs to that of the requests. They share what is left of its time, and get at least
// a third.
func (x *Searcher) exploreJobs(ctx context.Context, o explore.Options, result schedule.Result) (schedule.Result, error) {
	all, notChecked := x.meetings()
	x.jobsTried, result.NotChecked = true, schedule.AddNew(result.NotChecked, notChecked...)
	for _, job := range x.Stage.Jobs() {
		if x.meetsJobs() && x.wakesOneWorker(job) {
			x.NoteGap(&result, duty.Gap{Obstacle: duty.WokeOne, At: rig.ShortEntry(job)})
		}
	}
	whole := cmp.Or(o.Time, searchTime)
	until := time.Now().Add(max(whole-result.Took, whole/3))
	for i := 0; i < len(all); i++ {
		m := all[i]
		if o.EndsAt(result) && !o.KeepGoing || ctx.Err() != nil {
			break
		}
		scenario, err := x.jobScenario(m)
		if err != nil {
			return result, err
		}
		if x.lacksTwin(scenario) { // the result has a finding or a question already
			continue
		}
		o.Time = max(time.Until(until)/time.Duration(min(2, len(all)-i)), x.Ops.Traits().WorkWithin)
		part, err := x.Search(ctx, scenario, o)
		if s := part.Schedule; s != nil {
			s.Setup[setupJob], s.Setup[setupMeets] = m.job.ID(), m.with
			if m.endsLease() {
				s.Setup[setupLease] = m.job.Queue
			}
			if m.locksExpire {
				s.Setup[setupLocks] = "expire"
			}
		}
		switch late := errors.Is(err, explore.ErrNoCycle) && ctx.Err() == nil; {
		case late && m.job.Works:
			result.Open, result.Complete = append(result.Open, explore.ErrNoCycle.Error()+": "+m.job.Entry), false
		case late && m.with == itself:
			x.NoteGap(&result, duty.Gap{Obstacle: duty.NoCycle, At: rig.ShortEntry(m.job)})
		case late:
			result.NotChecked = append(result.NotChecked, "schedules with a job that did not run in time: "+rig.ShortEntry(m.job))
		case err != nil:
			return result, err
		default:
			result = result.WithJobs(part)
		}
		if m.with == itself && !m.locksExpire && explore.WritesExpiringKey(x.Stage, m.job) {
			all = append(all, meeting{job: m.job, with: itself, locksExpire: true})
		}
	}
	x.Stage.ResumeJobs()
	return result, nil
}
