package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// contest runs the races of Compete in their order, and joins their results.
type contest struct {
	x   *Exploration
	o   explore.Options
	all *schedule.Result
}

func (t contest) goesOn(ctx context.Context, err error) bool {
	return err == nil && ctx.Err() == nil && (t.o.KeepGoing || t.all.Violating+len(t.all.Afterwards) == 0)
}

func (t contest) add(part schedule.Result) {
	*t.all = t.all.WithJobs(part)
	t.all.Rounds = part.Rounds
	t.all.Actors, t.all.Jobs = nil, 0 // the facts of all pairs count
}

// race lets the prepared requests meet.
func (t contest) race(ctx context.Context) (goOn bool, _ error) {
	part, err := t.x.meet(ctx, t.o)
	t.add(part)
	return t.goesOn(ctx, err), err
}

// raceOperations races two operations of one route. Their jobs come first, since a request that a limit refuses leaves
// no job. A table that jobs fill comes last: it stays full, and the queue chooses the winner, so serial orders would vary.
func (t contest) raceOperations(ctx context.Context) error {
	c := t.x.combination
	defer func() {
		for _, g := range c.jobGaps {
			t.x.noteGap(t.all, g)
		}
	}()
	steps := []func(context.Context) error{t.raceJobs, t.raceJobsAtEnds, c.approachLimit, t.raceRequests, t.raceJobsForRoom}
	for _, step := range steps {
		err := step(ctx)
		if !t.goesOn(ctx, err) {
			return err
		}
	}
	return nil
}

func (t contest) raceRequests(ctx context.Context) error {
	c, rivals := t.x.combination, t.x.opts.rivals
	goOn, err := t.race(ctx)
	if !goOn || !c.isOneEndpoint() {
		return err
	}
	err = c.duplicateAtLimit(ctx, t.o, t.all)
	if err != nil || !rivals.Itself || !rivals.MayVary || len(t.x.noSteps()) > 0 {
		return err
	}
	defer func(names []string) { c.names, c.vary = names, nil }(c.names)
	return c.raceSheltered(ctx, t.all, func() (bool, error) { return t.race(ctx) })
}

func (t contest) raceJobs(ctx context.Context) (err error) {
	c := t.x.combination
	c.jobRaces, err = c.findJobRaces(ctx)
	if err != nil {
		return err
	}
	return t.raceEach(ctx, c.jobRaces)
}

// mayNearLimits is false if a query may tie a total to other rows.
func (t contest) mayNearLimits() bool { return len(t.x.bed.Target.AlwaysQueries()) == 0 }

// raceJobsAtEnds brings one limit near at a time, since a guarded limit would hide the others.
func (t contest) raceJobsAtEnds(ctx context.Context) (err error) {
	if !t.mayNearLimits() {
		return nil
	}
	c := t.x.combination
	r := c.jobTrials()
	defer func() { err = errors.Join(err, r.err, r.x.pins.ReleaseRows(ctx)) }()
	for _, j := range c.jobRaces {
		for end := range r.endsOf(ctx, j.totals) {
			r.beginBefore(ctx, end)
			err = t.raceEach(ctx, []*jobRace{j.about(end)})
			c.near = nil
			if !t.goesOn(ctx, err) {
				return err
			}
		}
	}
	return nil
}

func (t contest) raceJobsForRoom(ctx context.Context) error {
	c := t.x.combination
	if c.atLimit || !t.mayNearLimits() {
		return nil
	}
	races, err := c.leaveRoomForOne(ctx)
	if err != nil || len(races) == 0 {
		return err
	}
	c.forgetOrders()
	return t.raceEach(ctx, races)
}

// raceEach leaves no line NoLimit: either none was looked for yet, or the jobs have reached one.
func (t contest) raceEach(ctx context.Context, races []*jobRace) (err error) {
	c := t.x.combination
	for _, j := range races {
		if len(j.places()) == 0 || !t.goesOn(ctx, err) {
			continue
		}
		outdated := append(t.x.jobs.SerialJobs(c.racedInJobs), NoLimit)
		c.racedInJobs = schedule.AddNew(c.racedInJobs, j.places()...)
		var part schedule.Result
		part, err = j.run(ctx, t.o)
		t.add(part)
		t.all.NotChecked = slices.DeleteFunc(t.all.NotChecked, func(line string) bool { return slices.Contains(outdated, line) })
		t.all.NotChecked = schedule.AddNew(t.all.NotChecked, t.x.jobs.SerialJobs(c.racedInJobs)...)
		c.forgetOrders()
	}
	return err
}
