package harness

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// findRepeated looks for what a repeated request changes again. No schedule would show it, since every one ends so.
func (x *Exploration) findRepeated(ctx context.Context) error {
	var c explore.Case
	began := time.Now()
	found, err := findRepeated(ctx, x.bed.Stores(), x.bed.Target, func(first bool) (err error) {
		if first {
			if c, err = x.newCase(ctx); err != nil {
				return err
			}
		}
		x.ask(ctx, x.clients[0], c)
		return nil
	})
	x.repeated = found
	for _, r := range found {
		if !r.Counts() {
			x.before = append(x.before, schedule.Violation{Invariant: "at-most-once", Sentence: fmt.Sprintf("A single request was sent again twice, and executed again each time: %s.", r)})
		}
	}
	if x.unclear = append(x.unclear, unclearRepeats(found)...); err != nil && ctx.Err() == nil {
		x.unclear, err = append(x.unclear, unreadTotals(err)), nil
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

// findUnordered names what the explorer neither orders nor compares.
func (x *Exploration) findUnordered(ctx context.Context) error {
	if others, _ := x.bed.Stores().OtherDatabases(ctx); len(others) > 0 { // if they cannot be read, findRepeated says so
		x.unclear = append(x.unclear, "the service also uses the database "+strings.Join(others, " and ")+", whose balances the explorer does not compare; `idemstorm run race` does")
	}
	if deferred, _ := x.bed.Stores().DeferredTriggers(ctx); len(deferred) > 0 {
		x.unclear = append(x.unclear, "a trigger runs at COMMIT: "+strings.Join(deferred, ", ")+". The explorer does not order what it reads with other requests")
	}
	return ctx.Err()
}

// balances knows what a request changes in rows that were there before, such as accounts. All requests of an exploration ask for the same. So whatever fails, the
// totals change by what one request changes, for each that succeeded: otherwise something is half done, or done twice.
type balances struct {
	usual evidence.Totals // what one request changes
	rows  evidence.Totals // how many rows one request adds to each table
	last  evidence.Totals // before the present crash point
	done  int             // requests that succeeded since then
	left  []unfinished    // while the servers recovered
}

// unfinished is a request that was not repeated until its final answer.
type unfinished struct {
	c     explore.Case
	plays []explore.Play
}

// openBalances sends two requests, and finds out what both change in the same way. It returns nil if they change nothing but new rows.
func (x *Exploration) openBalances(ctx context.Context) *balances {
	t := x.bed.Target
	if x.bed.EvidenceDSN() == "" || t.Running() || t.Effects() > 0 || len(x.bed.Companions) > 0 {
		return nil
	}
	var all [3]evidence.Totals
	for n := range all {
		if n > 0 && !x.succeedsFresh(ctx) {
			return nil
		}
		var err error
		if all[n], err = x.bed.Stores().ReadTotals(ctx); err != nil {
			return nil // findRepeated has said so
		}
	}
	b, changed := balances{usual: evidence.Totals{}, rows: evidence.Totals{}}, map[string]bool{}
	for p := range all[0] {
		rows := evidence.Sum{Table: p.Table}
		one, other := all[1][p]-all[0][p], all[2][p]-all[1][p]
		if p.InRedis() && (p == rows || math.Abs(one) == 1) { // counters are usual there
			continue
		}
		if p == rows && one > 0 && one == other && t.Compares(p.Table, "") {
			b.rows[p] = one
		}
		if mayBeAmount(p, t, x.repeated) && all[0][rows] == all[2][rows] && all[0].Equal(p, one, other, 1) {
			b.usual[p], changed[p.Table] = one, changed[p.Table] || !all[0].Equal(p, one, 0, 1)
		}
	}
	maps.DeleteFunc(b.usual, func(p evidence.Sum, _ float64) bool { return !changed[p.Table] })
	if len(b.usual)+len(b.rows) == 0 {
		return nil
	}
	return &b
}

// succeedsFresh sends a request under a fresh key.
func (x *Exploration) succeedsFresh(ctx context.Context) bool {
	c, err := x.newCase(ctx)
	return err == nil && contract.Success(x.ask(ctx, x.retryClient(), c).Status)
}

// begin reads the totals before a crash point.
func (b *balances) begin(ctx context.Context, stores evidence.Stores) {
	if b != nil {
		b.done, b.left = 0, nil
		b.last, _ = stores.ReadTotals(ctx) // without them nothing is compared
	}
}

// warmed notes a request that was sent while the servers recovered.
func (b *balances) warmed(c explore.Case, play explore.Play) {
	switch {
	case b == nil:
	case contract.Success(play.Answer.Status):
		b.done++
	default:
		b.left = append(b.left, unfinished{c, []explore.Play{play}})
	}
}

// checkBalances looks whether something is half done after a crash point, or done twice. Its key has succeeded.
func (x *Exploration) checkBalances(ctx context.Context) *schedule.Violation {
	b := x.balances
	if b == nil || b.last == nil {
		return nil
	}
	done := float64(1 + b.done)
	for _, u := range b.left {
		sent := x.askUntilFinal(ctx, u.c, u.plays, longEnough)[0].Sent
		switch last := sent[len(sent)-1]; {
		case contract.Success(last.Status):
			done++
		case !x.retryClient().Final(last): // it may go on at any time
			return nil
		}
	}
	now, err := x.bed.Stores().ReadTotals(ctx)
	if err != nil {
		return nil
	}
	differs := func(before, after evidence.Totals, times float64) (found []evidence.Sum) {
		for p, usual := range b.usual {
			if !after.Equal(p, after[p]-before[p], times*usual, times) {
				found = append(found, p)
			}
		}
		slices.SortFunc(found, func(a, b evidence.Sum) int {
			return strings.Compare(fmt.Sprint(a.Moved, a.Table, a.Column), fmt.Sprint(b.Moved, b.Table, b.Column))
		})
		return found
	}
	lost := func(before, after evidence.Totals, times float64) (tables []string) {
		for p, usual := range b.rows {
			if after[p]-before[p] < times*usual {
				tables = append(tables, p.Table)
			}
		}
		slices.Sort(tables)
		return tables
	}
	wrong, missing := differs(b.last, now, done), lost(b.last, now, done)
	if len(wrong)+len(missing) == 0 {
		return nil
	}
	// Another request without a fault must still change what such requests have changed so far.
	if !x.succeedsFresh(ctx) {
		return nil
	}
	if later, err := x.bed.Stores().ReadTotals(ctx); err != nil || len(differs(now, later, 1))+len(lost(now, later, 1)) > 0 {
		return nil
	}
	if len(wrong) == 0 {
		if missing = x.withoutQueues(ctx, missing); len(missing) == 0 {
			return nil
		}
		// The rows may have come a little later. Meanwhile one more request has succeeded.
		now, err := x.bed.Stores().ReadTotals(ctx)
		if err != nil || !slices.Contains(lost(b.last, now, done+1), missing[0]) {
			return nil
		}
		return &schedule.Violation{Invariant: "acked-durable", Sentence: fmt.Sprintf("After the retry, %s lacks rows that every other request leaves: a part of the work was lost. If they may be missing, write not_compared: [%[1]s]", missing[0])}
	}
	p := wrong[0]
	sentence := fmt.Sprintf("After the retry, the sum of %s.%s is off by %+v", p.Table, p.Column, now[p]-b.last[p]-done*b.usual[p])
	if p.Moved {
		sentence = fmt.Sprintf("After the retry, %s.%s is not in the rows where it belongs", p.Table, p.Column)
	}
	return &schedule.Violation{Invariant: "acked-durable", Sentence: sentence + ": a part of the work was lost, or done twice."}
}

// statisticsWithin is how long PostgreSQL may take to count what a session has deleted.
const statisticsWithin = 1500 * time.Millisecond

// withoutQueues leaves out tables from which the service deletes rows, such as a queue: how many are there depends on the time.
func (x *Exploration) withoutQueues(ctx context.Context, tables []string) []string {
	select {
	case <-time.After(statisticsWithin):
	case <-ctx.Done():
		return nil
	}
	kept := readTables(ctx, x.bed, tables)
	return slices.DeleteFunc(tables, func(table string) bool { return kept[table].Deleted })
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
	prepared, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	if err := x.Combine(prepared, []string{endpoint, endpoint}, SameKey); err != nil {
		if prepared.Err() != nil && ctx.Err() == nil {
			err = errNotPrepared
		}
		return schedule.Result{}, err
	}
	x.combination.amounts = true
	return x.Explore(ctx, o)
}
