package probe

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/engine/controls"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/pairs"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/reports"
)

// ordersProbe runs requests in every order of their steps.
var ordersProbe = Probe{Kind: combined.Orders, Plan: planOrders, Judge: judgeOrders}

func planOrders(t *Test) ([]Stage, error) {
	duplicates := []Stage{{Name: Explore, Demand: Searches, LeftOut: t.whyNotStarted(), Run: t.raceDuplicates}}
	if t.Short {
		all := duplicates[0]
		all.Name = combined.AllOrders
		duplicates = append(duplicates, all)
	}
	return slices.Concat(duplicates, t.pairStages(), t.webhookStages()), nil
}

func (t *Test) raceDuplicates(ctx context.Context, turn Turn) (Outcome, error) {
	switch {
	case turn.Known.Decided() && turn.StageName == Explore:
		return t.reportControls(ctx, turn)
	case turn.Known.Decided():
		return leftOut("a plain retry does the work again"), nil
	}
	out, err := t.search(ctx, t.inSeries(t.exploreOptions(turn), turn), "", turn)
	out.tick(duty.Race, out.hasPlayed() && (turn.StageName == t.wholeSearch() || out.Orders.Violating > 0))
	return out, err
}

// reportControls takes the place of a search whose finding was confirmed during the check.
func (t *Test) reportControls(ctx context.Context, turn Turn) (Outcome, error) {
	result, err := rig.OfControls(ctx, t.exploreOptions(turn), turn.Known.Work.Facts)
	if err != nil {
		return Outcome{}, err
	}
	if !turn.Known.Serving.Stepless { // only a step has a line
		search.LinesOfControls(ctx, t.inSeries(t.exploreOptions(turn), turn), &result)
	}
	result = service.Redact(t.Target, result)
	result.Command = t.again(TestCommand(t.File))
	return Outcome{Stage: combined.Stage{Orders: &result}}, reports.SaveSearch(turn.Dir, result)
}

// pairStages send each pair of endpoints together, if the file says that they deliver one operation or may come in any
// order. No other stage tests that.
func (t *Test) pairStages() (stages []Stage) {
	keys := rig.DifferentKeys
	if t.Target.Deliveries() != nil {
		keys = rig.SameKey
	} else if !t.Target.AnyOrder {
		return nil
	}
	all := t.Target.AllEndpoints()
	for i, first := range all {
		for _, second := range all[i+1:] {
			pair := []string{first.Name(), second.Name()}
			flags := fmt.Sprintf(" --requests %s --keys %s", shellescape.Quote(strings.Join(pair, ",")), keys)
			send := func(ctx context.Context, turn Turn) (Outcome, error) {
				o := t.exploreOptions(turn)
				o.Together, o.Keys = pair, keys
				out, err := t.search(ctx, t.series(turn).Apart(o), flags, turn)
				out.Covers = []string{controls.OtherDeliveries(t.Target)}
				return out, err
			}
			stages = append(stages, Stage{Name: fmt.Sprint("pair-", len(stages)+1), Demand: Searches, Run: send, LeftOut: t.whyNotStarted()})
		}
	}
	return stages
}

// webhookStages deliver the webhooks about the service's own calls, if the file describes any. No other stage does.
func (t *Test) webhookStages() []Stage {
	if !t.Target.AnnouncesCalls() {
		return nil
	}
	name := rig.WebhookCase.Name
	return []Stage{{Name: name, Demand: Searches, Run: func(ctx context.Context, turn Turn) (Outcome, error) {
		o := t.exploreOptions(turn)
		o.Case = name
		return t.search(ctx, t.series(turn).Apart(o), " --case "+name, turn)
	}}}
}

// search explores. flags are those with which `explore` does the same.
func (t *Test) search(ctx context.Context, o rig.Options, flags string, turn Turn) (Outcome, error) {
	dir := o.FactsDir
	var x *search.Searcher
	_, clean, err := rig.OpenTemporary(ctx, o, func(ctx context.Context, r *rig.Rig) error {
		if x = search.New(r); len(o.Together) > 0 {
			return pairs.New(x, nil).Open(ctx)
		}
		return rig.ForDuplicates(ctx, r)
	})
	if err != nil {
		return Outcome{}, err
	}
	bounds := explore.Options{
		Reduce: true, Symmetry: true, Preemptions: explore.Rising, Time: t.searchTime(turn),
		KeepGoing: t.expectsFindings(turn.StageName), PastMinor: true,
	}
	if t.Time == 0 {
		bounds.Latest = time.Now().Add(bounds.Time + (time.Until(t.Deadline)-bounds.Time)/3)
	}
	bounds = t.counted(bounds, shortBudget)
	var outwaited atomic.Bool
	if t.owes(duty.Wait) {
		bounds = explore.AwaitingPolls(bounds, &outwaited)
	}
	if turn.StageName == Explore && t.Short {
		bounds = explore.Likeliest(bounds)
	} else if len(turn.Known.Proved) > 0 && t.Short && !t.All { // it can only find something worse
		bounds = explore.AfterProof(bounds)
	}
	bounds.Progress = func(explore.Progress) { turn.Progress.Add(1) }
	result, err := x.Explore(ctx, bounds)
	if err == nil && turn.StageName == t.wholeSearch() {
		x.NoteOrdered(result)
	}
	var out Outcome
	out.OutOfTime = result.Took > bounds.Time && result.Next == nil && !result.Likeliest
	if t.Time == 0 {
		out.OutOfTime = time.Now().After(bounds.Latest)
	}
	if err == nil {
		result, err = x.Further(ctx, bounds, result)
	}

	result = service.Redact(t.Target, result)
	result.Command = t.again("idemstorm explore " + shellescape.Quote(t.File) + flags)
	if result.Schedule != nil {
		result.Reproduce = t.again(replayCommand(dir))
	}
	out.Outwaited, out.Gaps = outwaited.Load(), service.Redact(t.Target, x.Gaps())
	out.Orders, out.Outside = &result, x.UsesOtherStores()
	return out, errors.Join(err, clean(), reports.SaveSearch(dir, result))
}

func judgeOrders(s *combined.Stage, dir string, a Answers) error {
	saved, err := readResult[schedule.Result](dir)
	if err != nil {
		return err
	}
	now := rig.RejudgeDeclared(dir, a.Declare).Settling(a.answered).Orders(saved)
	if now.Schedule == nil {
		now.Reproduce = ""
	} else if now.Reproduce != now.Command { // otherwise only a test can repeat it
		now.Reproduce = replayCommand(dir)
	}
	s.Orders = &now
	a.askAfterFinding(s, saved.Exit(), now.Exit())
	if len(s.Covers) > 0 { // requests that are compared with their serial orders are saved without what is not compared
		a.askAfterWithdrawal(s)
	}
	return nil
}

func replayCommand(dir string) string {
	return "idemstorm explore --replay " + shellescape.Quote(filepath.Join(dir, reports.ScheduleFile))
}
