package explore

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Parked is the key of a crash point whose claim must expire before it can be judged. Other points run meanwhile.
type Parked struct {
	// Due is when the key is expected to settle, and Latest when it must have.
	Due, Latest time.Time
	// Resume settles and judges the key. ErrRepeat asks for the same point once more.
	Resume func(ctx context.Context) ([]Play, schedule.Outcome, error)
}

// parkedPoint is a crash point whose key is parked.
type parkedPoint struct {
	*Parked
	planned plannedPoint
	point   schedule.CrashPoint
}

// strike runs a point. It first judges the parked keys that are due, or that would be too late afterwards.
func (c *crash) strike(ctx context.Context, p plannedPoint, group *errgroup.Group) error {
	if err := c.resumeDue(ctx, c.longest); err != nil {
		return err
	}
	for len(c.again) > 0 && !c.isOver() {
		if err := c.repeatFirst(ctx); err != nil {
			return err
		}
	}
	if c.isOver() || !c.claims(p) {
		return nil
	}
	if err := c.resumeDue(ctx, p.fault.lasts()); err != nil || c.isOver() {
		return err
	}
	began := time.Now()
	err := c.point(ctx, p, group)
	if len(c.parked) > 0 {
		c.longest = max(c.longest, time.Since(began))
	}
	return err
}

// resumeDue judges the parked keys that are due, or that cannot wait for some more time.
func (c *crash) resumeDue(ctx context.Context, more time.Duration) (err error) {
	due := func(p parkedPoint) bool { return time.Now().After(p.Due) || time.Until(p.Latest) < more }
	for err == nil && slices.ContainsFunc(c.parked, due) {
		err = c.resumeFirst(ctx)
	}
	return err
}

// resumeFirst judges the key that has waited longest. If its point must be repeated, so must those of all others.
func (c *crash) resumeFirst(ctx context.Context) error {
	p := c.parked[0]
	c.parked = c.parked[1:]
	plays, outcome, err := p.Resume(ctx)
	switch {
	case errors.Is(err, ErrRepeat):
		c.again = append(c.again, p.planned)
		return c.resumeAll(ctx)
	case err != nil:
		return fmt.Errorf("judge %s at step %d: %w", p.point.Fault, p.point.Step, err)
	}
	c.result.Notes = schedule.AddNew(c.result.Notes, "keys waited for their claims to expire while other crash points ran")
	c.add(p.point, plays, outcome)
	return nil
}

func (c *crash) resumeAll(ctx context.Context) (err error) {
	for err == nil && len(c.parked) > 0 {
		err = c.resumeFirst(ctx)
	}
	return err
}

func (c *crash) repeatFirst(ctx context.Context) error {
	p := c.again[0]
	c.again = c.again[1:]
	return c.point(ctx, p, nil) // only keys that settle one by one are parked
}

// finishParked judges the keys that still wait, and runs the points again whose keys could not be judged so.
func (c *crash) finishParked(stopped context.Context) (err error) {
	ctx, end := linger.Past(stopped)
	defer end()
	for err == nil {
		switch left := len(c.parked) + len(c.again); {
		case left == 0:
			return nil
		case c.isOver():
			c.result.NotChecked = append(c.result.NotChecked, fmt.Sprintf("%d crash points whose keys were still in progress when the violation was found", left))
			return nil
		case stopped.Err() != nil && (len(c.result.Open) > 0 || len(c.parked) == 0 || errors.Is(stopped.Err(), context.Canceled)):
			c.open(fmt.Sprintf("the exploration was stopped before the keys of %d crash points had settled", left))
			return nil
		case len(c.parked) > 0:
			err = c.resumeFirst(ctx)
		default:
			err = c.repeatFirst(ctx)
		}
	}
	return err
}
