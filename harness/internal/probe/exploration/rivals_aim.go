package exploration

import (
	"context"
	"errors"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/judge/serial"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file finds out whether a rival meets the main request.

var errNoWay = errors.New("the rival does not succeed")

// aim prepares a pair, if both succeed from the beginning, and one changes what the other reads or writes.
func (x *Exploration) aim(ctx context.Context, own party, rival Rival) (meets bool, _ error) {
	if rival.Raced.byOtherThan(own.name) {
		return false, nil
	}
	whyNot := errNoWay
	for ways := slices.Collect(rival.Ways); len(ways) > 0; {
		c := *x.combination
		c.of, c.endpoints = []target.Target{own.of, {}}, []*target.Endpoint{own.endpoint, nil}
		alone, tried, err := c.tryWays(ctx, ways)
		x.combination.changed = false
		if err != nil {
			return false, err
		}
		ways = ways[tried:]
		if !alone.Answers[1].IsSuccess() || len(alone.Rows) == 0 {
			if alone.Answers[1].IsSuccess() && c.hasEditedSession() { // a session makes no pair
				whyNot = nil
			}
			continue
		}
		meets, err = c.meet(ctx, alone)
		if err == nil && !meets && rival.StandsIn {
			whyNot = nil
			continue
		}
		if err != nil || !meets || !rival.Raced.take(own.name) {
			return false, err
		}
		err = x.prepareGroup(ctx, []party{own, {rival.Name, c.of[1], c.endpoints[1]}})
		x.combination.events = rival.Events
		return true, err
	}
	return false, whyNot
}

// tryWays sends the second request in some ways, such as with each token, up to the first way that is not refused. It
// returns what the last of the tried ways does alone. Refusals that change nothing share one rewind.
func (c *requestGroup) tryWays(ctx context.Context, ways []target.Target) (alone serial.End, tried int, err error) {
	c.setSecond(ways[0])
	if _, err := c.fresh(ctx); err != nil {
		return alone, 0, err
	}
	plays := make([]explore.Play, len(c.names))
	refused := true
	for ; refused && tried < len(ways); tried++ {
		c.setSecond(ways[tried])
		if err := c.newKeys(ctx); err != nil {
			return alone, 0, err
		}
		plays[1] = c.send(ctx, 1)
		refused = plays[1].Answer.Status/100 == 4
		if c.x.ops.Waits().Allowance > 0 { // a process takes few requests, and is replaced only between operations
			ways = ways[:1]
		}
	}
	alone, err = c.end(ctx, plays)
	if err != nil || tried == 1 || refused && len(alone.Rows) == 0 {
		return alone, tried, err
	}
	if refused { // one refusal may have caused the next
		tried = 1
	}
	c.setSecond(ways[tried-1])
	alone, err = c.try(ctx, 1)
	return alone, tried, err
}

func (c *requestGroup) setSecond(way target.Target) {
	c.of[1] = way
	c.endpoints[1], _ = way.Endpoint(contract.ServiceRoute)
}

// meet reports whether two requests update one row, or one of them is refused or does other work after the other.
func (c *requestGroup) meet(ctx context.Context, second serial.End) (bool, error) {
	first, err := c.firstAlone(ctx)
	if err != nil || !first.Answers[0].IsSuccess() {
		return false, err
	}
	if others := updatedRows(second); slices.ContainsFunc(updatedRows(first), func(row string) bool { return slices.Contains(others, row) }) {
		return true, nil
	}
	for _, order := range [][]int{{0, 1}, {1, 0}} {
		both, err := c.try(ctx, order...)
		if err != nil || !both.Answers[order[1]].IsSuccess() || countNew(both) != countNew(first)+countNew(second) {
			return err == nil, err
		}
	}
	return false, nil
}

// firstAlone is what the main request does by itself. If none of its values varies, that is the same beside each rival.
func (c *requestGroup) firstAlone(ctx context.Context) (serial.End, error) {
	if c.x.alone != nil {
		return *c.x.alone, nil
	}
	end, err := c.try(ctx, 0)
	varies := len(c.x.bed.Target.Setup) > 0 || c.endpoints[0].UsesUnique(target.Usual) || c.x.hasAmounts()
	if err == nil && end.Answers[0].IsSuccess() && !varies {
		c.x.alone = &end
	}
	return end, err
}

// countNew is by how many the rows, calls and messages have grown.
func countNew(e serial.End) (n int) {
	for _, row := range e.Rows {
		if row.Added {
			n++
		} else {
			n--
		}
	}
	return n
}
