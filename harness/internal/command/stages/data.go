package stages

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// offerData asks a user at a terminal whether a test whose check has failed on empty stores should begin again with a
// copy of their own. The answer is never a recommended one, so nothing else accepts it.
func (t *Test) offerData(ctx context.Context, result combined.Result, failed error) (again bool, _ error) {
	if t.o.Answer == nil || ctx.Err() != nil || result.Stages[0].Fits || result.Stages[0].OutOfTime {
		return false, failed
	}
	stores := userdata.Offer(t.o.Target)
	if stores == "" {
		return false, failed
	}
	before, why := t.o.Target, strings.Join(result.Stages[0].Open, " ")
	if failed != nil {
		why = before.Redactor().Text(failed.Error())
	}
	err := t.ask(ctx, []verdict.Question{{
		Kind: verdict.Misfit, Example: fmt.Sprintf("%.500s", why),
		Text: "The request has not worked with empty stores. The test can start from a copy of " + stores +
			". It only reads there. Its reports may then show real data.",
		Fixes: []verdict.Fix{{If: "the request works with your data", Field: "data", Value: userdata.Dev, List: true}},
	}})
	if len(t.o.Target.Data) == 0 {
		t.o.Target = before // it knows the tokens of this round
		return false, errors.Join(failed, err)
	}
	return true, err
}

// settleLogins is called after the check. One that was cut off has not shown which databases the service uses.
func (t *Test) settleLogins(ctx context.Context) {
	if ctx.Err() == nil {
		userdata.LoginsOf(t.o.Target).Settle()
	}
}
