package preflight

import (
	"context"
	"errors"
	"io"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/replay"
)

// This file compares the first request of a check with its recording. If they differ, the check fails, and no stage runs.

var errUnfaithful = errors.New("the replay differs from its recording")

// compareSuccess implements renew.Options.Succeeded.
func (c *targetCheck) compareSuccess(ctx context.Context, ops operation.Runner, a service.Answer) error {
	if !c.replay.isOpen() || !ops.Observer().Active() { // the controls ask about a capture that fails
		return nil
	}
	var d replay.Difference
	lacksWork := func() bool {
		d = replay.Compare(c.replay.Recorded, replay.Replayed{
			Status: a.Received.Status, Changes: ops.Changes(ctx).Changes,
			NotCompared: c.Target.NotCompared, WithoutJobs: ops.Observer().WithoutJobRecords,
		})
		return len(d.Missing) > 0
	}
	if lacksWork() {
		ops.Await(ctx, wait.Evidence(lacksWork))
	}
	if err := ctx.Err(); err != nil {
		return err
	}
	c.replay.Difference = &d
	if !d.Exists() {
		return nil
	}
	c.addFailure("%s", c.explainReplay(&refusal{target: c.Target, answer: a}))
	return errUnfaithful
}

// compareRefusal words a refusal of the first request anew, unless the recording has the same status.
// A handler that panics drops its connection. That differs from the recording too, so another way gets its try.
func (c *targetCheck) compareRefusal(r *refusal) {
	if c.replay.isOpen() && r.isUnanswered() && !r.afterSuccess && errors.Is(r.err, io.EOF) {
		c.replay.Difference = &replay.Difference{Recorded: c.replay.Status}
	}
	if c.replay.isOpen() && r.err == nil && !r.afterSuccess && !r.servesTLS && r.answer.Received.Status != c.replay.Status {
		c.replay.Difference = &replay.Difference{Recorded: c.replay.Status, Replayed: r.answer.Received.Status}
		c.whyRefused = c.explainReplay(r)
	}
}

func (c *targetCheck) explainReplay(r *refusal) string {
	why := c.replay.Difference.Describe(r.answer.String()) + ". So the route is not tested. " + c.replay.Advice
	if r.missing.Table != "" && r.missing.Empty == "" {
		why += ". The replay found no row in " + r.missing.Table
	}
	return c.withSurroundings(r, why) + r.quotes()
}

// replayOnce sends the first request for a target whose data cannot go back, and which therefore gets no experiment.
func (c *targetCheck) replayOnce(ctx context.Context) error {
	ops := operation.New(c.Bed)
	defer ops.Observe(ctx, c.started).Close()
	first := targetCheck{Client: ops.Client(operation.Experiment), endpoint: c.endpoint}
	_, a, refused := first.sendFresh(ctx, c.Bed.URLs()[0], false)
	if refused != nil {
		return c.noteRefusal(ctx, refused)
	}
	if _, err := ops.End(ctx, operation.Experiment, operation.Sent{Executed: true}); err != nil {
		return err
	}
	if err := c.compareSuccess(ctx, ops, a); !errors.Is(err, errUnfaithful) {
		return err
	}
	return nil
}
