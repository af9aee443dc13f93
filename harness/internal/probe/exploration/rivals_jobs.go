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

// This file races the jobs of two different requests that move one total. Jobs may rightly run in another order than
// their requests, which no serial order shows. So only a wrong total, a crash or a broken rule counts.

// lineUps bounds the tries to bring two jobs to two processes. Their queue chooses the workers.
const lineUps = 3

// jobRace is a job with the totals that it moves. Each has its value after two requests in turn.
type jobRace struct {
	*requestGroup
	job      *explore.Job
	totals   []movedNumber
	unproven []movedNumber  // a wrong one leaves a gap, and no finding
	counts   []movedNumber  // of one execution; see fillTable
	plays    []explore.Play // of the requests
}

func (j *jobRace) about(totals ...movedNumber) *jobRace {
	return &jobRace{requestGroup: j.requestGroup, job: j.job, totals: totals}
}

func (j *jobRace) places() (places []string) {
	for _, n := range slices.Concat(j.totals, j.unproven) {
		places = append(places, n.place())
	}
	return places
}

// run orders the steps of two workers. If one process takes both jobs, it releases them together in rounds.
func (j *jobRace) run(ctx context.Context, o explore.Options) (schedule.Result, error) {
	x := j.x
	r, err := x.search(ctx, explore.WithOwnWork(j.inTwoProcesses()), o)
	switch {
	case !errors.Is(err, explore.ErrNoCycle) || ctx.Err() != nil:
		return r, err
	case r.Violating+len(r.Afterwards) > 0:
		return r, nil
	case j.job.Polls:
		return r, err
	}
	const story = "The jobs of two different requests began at the same moment."
	r, err = x.playRounds(ctx, story, slowRounds, rivalRounds, func(explore.Scenario, int) (schedule.Outcome, error) {
		c, _, err := j.lineUp(ctx)
		if err != nil {
			return schedule.Outcome{}, err
		}
		x.jobs.ReleaseBoth(ctx, j.job)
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
			for range lineUps {
				c, apart, err := j.lineUp(ctx)
				if err != nil || apart {
					return c, err
				}
			}
			return explore.Case{}, explore.ErrNoCycle
		},
	}
}

func (j *jobRace) lineUp(ctx context.Context) (c explore.Case, apart bool, err error) {
	c, err = j.fresh(ctx)
	if err != nil {
		return c, false, err
	}
	j.plays = nil
	apart = j.x.jobs.LineUp(ctx, j.job, func(request int) { j.plays = append(j.plays, j.send(ctx, request)) })
	return c, apart, ctx.Err()
}

func (j *jobRace) judgeTotals(ctx context.Context, _ explore.Case, _ []explore.Play) (schedule.Outcome, error) {
	facts, err := j.readFacts(ctx, j.plays)
	if err != nil {
		return schedule.Outcome{}, err
	}
	wrong := slices.IndexFunc(j.totals, j.differs)
	if isHarmful(facts) || wrong >= 0 && explore.HasWorkedTwice(j.x.stage, j.job) {
		return j.judgeFacts(ctx, facts, j.plays)
	}
	if wrong >= 0 {
		j.askAboutUnfinished(j.totals[wrong])
	}
	if at := slices.IndexFunc(j.unproven, j.differs); at >= 0 {
		j.jobGaps = schedule.AddNew(j.jobGaps, duty.Gap{Obstacle: duty.UnprovenTotal, At: j.unproven[at].place()})
	}
	facts.End = nil
	out := schedule.Outcome{Answers: shownAnswers(j.plays), Violated: j.x.judgeSchedule(facts)}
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
