package measure

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/renew"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/target"
)

// checkWithin bounds the check after a stage.
const checkWithin = 2 * time.Minute

// byTotals names the comparison of all changes with the controls.
const byTotals = "the totals of all changes"

// learnEffects runs the controls, and then ends the capture of single writes, which would slow the service down.
func (in *instance) learnEffects(ctx context.Context, started time.Time) {
	in.observer = in.ops.Observe(ctx, started)
	controls.New(in.ops).Learn(ctx, controls.WithClient(in.client))
	in.observer.Update(func(f *effect.Facts) { f.Doubled = in.client.Doubled })
	if judged := invariant.JudgeEffects(in.observer.Model().Controls()); len(judged.Violated) > 0 {
		in.tally.raise(result.Violated, judged.Violated[0].Sentence)
	}
	if in.observer.FindWitness() != "" {
		in.client.Captured = in.observer.Executions
	}
	in.fillStocks(ctx)
	in.observer.KeepNetChanges(ctx)
	_ = in.ops.Begin(ctx, operation.Load, nil) // only a new key can fail
}

// fillFirst raises each balance that would not last for the controls.
func (in *instance) fillFirst(ctx context.Context, e *target.Endpoint, started time.Time) {
	if t := in.target; !t.Running() && !t.HasRunningStore() && t.Evidence.By != target.ByOperation {
		defer in.ops.Observe(ctx, started).Close()
		(&renew.Filler{Ops: in.ops, Client: in.client, Executions: mostSamples}).FillFirst(ctx, e)
	}
}

// fillStocks raises each balance that a benchmark would use up.
func (in *instance) fillStocks(ctx context.Context) {
	var fresh [][]effect.Change
	for _, w := range in.observer.Facts().Controls {
		if w.Kind == effect.Fresh {
			fresh = append(fresh, w.Changes)
		}
	}
	main, _ := in.target.Endpoint(contract.ServiceRoute)
	if in.observer.Active() {
		(&renew.Filler{Ops: in.ops, Client: in.client, Executions: mostSamples}).Fill(ctx, main, fresh)
	}
}

// severity orders the results of checks.
var severity = map[result.Status]int{result.Held: 1, result.Inconclusive: 2, result.Violated: 3}

// raise keeps the worst result, and the first reason for it.
func (l *tally) raise(status result.Status, why string) {
	if severity[status] > severity[l.once.Status] {
		l.once.Status, l.once.Why = status, why
	}
}

// check looks for second executions in all instances, also after an interrupt.
func (b *benchmark) check(ctx context.Context) (took time.Duration, violated bool) {
	began := time.Now()
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkWithin)
	defer cancel()
	_ = each(b.instances(), func(in *instance) error { in.check(ctx); return nil })
	for _, s := range b.subjects {
		var all tally
		for _, in := range s.instances() {
			once := in.tally.once
			all.raise(once.Status, once.Why)
			all.once.Keys += once.Keys
			all.once.By = schedule.AddNew(all.once.By, once.By...)
			all.once.NotChecked = schedule.AddNew(all.once.NotChecked, once.NotChecked...)
		}
		s.Once, violated = all.once, violated || all.once.Status == result.Violated
	}
	return time.Since(began), violated
}

// check counts the executions of each key, and compares the totals of the changes since the last check.
func (in *instance) check(ctx context.Context) {
	l := &in.tally
	ops, repeats := l.take()
	if ops == (effect.Operations{}) {
		return
	}
	l.once.Keys += ops.Done
	measure.ExplainLogins(ctx, in.ops)
	byKey := false
	ended, _ := in.ops.End(ctx, operation.Load, operation.Sent{Inspect: func(ctx context.Context) error { // it gives no error
		byKey = in.checkSources(ctx)
		return nil
	}})
	open := in.checkTotals(ended.Window, ops, repeats)
	if !byKey && len(open) > 0 {
		l.raise(result.Inconclusive, "the target file has no evidence, and this was not compared: "+strings.Join(open, "; "))
	} else {
		l.once.NotChecked = schedule.AddNew(l.once.NotChecked, open...)
	}
	l.raise(result.Held, "")
}

// checkSources reads all evidence, and reports whether any of it shows keys.
func (in *instance) checkSources(ctx context.Context) (byKey bool) {
	endpoint, _ := in.target.Endpoint(contract.ServiceRoute)
	for _, source := range in.client.Sources() {
		if rows := in.client.RowsIn(source)(endpoint.Name()); rows > 0 {
			in.checkKeys(ctx, source, rows)
			byKey = true
		}
	}
	return byKey
}

// checkKeys reads one source of executions. It waits for as long as more of the answered keys appear in it.
func (in *instance) checkKeys(ctx context.Context, source string, rows int) {
	l, name := &in.tally, "evidence."+source
	if in.client.Captured != nil {
		name = "the rows that hold the key"
	}
	var counts map[string]int
	var twice []string
	var missing int
	var err error
	in.ops.Await(ctx, wait.EvidenceOfLoad(func() (shown int, complete bool) {
		var list []evidence.Execution
		list, err = in.client.ReadSource(ctx, source, l.owners)
		counts = map[string]int{}
		for _, e := range l.owners.FindOwners(list, in.client.Scope, in.client.RowsIn(source)) {
			counts[e.Key]++
		}
		twice, missing = compareCounts(counts, l.acked, rows)
		return len(counts), err != nil || len(twice) > 0 || missing == 0
	}))
	switch {
	case err != nil:
		l.raise(result.Inconclusive, fmt.Sprintf("the executions could not be read (%s): %v", name, err))
	case len(twice) > 0:
		executions := (counts[twice[0]] + rows - 1) / rows
		l.raise(result.Violated, fmt.Sprintf("Key %s was executed %d times; keys with a second execution: %d", twice[0], executions, len(twice)))
	case missing == 0:
		l.once.By = schedule.AddNew(l.once.By, "the executions of each key ("+name+")")
	default:
		l.raise(result.Inconclusive, fmt.Sprintf("%d keys were answered with success, and have no execution (%s)", missing, name))
	}
}

// compareCounts returns the keys with more rows than one execution leaves, and the number of answered keys without any.
func compareCounts(counts map[string]int, acked map[string]bool, rows int) (twice []string, missing int) {
	for _, key := range slices.Sorted(maps.Keys(acked)) {
		if counts[key] > rows {
			twice = append(twice, key)
		} else if counts[key] == 0 && acked[key] {
			missing++
		}
	}
	return twice, missing
}

// checkTotals compares the changes of a stage with what the controls predict, and returns what it could not compare. A stage without a repeated
// key is another control. A difference never convicts, because no serial run confirms it here.
func (in *instance) checkTotals(window effect.Window, ops effect.Operations, repeats bool) (open []string) {
	l := &in.tally
	facts := in.observer.Facts()
	switch {
	case in.target.Running() || in.target.HasRunningStore():
		return []string{byTotals + ", because others may write to the same store"}
	case !in.observer.Active():
		return []string{byTotals + ": " + cmp.Or(facts.NoCapture, strings.Join(facts.Missing, "; "))}
	}
	window.Operations = ops
	facts.Traffic, facts.NoSerial = &window, "a benchmark runs no serial control"
	compared := effect.Classify(facts).CompareRun()
	open = slices.Clone(compared.Missing)
	for _, d := range compared.Uncompared {
		open = append(open, d.Place.String()+", which could not be compared; see idemstorm target check")
	}
	for _, d := range compared.Differences {
		switch {
		case !repeats && d.During == effect.Tested && !d.More: // late effects may have been left out with those of setup requests
		case !repeats && d.During == effect.Tested:
			l.irregular = append(l.irregular, d.Place)
			open = append(open, d.Place.String()+", which first requests alone change irregularly")
		case slices.Contains(l.irregular, d.Place):
		case d.More && (d.Class != effect.Ambiguous || d.Usual && !d.Steady):
			l.raise(result.Inconclusive, fmt.Sprintf(
				"%s changed by more than one execution for each key explains (expected: %s; seen: %s). Run idemstorm test, which can confirm it",
				d.Place, d.Expected, d.Seen))
		default:
			open = append(open, d.Place.String()+", which changes in another way than by one execution for each key; see idemstorm target check")
		}
	}
	l.once.By = schedule.AddNew(l.once.By, byTotals)
	l.once.NotChecked = schedule.AddNew(l.once.NotChecked, compared.NotChecked...)
	return open
}
