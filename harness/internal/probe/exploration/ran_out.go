package exploration

import (
	"bytes"
	"context"
	"fmt"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/renew"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
)

// checkStillExecutes sends a lone request once more requests in a row were refused than one schedule has. If that is
// refused too, further schedules would only test refusals.
func (x *Exploration) checkStillExecutes(ctx context.Context) error {
	if x.refusals.Load() <= int64(x.opts.Requests) || x.rewinds() { // then checkStillWorks decides
		return nil
	}
	x.refusals.Store(0)
	c, err := x.newCase(ctx)
	if err != nil {
		return err
	}
	a := x.served(ctx, true, func() explore.Attempt { return x.ask(ctx, x.client(0), c) })
	if a.Status/100 != 4 || a.Status == http.StatusTooManyRequests {
		return nil
	}
	if renew.MayHelp(x.bed.Target, a.Status) {
		x.noteRanOut(renew.Refuses)
	}
	return fmt.Errorf("the service has stopped executing new %s: one was %s %.200s. If it has used up a balance, a stock or a limit, "+
		"give it enough for thousands of them", x.bed.Target.Words().Requests, contract.Answered(a.Shown()), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
}

// noteRanOut lets a test begin again, and rewind from then on.
func (x *system) noteRanOut(why string) {
	if x.opts.ranOut != nil {
		x.opts.ranOut(why)
	}
}
