package effect

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// This file recognises the work of a timer that fires too seldom for an idle control, by the windows of Facts.Ticks.
// A process without a request can only have followed the stored data. So whatever a race or a fault has done to that
// work still shows in the changes of the requests.

// commit is one transaction of a window.
type commit struct {
	changes []int     // their indexes
	shape   string    // its kinds of writes, with their forms
	adds    []write   // the kinds that add a row or an amount
	claims  int       // the rows that it marks or removes, so that the next tick leaves them alone
	after   []*commit // those that have first written its rows in the window
}

// isBare reports whether a request could send the same transaction once more, and so double its work.
func (c *commit) isBare() bool { return len(c.adds) > 0 && c.claims == 0 }

// commitsOf lists the transactions of some changes.
func (n *naming) commitsOf(changes []Change, now clock) (list []*commit) {
	byName := map[string]*commit{}
	firstWriter := map[[2]string]*commit{}
	kinds := map[*commit][]string{}
	for i, change := range changes {
		name := transactionOf(changes, i)
		if byName[name] == nil {
			byName[name] = new(commit)
			list = append(list, byName[name])
		}
		c := byName[name]
		c.changes = append(c.changes, i)
		for _, w := range n.writesOf(change, now) {
			kinds[c] = append(kinds[c], fmt.Sprintf("%q %v %q %t", w.Place, w.quantity, w.form, w.amount != ""))
			if w.quantity == added || w.amount != "" {
				c.adds = append(c.adds, w.write)
			}
		}
		if isClaim(change) {
			c.claims++
		}
		row := [2]string{change.Table, change.Row}
		if first := firstWriter[row]; first == nil {
			firstWriter[row] = c
		} else if change.Old != nil {
			c.after = append(c.after, first)
		}
	}
	for _, c := range list {
		slices.Sort(kinds[c])
		c.shape = strings.Join(slices.Compact(kinds[c]), "\n")
	}
	return list
}

// isClaim reports whether a change removes a row, gives it another word, or fills one of its values.
func isClaim(c Change) bool {
	if c.Old == nil || c.New == nil {
		return c.Old != nil
	}
	return slices.ContainsFunc(delta.Of(c.Old, c.New), func(u delta.Delta) bool { return u.Old == null || wordIn(u.New) != "" })
}

// tick is what a timer has committed in one window, by the shapes of its transactions.
type tick struct {
	changes map[string]int
	follows map[string]bool // see followsRequest
	claims  int
}

func tickOf(commits []*commit) tick {
	t := tick{changes: map[string]int{}, follows: map[string]bool{}}
	for _, c := range commits {
		t.changes[c.shape] += len(c.changes)
		t.claims += c.claims
	}
	for _, c := range commits {
		t.follows[c.shape] = t.follows[c.shape] || t.followsRequest(c)
	}
	return t
}

// followsRequest reports whether a transaction changes a row that another than the timer has written in its window.
func (t tick) followsRequest(c *commit) bool {
	return slices.ContainsFunc(c.after, func(first *commit) bool { return t.changes[first.shape] == 0 })
}

// learnTicks leaves out the transactions that requests send too. Nor does one count that adds where requests add: it
// may do their work again, as a timer does that takes up unfinished operations.
func (tm *timers) learnTicks(fresh, repetitions, ticks []*measured) {
	shapes := func(w *measured) map[string]bool {
		found := map[string]bool{}
		for _, c := range tm.names.commitsOf(w.kept, w.now) {
			found[c.shape] = true
		}
		return found
	}
	adds := func(w *measured) map[write]bool {
		found := map[write]bool{}
		for _, c := range tm.names.commitsOf(w.kept, w.now) {
			for _, kind := range c.adds {
				found[kind] = true
			}
		}
		return found
	}
	sent, work := inAll(fresh, shapes), inAll(fresh, adds)
	maps.Copy(sent, inAll(repetitions, shapes))
	mayBeOfRequest := func(c *commit) bool {
		return sent[c.shape] || slices.ContainsFunc(c.adds, func(kind write) bool { return work[kind] })
	}
	for _, w := range ticks {
		commits := tm.names.commitsOf(w.kept, w.now)
		tm.ticks = append(tm.ticks, tickOf(slices.DeleteFunc(commits, mayBeOfRequest)))
	}
}

// ofTicks finds the changes whose transaction is like one of a tick. A bare one also needs as many claims beside it as
// it had there.
func (tm *timers) ofTicks(changes []Change, now clock) (found []int) {
	if len(tm.ticks) == 0 {
		return nil
	}
	commits := tm.names.commitsOf(changes, now)
	for _, known := range tm.ticks {
		alike := slices.DeleteFunc(slices.Clone(commits), func(c *commit) bool {
			return known.changes[c.shape] == 0 || known.followsRequest(c) && !known.follows[c.shape]
		})
		here := tickOf(alike)
		for _, c := range alike {
			isClaimed := known.claims > 0 && here.changes[c.shape]*known.claims == known.changes[c.shape]*here.claims
			if !c.isBare() || isClaimed {
				found = append(found, c.changes...)
			}
		}
	}
	return found
}
