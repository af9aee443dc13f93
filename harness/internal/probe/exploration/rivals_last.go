package exploration

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/target/renewal"
)

// This file sends duplicates of the request that reaches a limit. A service that looks at the limit before the key
// refuses a request that it has executed. The test has made that state, so this leads to a duty, and never to a finding.

// duplicateAtLimit follows approachLimit.
func (c *requestGroup) duplicateAtLimit(ctx context.Context, o explore.Options, result *schedule.Result) error {
	if !c.atLimit || !c.x.opts.rivals.OwesLimit || c.x.contract.MayRefuseCompleted() {
		return nil
	}
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}}
	refusal, example := r.refusalAtLimit(ctx)
	if refusal == nil {
		return r.err
	}
	isRefused := func() bool {
		isAlike := func(a serial.Answer) bool { return refusal.Matches(a.Status, a.Values) }
		return slices.ContainsFunc(r.answers, serial.Answer.IsSuccess) && slices.ContainsFunc(r.answers, isAlike)
	}
	defer c.makeDuplicates()()
	raised, err := duty.Held, error(nil)
	switch {
	case r.sendInTurn(ctx, 0, 1) && isRefused():
		raised = duty.Repeated
	case !example.Busy: // after that answer, the loser of a race tries again
		raised, err = r.raceFor(ctx, o, isRefused)
	}
	switch raised {
	case duty.Repeated, duty.Raced:
		c.x.noteGap(result, duty.Gap{Obstacle: duty.RefusedAtLimit, At: strconv.Itoa(example.Status)})
	case duty.Unfinished:
		c.x.noteGap(result, duty.Gap{Obstacle: duty.UnfinishedAtLimit})
	}
	return errors.Join(err, r.err)
}

// refusalAtLimit returns the answer to a second operation; nil if that is no refusal.
func (r *raisedLimits) refusalAtLimit(ctx context.Context) (_ *renewal.Refusal, example serial.Answer) {
	if !r.sendInTurn(ctx, 0, 1) {
		return nil, example
	}
	example = r.answers[1]
	if example.Status/100 != 4 || example.Status == http.StatusTooManyRequests || !r.sendInTurn(ctx, 1, 0) {
		return nil, example
	}
	return renewal.RefusalOf(example.Status, example.Values, r.answers[1].Values), example
}
