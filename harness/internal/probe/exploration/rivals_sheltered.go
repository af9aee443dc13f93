package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/store"
)

// This file races two requests that share a read, but not the lock before it: two senders who pay one receiver.

// unraced is what needs such a pair.
type unraced struct {
	first       []schedule.Step
	sheltered   []duty.SharedRead
	overwritten []overwrite
	parties     []*variation
}

func (u unraced) count() int { return len(u.sheltered) + len(u.overwritten) }

// without leaves out what a race with another request would try.
func (u unraced) without(steps []schedule.Step, changes []store.RowChange) unraced {
	shared := duty.SharedReads(u.first, steps)
	u.sheltered = slices.DeleteFunc(slices.Clone(u.sheltered), func(r duty.SharedRead) bool { return r.IsExposedIn(shared) })
	u.overwritten = slices.DeleteFunc(slices.Clone(u.overwritten), func(o overwrite) bool { return o.isMetBy(changes) })
	return u
}

func (c *requestGroup) findUnraced(ctx context.Context) (u unraced, err error) {
	u.first, err = c.stepsOf(ctx, 0)
	if err != nil || !slices.ContainsFunc(duty.SharedReads(u.first, u.first), duty.SharedRead.FollowsLock) {
		return u, err
	}
	s := &limitSearch{requestGroup: c, undone: c.undone}
	second, err := c.stepsOf(ctx, 1)
	if err != nil {
		return u, err
	}
	reads, ofSecond := duty.SharedReads(u.first, second), c.undone
	u.sheltered = duty.Sheltered(reads)
	u.overwritten = slices.DeleteFunc(s.overwrites(ctx, reads), func(o overwrite) bool { return o.isMetBy(ofSecond) })
	if u.count() > 0 {
		u.parties = s.otherParties(ctx, u.sheltered)
	}
	return u, errors.Join(s.err, s.x.pins.ReleaseRows(ctx))
}

// raceSheltered follows the race of two equal requests, and begins with the same data.
func (c *requestGroup) raceSheltered(ctx context.Context, result *schedule.Result, race func() (goOn bool, _ error)) error {
	u, err := c.findUnraced(ctx)
	if err != nil {
		return err
	}
	for _, v := range u.parties {
		c.vary = v
		varied, err := c.stepsOfVaried(ctx)
		if err != nil {
			return err
		}
		left := u.without(varied, c.undone)
		if left.count() == u.count() {
			continue
		}
		isRival, err := c.takeVaried(ctx)
		if err != nil {
			return err
		}
		if !isRival {
			continue
		}
		c.names = []string{c.names[0], "request 2 (another " + v.name + ")"}
		c.forgetOrders()
		goOn, err := race()
		u = left
		if !goOn || u.count() == 0 {
			return err
		}
	}
	c.vary = nil
	c.x.noteUnraced(result, u)
	return nil
}

func (x *Exploration) noteUnraced(result *schedule.Result, u unraced) {
	for _, o := range u.overwritten {
		x.noteGap(result, duty.Gap{Obstacle: duty.Overwritten, At: o.number.place()})
	}
	for _, read := range u.sheltered {
		if read.Foreign && len(u.overwritten) == 0 {
			result.NotChecked = schedule.AddNew(result.NotChecked, "two requests that share their row of "+read.Of+
				", but not the lock that they take before they read it: no such request was found")
		}
	}
}

// stepsOf sends a request alone, and goes back to the beginning.
func (c *requestGroup) stepsOf(ctx context.Context, request int) ([]schedule.Step, error) {
	_, err := c.fresh(ctx)
	if err != nil {
		return nil, err
	}
	_, steps, err := c.playAlone(ctx, request, nil)
	if err == nil {
		_, err = c.end(ctx, nil)
	}
	return steps, err
}

// stepsOfVaried has no steps unless the second request succeeds. A value of ours may end the server.
func (c *requestGroup) stepsOfVaried(ctx context.Context) ([]schedule.Step, error) {
	_, err := c.fresh(ctx)
	if err != nil {
		return nil, err
	}
	status := c.send(ctx, 1).Answer.Status
	if contract.Success(status) {
		return c.stepsOf(ctx, 1)
	}
	c.vary = nil
	if status/100 == 4 {
		_, err = c.end(ctx, nil)
		c.undone = nil
		return nil, errors.Join(err, c.x.restartExited(ctx))
	}
	err = c.x.replaceServers(ctx)
	c.x.needsWarmUp = true
	_, ending := c.try(ctx)
	return nil, errors.Join(err, ending, c.x.restartExited(ctx))
}

// isSecondRace reports whether equal requests have raced before. That race has shown whether there is a limit.
func (c *requestGroup) isSecondRace() bool { return c.vary != nil && c.x.opts.rivals.Itself }
