package probe

import (
	"context"
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/pairs"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/search"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
)

// Compete is the stage that races two different requests on one resource.
const Compete = "compete"

// rivalsProbe saves orders, so that probe judges its facts again.
var rivalsProbe = Probe{Kind: ordersProbe.Kind, Judge: judgeOrders, Plan: func(t *Test) ([]Stage, error) {
	if !t.competes() {
		return nil, nil
	}
	starts := func(calibration.Calibration) bool { return t.whyNotStarted() == "" }
	first := Stage{Name: Compete, Demand: Crashes, Run: t.compete, LeftOut: t.whyNotStarted(), Follows: "check", Joins: starts}
	if !t.splitsPairs() {
		return []Stage{first}, nil
	}
	second := first
	second.Name, second.Needs = combined.AllPairs, Compete
	return []Stage{first, second}, nil
}}

// splitsPairs reports whether the unlikely pairs of this route wait for the likely pairs of the others.
func (t *Test) splitsPairs() bool { return t.Short && t.Route.Title != "" }

func (t *Test) partOfPairs(turn Turn) compete.Part {
	second := turn.StageName == combined.AllPairs
	return compete.Part{
		First: t.splitsPairs() && !second, Second: second, HasLimit: turn.Known.HasLimit,
		SharesRow: slices.ContainsFunc(turn.Known.Effects(), func(e duty.Effect) bool { return e.Updated != "" }),
	}
}

func (t *Test) competes() bool {
	return !t.Target.Consumes() && t.Target.Deliveries() == nil && !t.Target.HasRunningStore()
}

const noPair = "no other request succeeds on the same rows"

func (t *Test) compete(ctx context.Context, turn Turn) (Outcome, error) {
	work, way := turn.Known.Work, turn.Known.Renewal()
	if work == nil {
		return Outcome{}, errNoWork
	}
	rivals := pairs.Competition{NotWork: notWork(work.Ledger), Check: effect.Classify(work.Facts)}
	rivals.Route, rivals.Rivals, rivals.Usage = t.Route.Title, t.Route.Rivals, t.usage(turn.Known)
	rivals.Part = t.partOfPairs(turn)
	repeats := t.Route.MayRepeat && len(rivals.Check.Repeats()) > 0
	rivals.Itself = repeats || !way.Identical
	rivals.HasIdentity = !repeats && (t.Target.Key.In != target.KeyInNone || t.Target.Webhook.Active())
	if another := t.Route.Another; another != nil && (!rivals.Itself || another.Events && rivals.HasIdentity) {
		rivals.Rivals = append(slices.Clip(rivals.Rivals), *another)
		rivals.Rivals[len(rivals.Rivals)-1].OnlyBetween = rivals.Itself // the same event under a new id may do nothing
	}
	rivals.RacesJobs, rivals.DuplicatesAtLimit = !t.declines(duty.Pair), !t.declines(duty.Limit) && !repeats
	rivals.MayVary = !t.declines(duty.Pair) && !t.Target.Webhook.Active() // a provider may never send an event that we have put together
	sent := request.Request{Path: t.request().Path, Body: string(t.request().Body)}
	rivals.Varies = !rivals.Itself && rivals.MayVary && compete.CanVary(sent) && len(rivals.Usage.Totals) > 0
	stock := t.stock(turn.Known, rivals.Usage)
	raises := !repeats && t.owes(duty.Limit) && stock != (duty.Stock{})
	if raises {
		rivals.Stock = stock
	}
	switch {
	case repeats && !slices.ContainsFunc(work.Ledger, isAccountable):
		return leftOut("the request changes nothing that is compared"), nil
	case way.Restarts:
		return leftOut(duty.Restarts.Why()), nil
	case rivals.IsEmpty() && rivals.Itself:
		return leftOut(noPair), nil
	case rivals.IsEmpty():
		return leftOut("the request cannot be sent as another operation"), nil
	}
	var x *pairs.Pairs
	_, clean, err := rig.OpenTemporary(ctx, t.inSeries(rig.ForRivals(t.exploreOptions(turn)), turn), func(ctx context.Context, r *rig.Rig) error {
		x = pairs.New(search.New(r), &rivals)
		return x.Open(ctx)
	})
	if err != nil {
		return Outcome{}, err
	}
	bounds := explore.Options{Reduce: true, Symmetry: true, Preemptions: explore.Rising, Time: t.searchTime(turn) / 3, KeepGoing: t.expectsFindings(turn.StageName)}
	bounds.Latest, bounds.Progress = time.Now().Add(time.Until(t.Deadline)/2), func(explore.Progress) { turn.Progress.Add(1) }
	bounds = t.counted(bounds, shortBudget/3)
	result, found, err := x.Compete(ctx, bounds)
	turn.Learn(calibration.Calibration{HasLimit: found.HasLimit})
	if result.Schedules == 0 && err == nil {
		out := leftOut(noPair)
		out.NotChecked, out.Shown, out.Gaps = result.NotChecked, found.Shown, service.Redact(t.Target, found.Gaps)
		out.tick(duty.Pair, !rivals.Itself && rivals.RacedElsewhere())
		return out, clean()
	}
	result = service.Redact(t.Target, result)
	result.Command = t.again(TestCommand(t.File) + " --only " + Compete)
	result.Reproduce = result.Command
	out := Outcome{Stage: combined.Stage{Orders: &result, Shown: found.Shown}}
	out.Gaps = service.Redact(t.Target, x.Gaps())
	out.tick(duty.Pair, out.hasPlayed() && ctx.Err() == nil)
	return out, errors.Join(err, clean(), reports.SaveSearch(turn.Dir, result))
}

// isAccountable is false for a place that a rule sets aside, such as a session.
func isAccountable(e result.Entry) bool { return e.Account != result.AccountHarmless }

// notWork lists the places that the check has not shown to be work. A table with such work in it stays.
func notWork(ledger result.Ledger) (places []string) {
	isWork := func(e result.Entry) bool {
		return e.Account == result.AccountCompared || e.Account == result.AccountViolation
	}
	for _, e := range ledger {
		holdsWork := func(other result.Entry) bool {
			return isWork(other) && strings.HasPrefix(other.Place+".", e.Place+".")
		}
		if !slices.ContainsFunc(ledger, holdsWork) {
			places = append(places, e.Place)
		}
	}
	return places
}
