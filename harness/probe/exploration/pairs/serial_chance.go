package pairs

import (
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// This file tells a difference that the order of the steps causes from one that comes by chance.

// chance is what a group of requests knows about that.
type chance struct {
	suspect   *suspect // of the last schedule; nil unless it has only ended like no serial order
	stands    bool     // a violation has counted
	withdrawn bool     // one has not come again
	moreLooks int      // at the serial orders, before a round is accused, whose order cannot be played again
}

type suspect struct{ harm string }

// noteEnd follows the judgement of a schedule.
func (c *requestGroup) noteEnd(o schedule.Outcome) {
	c.suspect = nil
	costly := slices.DeleteFunc(slices.Clone(o.Violated), func(v schedule.Violation) bool { return v.Minor })
	if len(costly) == 1 && costly[0].Invariant == invariant.Serializable && o.Serial.As == "" {
		c.suspect = &suspect{costly[0].Harm}
	}
}

func (c *requestGroup) OddEnd() (harm string, isOdd bool) {
	if c.suspect == nil {
		return "", false
	}
	return c.suspect.harm, true
}

// Withdraw asks about a difference that the same order has not shown again. A rare race looks like chance.
func (c *requestGroup) Withdraw(harm string) {
	c.withdrawn = true
	text := harm + " in one run, but not each time that the same order was played again"
	d := verdict.Ask(result.Question{
		Kind: result.Unconfirmed, Owner: invariant.Serializable,
		Text: text + ". Look for a race outside the stores. If the value is no effect, name it under not_compared",
	})
	c.x.Judge.Note(invariant.Judgement{Open: d.Open, Questions: d.Questions})
}

// SaveWithdrawn follows a search, so that its saved facts get the same verdict.
func (c *requestGroup) SaveWithdrawn(r schedule.Result) {
	breaks := func(n schedule.OutcomeCount) bool { return n.Outcome.Breaks(invariant.Serializable) }
	c.stands = c.stands || slices.ContainsFunc(r.Outcomes, breaks)
	if c.withdrawn && !c.stands {
		c.x.Record(rig.Entry{Testbed: c.x.Testbed, Withdrawn: invariant.Serializable})
	}
}

// repeatVarying runs an order again whose runs differ, to see whether that difference comes again.
func (c *requestGroup) repeatVarying(ctx context.Context) error {
	for { // each order runs a few times at most
		one, _, varies := c.orders.FindVaryingRuns()
		if !varies || c.orders.Runs(one.Order) >= serial.RunsForStray {
			return nil
		}
		if err := c.play(ctx, one.Order); err != nil {
			return err
		}
	}
}

// lookForChance gives requests in turn more tries to show the odd value of a round.
func (c *requestGroup) lookForChance(ctx context.Context, e serial.End) error {
	if c.moreLooks == 0 || !serial.DiffersInConstants(&c.orders, e) {
		return nil
	}
	for range c.moreLooks {
		err := c.learn(ctx, e.OrdersToCompare(), true)
		if _, found := c.orders.Match(e); found || err != nil {
			return err
		}
	}
	c.moreLooks = 0
	return nil
}
