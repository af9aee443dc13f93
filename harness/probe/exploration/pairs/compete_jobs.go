package pairs

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
)

// This file races the jobs of two different requests that move one total. Jobs may rightly run in another order than
// their requests, which no serial order shows. So only a wrong total, a crash or a broken rule counts.

// lineUps bounds the tries to bring two jobs to two processes. Their queue chooses the workers.
const lineUps = 3

// RaceJobs leaves no line NoLimit: either no limit was looked for yet, or the jobs have reached one.
func (r *trialRunner) RaceJobs(ctx context.Context, t compete.Trial, race compete.JobRace) (goOn bool, err error) {
	c := r.x.combination
	outdated := append(r.x.Jobs.SerialJobs(c.racedInJobs), NoLimit)
	c.racedInJobs = schedule.AddNew(c.racedInJobs, race.Places...)
	c.limitKnown = c.limitKnown || len(t.Edits) > 0
	j := &jobRace{requestGroup: c, job: race.Job, wrong: race.Wrong}
	goOn, err = r.judge(ctx, t, func() (schedule.Result, error) { return j.run(ctx, r.search) })
	r.all.NotChecked = slices.DeleteFunc(r.all.NotChecked, func(line string) bool { return slices.Contains(outdated, line) })
	r.all.NotChecked = schedule.AddNew(r.all.NotChecked, r.x.Jobs.SerialJobs(c.racedInJobs)...)
	return goOn, err
}

type jobRace struct {
	*requestGroup
	job   *explore.Job
	wrong func(compete.Changes) (total string)
	plays []explore.Play // of the requests
}

// run orders the steps of two workers. If one process takes both jobs, it releases them together in rounds.
func (j *jobRace) run(ctx context.Context, o explore.Options) (schedule.Result, error) {
	x := j.x
	r, err := x.Search(ctx, explore.WithOwnWork(j.inTwoProcesses()), o)
	switch {
	case !errors.Is(err, explore.ErrNoCycle) || ctx.Err() != nil:
		return r, err
	case r.Violating+len(r.Afterwards) > 0:
		return r, nil
	case j.job.Polls:
		return r, err
	}
	const story = "The jobs of two different requests began at the same moment."
	r, err = x.PlayRounds(ctx, story, search.SlowRounds, rivalRounds, func(explore.Scenario, int) (schedule.Outcome, error) {
		c, _, err := j.lineUp(ctx)
		if err != nil {
			return schedule.Outcome{}, err
		}
		x.Jobs.ReleaseBoth(ctx, j.job)
		return j.judgeTotals(ctx, c, j.plays)
	})
	r.NotChecked = append(r.NotChecked, "the jobs of two different requests in each order of their statements, or in two processes")
	return r, err
}

func (j *jobRace) inTwoProcesses() explore.Scenario {
	return explore.Scenario{
		Name:   j.x.Bed.Target.Name + ": the jobs of two different requests",
		Actors: []explore.Actor{rig.JobActor(j.job, 1), rig.JobActor(j.job, 2)},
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
	apart = j.x.Jobs.LineUp(ctx, j.job, func(request int) { j.plays = append(j.plays, j.send(ctx, request)) })
	return c, apart, ctx.Err()
}

func (j *jobRace) judgeTotals(ctx context.Context, _ explore.Case, _ []explore.Play) (schedule.Outcome, error) {
	facts, err := j.readFacts(ctx, j.plays)
	if err != nil {
		return schedule.Outcome{}, err
	}
	wrong := j.wrong(j.undone)
	if isHarmful(facts) || wrong != "" && explore.HasWorkedTwice(j.x.Stage, j.job) {
		return j.judgeFacts(ctx, facts, j.plays)
	}
	if wrong != "" {
		j.askAboutUnfinished(wrong)
	}
	facts.End = nil
	out := schedule.Outcome{Answers: shownAnswers(j.plays), Violated: j.x.JudgeSchedule(facts)}
	j.noteEnd(out)
	return out, nil
}

// askAboutUnfinished is for a job that has lost a conflict. The service may run it again after the test.
func (j *jobRace) askAboutUnfinished(total string) {
	text := fmt.Sprintf("After the jobs of two different requests at once, the work of one was missing in %s. "+
		"If the service runs that job again later, shorten that delay for the test", total)
	d := verdict.Ask(result.Question{Kind: result.Unconfirmed, Owner: invariant.Serializable, Text: text})
	j.x.Judge.Note(invariant.Judgement{Open: d.Open, Questions: d.Questions})
}
