package probe

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file finds the numbers that an execution shares with others, and the one that it uses up.

func (t *Test) usage(known calibration.Calibration) duty.Usage {
	if known.Work == nil {
		return duty.Usage{}
	}
	return duty.UsageOf(known.Work.Facts, known.Work.Ledger, t.request().Path)
}

// stock is zero if there is room for a second execution. It prefers a number that runs out, and of those a counted one.
func (t *Test) stock(known calibration.Calibration, usage duty.Usage) (stock duty.Stock) {
	said := t.Route.Stocks
	if known.Work == nil || said.MayRepeat && t.Route.MayRepeat {
		return stock
	}
	key, isNew := t.Target.Key, !known.Renewal().Identical
	hasKey := key.In == target.KeyInHeader && (isNew || key.Value != "") || isNew && !t.Target.SetupUsesUnique()
	mayBeLast := known.Renewal().Rewinds || t.Target.SetupUsesUnique() // otherwise executions have followed each other
	once := hasKey || said.MustNotRepeat
	var unproven []string
	var counted, covered bool
	for _, m := range usage.Moves {
		place := m.String()
		switch seen := slices.Contains(said.Counted, place); {
		case m.TakesLast() && slices.Contains(said.Covered, place):
			covered = true
		case m.TakesLast() && !stock.Counted:
			stock = duty.Stock{Place: place, Counted: once || seen || !m.MayBeFlag(), SendsOne: duty.SendsOne(t.request().Body)}
		case mayBeLast || len(m.Limits) > 0:
			unproven, counted = schedule.AddNew(unproven, place), counted || seen && m.MayBeFlag()
		}
	}
	if mayBeLast {
		unproven = slices.Concat(unproven, usage.Grown, usage.Doubted())
	}
	needsTrial := len(unproven) > 0 || mayBeLast && len(usage.Guesses) > 0
	if stock.Place != "" || covered || !needsTrial {
		return stock
	}
	return duty.Stock{Place: strings.Join(unproven, " or "), Counted: once || counted, Unproven: true}
}
