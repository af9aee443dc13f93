package probe

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/duty"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file finds the numbers that an execution shares with others, and the one that it uses up.

// Stocks is what the other routes and the target file say about the numbers that a route moves.
type Stocks struct {
	Counted []string // the places that were seen to be no flags
	Covered []string // those at which another request of the route leaves enough for its retry

	MayRepeat, MustNotRepeat bool // the target file says so
}

func movesOf(known calibration.Calibration) []duty.Move {
	if known.Work == nil {
		return nil
	}
	return duty.Moves(known.Work.Facts, known.Work.Ledger)
}

func totalsOf(known calibration.Calibration) []string {
	if known.Work == nil {
		return nil
	}
	return duty.Totals(movesOf(known), known.Work.Ledger)
}

// stock is zero if each number leaves room for a second execution. Of several, it prefers one that falls and is counted.
func (t *Test) stock(known calibration.Calibration) (stock duty.Stock) {
	said := t.Route.Stocks
	key, isNew := t.Target.Key, !known.Renewal().Identical
	hasKey := key.In == target.KeyInHeader && (isNew || key.Value != "") || isNew && !t.Target.SetupUsesUnique()
	for _, m := range movesOf(known) {
		if len(m.Limits) == 0 || said.MayRepeat && t.Route.MayRepeat || slices.Contains(said.Covered, m.String()) {
			continue
		}
		next := duty.Stock{Place: m.String(), Rises: m.Is > m.Was}
		next.Counted = hasKey || said.MustNotRepeat || !m.MayBeFlag() || slices.Contains(said.Counted, next.Place) ||
			duty.HasAmount(t.body(), 1)
		if stock.Place == "" || !next.Rises && (stock.Rises || !stock.Counted) {
			stock = next
		}
	}
	return stock
}

func (t *Test) body() []byte {
	e, _ := t.Target.Endpoint(contract.ServiceRoute)
	return e.Render(target.Usual, target.Values{}).Body
}
