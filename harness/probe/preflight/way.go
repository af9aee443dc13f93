package preflight

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/renewal"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// chooseWay sends the request as the user gave it, and finds out how the next operation is made.
func (c *targetCheck) chooseWay(ctx context.Context) error {
	if c.replay.isOpen() && !c.Target.MayRewind() {
		if err := c.replayOnce(ctx); err != nil || c.failed {
			return err
		}
	}
	var refused *refusal
	o := renew.Options{First: func(ctx context.Context, client *service.Client) (key string, a service.Answer, err error) {
		first := targetCheck{Client: client, endpoint: c.endpoint, tableless: c.tableless}
		key, a, refused = first.sendFresh(ctx, c.Bed.URLs()[0], false)
		testbed.NotePidFiles(c.Bed)
		c.tableless, c.reached = first.tableless, first.reached
		if refused != nil && (refused.err != nil || refused.wasLoading) {
			err = renew.ErrRefused // another key would not help
		}
		return key, a, err
	}}
	o.Succeeded = c.compareSuccess
	if c.replay != nil {
		o.StartCalls = c.replay.StartCalls
	}
	if c.trials != nil && c.Target.MayRewind() {
		c.offerRepairs(ctx, &o)
	}
	switch err := renew.Choose(ctx, c.ops, o); {
	case c.failed: // the replay differs
		return nil
	case errors.Is(err, renew.ErrRefused) && refused != nil:
		return c.noteRefusal(ctx, refused)
	case errors.Is(err, renew.ErrEnded):
		c.failed = true
	case errors.Is(err, renew.ErrOnce):
		c.addFailure("%v", err)
	case err != nil:
		return err
	case c.Target.Renewal().Way().Rewinds:

		c.addSuccess("rewind: each attempt begins with the same data, because %s", c.Target.Renewal().Way().Why)
	}
	c.learn(calibration.Calibration{Way: new(c.Target.Renewal().Way()), Waits: operation.Waits{Usual: c.ops.Waits().Usual}})
	return nil
}

// showsMemory reports whether a rewind of the data was not enough to make the request do the same again.
func (c *targetCheck) showsMemory() bool {
	way := c.Target.Renewal().Way()
	return way.Restarts || len(way.Unseen) > 0
}

// saysUsedUp reports whether an answer is also that to a new operation for which nothing is left.
func (c *targetCheck) saysUsedUp(a service.Answer) bool {
	return c.Target.Renewal().Way().UsedUp.Matches(a.Status, serial.Lasting(a.Body))
}

func forgetWay(t target.Target) { t.Renewal().Forget() }

// offerRepairs lets the experiment end with a line that makes any number of operations, so that all stages can run.
func (c *targetCheck) offerRepairs(ctx context.Context, o *renew.Options) {
	data, err := specfile.Read(c.Target.File())
	if err != nil {
		return // the target has no file
	}
	o.Refused = func(a service.Answer, err error) bool {
		r := &refusal{target: c.Target, answer: a, err: err, afterSuccess: true}
		c.repairs = c.trials.firstThatWorks(ctx, string(data), slices.Concat(setUpOnce(r), sign(r)))
		return c.repairs != nil
	}
	if c.Target.ManyOperations() == nil || c.Target.Rewind != "" {
		return
	}
	var keys []Repair
	for _, repair := range generateValues(c.Target, "A new %s makes the work happen again, so it names the operation.") {
		if variant := c.edited(string(data), repair.edit); variant != nil {
			keys = append(keys, repair)
			o.Variants = append(o.Variants, renew.Variant{Target: *variant, Raised: c.edited(string(data), repair.raise), Number: repair.number})
		}
	}
	o.Found = func(variant int) { c.repairs, c.hasEnough = keys[variant:variant+1], true }
}

// edited is the target that an edit makes of the text of its file; nil if there is no edit, or if it does not fit.
func (c *targetCheck) edited(text string, change edit) *target.Target {
	if change == nil {
		return nil
	}
	text, done := change(c.Target.File(), text)
	if !done {
		return nil
	}
	t, err := c.trials.parse(text)
	if err != nil {
		return nil
	}
	return &t
}

// Rewinding is the repair for a service that has stopped taking new operations: first its data go back, and if that is
// not enough, its processes too. why is a sentence. The result is nil if nothing is left to try.
func Rewinding(t target.Target, why string) []Repair {
	way, what := t.Renewal().Way(), "data"
	if t.Rewind = renewal.Stores; way.Rewinds {
		t.Rewind, what = renewal.Processes, "data and new processes"
	}
	if way.Restarts || !t.MayRewind() {
		return nil
	}
	return []Repair{addLine(why+" So each attempt now begins with the same "+what+".", "rewind", t.Rewind)}
}

// noteRanOut ends the check with that repair, if a test can write it.
func (c *targetCheck) noteRanOut(why string) (noted bool) {
	if c.trials != nil {
		c.repairs = Rewinding(c.Target, why)
	}
	c.failed = c.failed || c.repairs != nil
	return c.repairs != nil
}

// noteLimit is noteRanOut for a request that has waited for a rate limit in vain. A setup request is first sent less often.
func (c *targetCheck) noteLimit(err error) (noted bool) {
	if !errors.As(err, new(throttle.Error)) || !c.Target.MayRewind() {
		return false
	}
	if limit, _ := c.ops.Waits().Limits.Met(); limit.OfSetup && c.trials != nil {
		if c.repairs = SettingUpOnce(c.Target); c.repairs != nil {
			c.failed = true
			return true
		}
	}
	return c.noteRanOut(renew.Limits)
}

// noteScarce is noteRanOut for a number that the controls are using up.
func (c *targetCheck) noteScarce(controls []effect.Window) (noted bool) {
	var executions [][]effect.Change
	for _, w := range controls {
		executions = append(executions, slices.DeleteFunc(slices.Clone(w.Changes), func(c effect.Change) bool { return c.Store.HoldsKeys() }))
	}
	scarce := renew.Scarce(executions...)
	keepsStages := !c.Target.MayRewind() && len(c.Target.AlwaysQueries()) > 0 // its queries may be about that limit
	return scarce != "" && !c.Target.Renewal().Way().Rewinds && !keepsStages && c.noteRanOut(scarce+" would not last for a test.")
}
