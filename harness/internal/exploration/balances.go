package exploration

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/internal/service"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// findRepeated looks for what a repeated request changes again. No schedule would show it, since every one ends so.
func (x *Exploration) findRepeated(ctx context.Context) error {
	var c explore.Case
	began := time.Now()
	probe, err := service.SendProbe(ctx, x.bed.Stores(), x.bed.Target, func(first bool) (err error) {
		if first {
			if c, err = x.newCase(ctx); err != nil {
				return err
			}
		}
		x.ask(ctx, x.clients[0], c)
		return nil
	})
	x.repeated, x.bed.Embedded = probe.Repeated, probe.Embedded
	for _, r := range x.repeated {
		if !r.Counts() {
			x.before = append(x.before, schedule.Violation{Invariant: "at-most-once", Sentence: fmt.Sprintf("A single request was sent again twice, and executed again each time: %s.", r)})
		}
	}
	if x.unclear = append(x.unclear, service.UnclearRepeats(x.repeated)...); err != nil && ctx.Err() == nil {
		x.unclear, err = append(x.unclear, service.DescribeMissingTotals(err)), nil
	}
	if x.bed.Target.Effects() > 0 || len(x.bed.Companions) > 0 { // a late call may belong to an earlier request
		return err
	}
	for _, call := range x.bed.Ledger.Shared(began) {
		x.before = append(x.before, schedule.Violation{Invariant: "acked-durable", Sentence: fmt.Sprintf(
			"Two requests under different keys made the call %s with the same idempotency key, %s. The service there carries out only the first one, and both were answered with success.", call.Kind, call.Name)})
	}
	return err
}

// findOutOfScope names what the explorer neither orders nor compares.
func (x *Exploration) findOutOfScope(ctx context.Context) error {
	if others, _ := x.bed.Stores().OtherDatabaseNames(ctx); len(others) > 0 { // if they cannot be read, findRepeated says so
		x.unclear = append(x.unclear, "the service also uses the database "+strings.Join(others, " and ")+", whose balances the explorer does not compare; `idemstorm run race` does")
	}
	if deferred, _ := x.bed.Stores().DeferredTriggers(ctx); len(deferred) > 0 {
		x.unclear = append(x.unclear, "a trigger runs at COMMIT: "+strings.Join(deferred, ", ")+". The explorer does not order what it reads with other requests")
	}
	return ctx.Err()
}

// errNotPrepared means that the requests whose rows are to be compared are not answered.
var errNotPrepared = errors.New("a request was not answered while the rows were prepared")

// leastTime is how long amounts are compared at least, if nothing is found.
const leastTime = 10 * time.Second

// ExploreAmounts is Explore. It also compares balances, unless a violation costs money already.
func (x *Exploration) ExploreAmounts(ctx context.Context, o explore.Options) (schedule.Result, error) {
	result, err := x.Explore(ctx, o)
	if err != nil {
		return result, err
	}
	return x.compareAmounts(ctx, o, result)
}

// compareAmounts explores two duplicates once more after a search that found nothing that costs money, and compares the rows of all tables that were there before: the
// evidence shows what a request adds, but not the balance that a duplicate has changed a second time.
func (x *Exploration) compareAmounts(ctx context.Context, o explore.Options, result schedule.Result) (schedule.Result, error) {
	t, endpoint := x.bed.Target, x.endpoint.Name()
	possible := x.combination == nil && x.opts.Case == Cases[0].Name && x.opts.Requests == 2 && o.Random == 0 &&
		(t.UsesSQL() || t.UsesRedis() || len(x.bed.Stores().Mongo) > 0) && t.Evidence.By != target.ByOperation && t.Effects() == 0 && len(t.Companions) == 0
	minor := result.Schedule != nil && result.Schedule.Outcome.Minor() // there may be a violation that costs money
	if !possible || result.Exit() == verdict.ExitViolated && !minor || ctx.Err() != nil {
		return result, nil
	}
	if most := max(leastTime, result.Took/2); o.Time == 0 || o.Time > most {
		o.Time = most
	}
	if progress, before := o.Progress, result.Schedules+result.Redundant; progress != nil {
		o.Progress = func(p explore.Progress) {
			p.Schedules += before
			progress(p)
		}
	}
	o.Hurried = true
	compared, err := x.exploreAmounts(ctx, endpoint, o)
	switch {
	case minor && (compared.Schedule == nil || compared.Schedule.Outcome.Minor()):
		return result, nil
	case compared.Schedule != nil && compared.Schedule.Outcome.Breaks(Serializable) && !x.reproduces(ctx, compared.Schedule):
		result.Open = append(result.Open, "one schedule ended like no serial order, but not when it was repeated: "+compared.Schedule.Outcome.Violated[0].Sentence)
		result.Complete = false
		return result, nil
	case compared.Exit() == verdict.ExitViolated:
		return compared, err
	case errors.Is(err, errNotPrepared):
		return result, nil // it does not say that schedules were compared
	case err != nil && ctx.Err() == nil:
		if last := x.leftOpen(ctx); last != "" {
			result.Afterwards = append(slices.Clone(result.Afterwards), schedule.Violation{
				Invariant: "someone-succeeds", Sentence: "The service has left a transaction open after an answer, and others wait for its locks. Its last statement: " + last,
			})
			return result, nil
		}
		result.Open = append(result.Open, fmt.Sprintf("the rows that were there before could not be compared: %v", err))
		return result, nil
	}
	for _, c := range compared.Outcomes {
		if c.Outcome.Serial != nil && c.Outcome.Serial.As != "" {
			result.Compared += c.Count
		}
	}
	return result, err
}

// reproduces reports whether a schedule changes amounts wrongly twice more in a row. If not, a background job may have changed them, or they depend on the id of a row.
func (x *Exploration) reproduces(ctx context.Context, s *schedule.Schedule) bool {
	const wanted, tries = 2, 4 // a replay may fail, because the server sends other statements
	wrong := 0
	for n := 0; n < tries && wrong < wanted; n++ {
		again, err := explore.Replay(ctx, x.System(x.combination.scenario()), s)
		if err != nil {
			continue
		}
		if !again.Outcome.Breaks(Serializable) {
			return false
		}
		wrong++
	}
	return wrong == wanted
}

// leftOpen is the last statement of a transaction that the service has not ended; "" for none.
func (x *Exploration) leftOpen(ctx context.Context) string {
	if x.bed.MySQL != nil {
		return ""
	}
	statements, _ := evidence.ReadLeftOpen(ctx, x.bed.Database.DSN, time.Second) // the caller has another error to report
	return strings.Join(statements, "; ")
}

func (x *Exploration) exploreAmounts(ctx context.Context, endpoint string, o explore.Options) (schedule.Result, error) {
	if err := x.judge.Close(ctx); err != nil {
		return schedule.Result{}, err
	}
	x.judge = &explore.Judge{}
	// A request may wait for ever here, if the service remembers the rows that are put back.
	prepared, cancel := context.WithTimeout(ctx, service.AskWithin)
	defer cancel()
	if err := x.SetEndpoints(prepared, []string{endpoint, endpoint}, SameKey); err != nil {
		if prepared.Err() != nil && ctx.Err() == nil {
			err = errNotPrepared
		}
		return schedule.Result{}, err
	}
	x.combination.amounts = true
	if x.stage.HasBackground() {
		if err := x.leaveOutBackground(ctx); err != nil {
			return schedule.Result{}, err
		}
	}
	return x.Explore(ctx, o)
}

// leaveOutBackground sends no request for a while, and leaves the columns that still change out of the comparison.
func (x *Exploration) leaveOutBackground(ctx context.Context) error {
	if err := service.Pause(ctx, listening); err != nil {
		return err
	}
	idle, err := x.combination.end(ctx, nil)
	type cell struct{ place, row, value string }
	times := map[cell]int{} // a value that has stayed is in the old row and in the new one
	for _, row := range idle.Rows {
		for column, value := range row.Values {
			times[cell{row.Table + "." + column, row.ID, value}]++
		}
	}
	for c, n := range times {
		if n != 2 {
			x.bed.Target.NotCompared = schedule.AddNew(slices.Clip(x.bed.Target.NotCompared), c.place)
		}
	}
	return err
}
