package rig

import (
	"context"
	"fmt"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
)

// checkStillExecutes sends a lone request once more requests in a row were refused than one schedule has. If that is
// refused too, further schedules would only test refusals.
func (x *Rig) checkStillExecutes(ctx context.Context) error {
	if x.refusals.Load() <= int64(x.Opts.Requests) {
		return nil
	}
	x.refusals.Store(0)
	var a explore.Attempt
	_, err := x.Verifier.Warm(ctx, x.Plain(x.Client(0), func(_ explore.Case, last explore.Attempt) { a = last }))
	if err != nil || a.Status/100 != 4 || a.Status == http.StatusTooManyRequests {
		return err
	}
	if renew.MayHelp(x.Bed.Target, a.Status) {
		x.NoteRanOut(renew.Refuses)
	}
	return fmt.Errorf("the service has stopped executing new %s: one was %s. If it has used up a balance, a stock or a limit, "+
		"give it enough for thousands of them", x.Bed.Target.Words().Requests, describeAnswer(a))
}

// NoteRanOut lets a test begin again, and rewind from then on.
func (x *system) NoteRanOut(why string) {
	if x.Opts.ranOut != nil {
		x.Opts.ranOut(why)
	}
}
