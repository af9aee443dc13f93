package exploration

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
)

// This file sends duplicates of the request that reaches a limit. A service that looks at the limit before the key
// refuses a request that it has executed. The test has made that state, so this leads to a duty, and never to a finding.

// duplicateAtLimit follows approachLimit.
func (c *requestGroup) duplicateAtLimit(ctx context.Context, o explore.Options, result *schedule.Result) error {
	if !c.atLimit || !c.x.opts.rivals.OwesLimit || c.x.contract.MayRefuseCompleted() {
		return nil
	}
	r := &raisedLimits{limitSearch: limitSearch{requestGroup: c}}
	refusal, found := r.refusalAtLimit(ctx)
	if !found {
		return r.err
	}
	isRefused := func() bool {
		isAlike := func(a serial.Answer) bool {
			return len(commonValues(refusal, a)) == len(refusal.Values) && a.Status == refusal.Status
		}
		return slices.ContainsFunc(r.answers, serial.Answer.IsSuccess) && slices.ContainsFunc(r.answers, isAlike)
	}
	defer c.makeDuplicates()()
	raised, err := duty.Repeated, error(nil)
	if !r.sendInTurn(ctx, 0, 1) || !isRefused() {
		raised, err = r.raceFor(ctx, o, isRefused)
	}
	switch raised {
	case duty.Repeated, duty.Raced:
		c.x.noteGap(result, duty.Gap{Obstacle: duty.RefusedAtLimit, At: strconv.Itoa(refusal.Status)})
	case duty.Unfinished:
		c.x.noteGap(result, duty.Gap{Obstacle: duty.UnfinishedAtLimit})
	}
	return errors.Join(err, r.err)
}

// refusalAtLimit is the final answer to a second operation, without the values that differ each time.
func (r *raisedLimits) refusalAtLimit(ctx context.Context) (refusal serial.Answer, found bool) {
	if !r.sendInTurn(ctx, 0, 1) {
		return refusal, false
	}
	refusal = r.answers[1]
	if refusal.Status/100 != 4 || refusal.Busy || !r.sendInTurn(ctx, 1, 0) {
		return refusal, false
	}
	refusal.Values = commonValues(refusal, r.answers[1])
	return refusal, true
}

func commonValues(one, other serial.Answer) map[string]string {
	common := maps.Clone(one.Values)
	maps.DeleteFunc(common, func(name, value string) bool { return other.Values[name] != value })
	return common
}
