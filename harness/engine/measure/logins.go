package measure

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// ExplainLogins follows load during which a user has logged in again. One more log-in shows which tables that has
// changed. Those in which no control has worked are not compared.
func ExplainLogins(ctx context.Context, ops operation.Runner) {
	logins := ops.Testbed().Logins
	if !logins.Renewed() || !ops.Observer().Active() {
		return
	}
	traffic := ops.EndWindow(ctx)
	logins.RenewAll(ctx)
	changed := ops.EndWindow(ctx)
	ops.Reopen(ctx, traffic)
	ops.Observer().Update(func(f *effect.Facts) {
		controls := f.Controls
		for _, route := range f.Routes {
			controls = slices.Concat(controls, route.Controls)
		}
		for _, c := range changed.Changes {
			isInTable := func(own effect.Change) bool { return own.TableName() == c.TableName() }
			worksThere := func(w effect.Window) bool { return w.Kind == effect.Fresh && slices.ContainsFunc(w.Changes, isInTable) }
			if !slices.ContainsFunc(controls, worksThere) {
				f.Declared.NotCompared = schedule.AddNew(slices.Clip(f.Declared.NotCompared), c.TableName())
			}
		}
	})
}
