package preflight

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
)

// The user runs one process, and the test adds more. This file takes those back if a plain request needs that. Only
// requests under new keys decide: a duplicate that another process executes again is a finding.

// difference is how the processes of a service differ, as a sentence; "" if they do not.
type difference string

const (
	oneEnds    difference = "A second process of the service does not run beside the first."
	oneRefuses difference = "The request works in only one of the service's processes."
)

// mayTakeBackProcesses is false if the user has stated their number.
func (s starts) mayTakeBackProcesses() bool { return s.mayTry() && s.target.Start.Replicas == 0 }

// compareProcesses looks at the other processes after a refusal. It starts nothing, since most refusals have other causes.
func (c *targetCheck) compareProcesses(ctx context.Context) difference {
	r, bases := c.refused, c.Bed.URLs()
	if r == nil || len(bases) < 2 || r.base == "" || r.servesTLS || r.wasLoading || !c.starts.mayTakeBackProcesses() {
		return ""
	}
	if slices.ContainsFunc(c.Bed.Replicas, hasEnded) && !r.lacksTable() {
		return oneEnds
	}
	hasServed := r.afterSuccess && r.base == bases[0] && len(c.Target.Setup) == 0 // the setup now goes to the last process
	allMayHang := errors.Is(r.err, context.DeadlineExceeded) && !r.afterSuccess
	if hasServed || allMayHang || r.lacksTable() || r.inSetup || c.Target.Consumes() {
		return ""
	}
	other := targetCheck{Client: c.Client, endpoint: c.endpoint}
	for n, base := range slices.Backward(bases) {
		if base == r.base {
			continue
		}
		there := other.sendLike(ctx, r, base)
		switch hasSetup := n == len(bases)-1 && len(c.Target.Setup) > 0; {
		case there == nil && other.keepsRefusing(ctx, r):
			return oneRefuses
		case there == nil:
			return ""
		case hasSetup && !r.afterSuccess && there.err == nil && there.answer.Status != r.answer.Status:
			c.reached, c.tableless = other.reached, other.tableless
			_ = c.noteRefusal(ctx, there) // it has an answer, which is the one that a single process gives
			return ""
		}
	}
	return ""
}

// sendLike repeats a refused request at a process. After a success, the user's own key would only get a replay.
func (c *targetCheck) sendLike(ctx context.Context, first *refusal, base string) (r *refusal) {
	if first.afterSuccess {
		_, _, r = c.sendFresh(ctx, base, true)
	} else {
		_, r = c.sendPlain(ctx, base)
	}
	return r
}

func hasEnded(r *target.Replica) bool { return !r.Running() }

// keepsRefusing tells a process that cannot serve the request from a service that fails now and then.
func (c *targetCheck) keepsRefusing(ctx context.Context, first *refusal) bool {
	const tries = 10
	for range tries {
		again := c.sendLike(ctx, first, first.base)
		if again == nil || again.answer.Status != first.answer.Status {
			return false
		}
		if errors.Is(again.err, context.DeadlineExceeded) {
			break
		}
	}
	return true
}

// takeBackProcesses returns the repair if new testbeds confirm that one process does what two do not; otherwise nil.
func (s starts) takeBackProcesses(ctx context.Context, d difference) []Repair {
	if d == "" || !s.mayTakeBackProcesses() {
		return nil
	}
	why := string(d) + " The test goes on with one, so duplicates at two processes are not tested."
	alone, done := AsWritten(s.target).with(addLine(why, "start", "{one_process: true}"))
	if !done || !s.works(ctx, alone.Target, 1, d) || s.works(ctx, alone.Target, 2, d) || ctx.Err() != nil {
		return nil
	}
	return alone.Repairs
}

// works sends a request to the first process and one to the last, and reports whether they are free of a difference.
func (s starts) works(ctx context.Context, t target.Target, processes int, d difference) (works bool) {
	_, err := s.on(ctx, t, processes, func(c *targetCheck) {
		_, first := c.sendPlain(ctx, c.Bed.URLs()[0])
		_, last := c.sendPlain(ctx, c.Bed.URLs()[processes-1])
		if d == oneEnds {
			firstAnswers := !first.isUnanswered() || processes == 1 // it gets both requests, and may compile during the first
			works = firstAnswers && !last.isUnanswered() && !slices.ContainsFunc(c.Bed.Replicas, hasEnded)
		} else {
			works = first == nil && (last == nil || processes == 1) // the request may work only once
		}
	})
	return works && err == nil
}
