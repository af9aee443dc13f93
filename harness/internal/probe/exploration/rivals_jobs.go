package exploration

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/invariant"
)

// This file races the jobs of two different requests that add to one total. Jobs may rightly run in another order than
// their requests, which no serial order shows. So only a wrong total, a crash or a broken rule counts.

// jobRace is a job with the totals that it moves. Each has its value after two requests in turn.
type jobRace struct {
	*requestGroup
	job    *explore.Job
	totals []movedNumber
	plays  []explore.Play // of the requests
}

// leaveEnoughForOne sets a total for all later operations, if only the first of two jobs then moves it.
func (j *jobRace) leaveEnoughForOne(ctx context.Context) (near bool, err error) {
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: j.requestGroup}}
	defer func() { err = errors.Join(err, r.err, r.closeRecorder(ctx)) }()
	for _, n := range j.possibleEnds() {
		r.limits = []movedNumber{n.at(n.value - n.Step())}
		stops := func(order ...int) bool { return r.sendInTurn(ctx, order...) && isNear(r.valueOf(n), n.value) }
		if stops(0, 1) && stops(1, 0) {
			j.totals = []movedNumber{n}
			r.fit(ctx, r.setAll, 0)
			return true, r.beginAtLimit(ctx)
		}
	}
	return false, nil
}

// possibleEnds has each falling total at zero, and each rising one at the larger numbers of its row.
func (j *jobRace) possibleEnds() (ends []movedNumber) {
	for _, n := range j.totals {
		if n.Step() < 0 {
			ends = append(ends, n.at(0))
			continue
		}
		for _, column := range duty.ColumnsBetween(n.row.Row, n.value, farAway) {
			capacity := n
			capacity.Column = column
			ends = append(ends, n.at(capacity.in(n.row.Row)))
		}
	}
	return ends
}

func (c *requestGroup) findJobRaces(ctx context.Context) (races []*jobRace, err error) {
	jobs := c.x.ops.WorkingJobs()
	if len(jobs) == 0 || !c.x.opts.rivals.OwesPair {
		return nil, nil
	}
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}}
	defer func() { err = errors.Join(r.err, r.closeRecorder(ctx)) }()
	if !r.sendInTurn(ctx, 0) {
		return nil, nil
	}
	byJob := r.moversOf(ctx, r.movedNumbers(), jobs)
	for _, job := range jobs {
		if job.Polls && job.Instances < 2 { // it takes one after the other
			continue
		}
		totals := r.totalsAmong(ctx, byJob[job])
		if len(totals) > 0 {
			races = append(races, &jobRace{requestGroup: c, job: job, totals: totals})
		}
	}
	return races, nil
}

// moversOf gives each number to the last job before which it lacks its final value. One that cannot be read goes to all.
func (r *raisedLimits) moversOf(ctx context.Context, numbers []movedNumber, jobs []*explore.Job) map[*explore.Job][]movedNumber {
	if len(numbers) == 0 {
		return nil
	}
	_, err := r.fresh(ctx)
	r.err = errors.Join(err, r.openRecorder(ctx))
	if r.err != nil {
		return nil
	}
	r.send(ctx, 0)
	byJob, last := map[*explore.Job][]movedNumber{}, make([]*explore.Job, len(numbers))
	for _, job := range jobs {
		r.x.stage.PrepareJob(ctx, job)
		for i, n := range numbers {
			switch value, known := r.read(ctx, n); {
			case !known:
				byJob[job] = append(byJob[job], n)
			case !isNear(value, n.Is):
				last[i] = job
			}
		}
	}
	for i, job := range last {
		byJob[job] = append(byJob[job], numbers[i])
	}
	_, r.err = r.end(ctx, nil)
	return byJob
}

// totalsAmong keeps the numbers that an execution moves from any value, and that both orders of the requests leave equal.
// Any other number may depend on the order of the jobs.
func (r *raisedLimits) totalsAmong(ctx context.Context, numbers []movedNumber) (totals []movedNumber) {
	for _, n := range numbers {
		addsTo := func(value float64) bool {
			a := r.attempt(ctx, n, n.at(value))
			return a.set && isNear(a.to, value+n.Step())
		}
		if addsTo(n.Was-n.Step()) || addsTo(n.Is) {
			totals = append(totals, n)
		}
	}
	if len(totals) == 0 || !r.sendInTurn(ctx, 0, 1) || !r.answers[1].IsSuccess() {
		return nil
	}
	for i, n := range totals {
		totals[i].value = r.valueOf(n)
	}
	if !r.sendInTurn(ctx, 1, 0) {
		return nil
	}
	return slices.DeleteFunc(totals, func(n movedNumber) bool { return !isNear(r.valueOf(n), n.value) })
}

// run orders the steps of two workers. If one process takes both jobs, it releases them together in rounds.
func (j *jobRace) run(ctx context.Context, o explore.Options) (schedule.Result, error) {
	x := j.x
	r, err := x.search(ctx, explore.WithOwnWork(j.inTwoProcesses()), o)
	if !errors.Is(err, explore.ErrNoCycle) || j.job.Polls || ctx.Err() != nil {
		return r, err
	}
	const story = "The jobs of two different requests began at the same moment."
	r, err = x.playRounds(ctx, story, slowRounds, rivalRounds, func(explore.Scenario, int) (schedule.Outcome, error) {
		c, _, err := j.lineUp(ctx)
		if err != nil {
			return schedule.Outcome{}, err
		}
		x.ops.ReleaseBoth(ctx, j.job)
		return j.judgeTotals(ctx, c, j.plays)
	})
	r.NotChecked = append(r.NotChecked, "the jobs of two different requests in each order of their statements, or in two processes")
	return r, err
}

func (j *jobRace) inTwoProcesses() explore.Scenario {
	return explore.Scenario{
		Name:   j.x.bed.Target.Name + ": the jobs of two different requests",
		Actors: []explore.Actor{jobActor(j.job, 1), jobActor(j.job, 2)},
		Judge:  j.judgeTotals,
		Fresh: func(ctx context.Context) (explore.Case, error) {
			c, apart, err := j.lineUp(ctx)
			if err == nil && !apart {
				err = explore.ErrNoCycle
			}
			return c, err
		},
	}
}

func (j *jobRace) lineUp(ctx context.Context) (c explore.Case, apart bool, err error) {
	c, err = j.fresh(ctx)
	if err != nil {
		return c, false, err
	}
	j.plays = nil
	apart = j.x.ops.LineUp(ctx, j.job, func(request int) { j.plays = append(j.plays, j.send(ctx, request)) })
	return c, apart, ctx.Err()
}

func (j *jobRace) judgeTotals(ctx context.Context, _ explore.Case, actors []explore.Play) (schedule.Outcome, error) {
	facts, err := j.readFacts(ctx, j.plays)
	if err != nil {
		return schedule.Outcome{}, err
	}
	wrong := slices.IndexFunc(j.totals, func(n movedNumber) bool { return !isNear(n.in(rowAfter(j.undone, n.row)), n.value) })
	if isHarmful(facts) || wrong >= 0 && explore.HasWorkedTwice(j.x.stage, j.job) {
		return j.judgeFacts(ctx, facts, actors)
	}
	if wrong >= 0 {
		j.askAboutUnfinished(j.totals[wrong])
	}
	facts.End = nil
	out := schedule.Outcome{Answers: shownAnswers(actors), Violated: j.x.judgeSchedule(facts)}
	j.noteEnd(out)
	return out, nil
}

// askAboutUnfinished is for a job that has lost a conflict. The service may run it again after the test.
func (j *jobRace) askAboutUnfinished(n movedNumber) {
	text := fmt.Sprintf("After the jobs of two different requests at once, the work of one was missing in %s. "+
		"If the service runs that job again later, shorten that delay for the test", n.place())
	d := verdict.Ask(verdict.Question{Kind: verdict.Unconfirmed, Owner: invariant.Serializable, Text: text})
	j.x.judge.Note(invariant.Judgement{Open: d.Open, Questions: d.Questions})
}
