package explore

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step/durable"
)

func commits(s schedule.Step) bool {
	return s.Kind == schedule.Commit || durable.CommitForm.MatchString(textOf(s))
}

// namedStep is a step with a name that it also has in other schedules, whatever else comes before it.
type namedStep struct {
	schedule.Step
	name       string
	durable    bool // it may leave something that outlives the process: a commit, a write to another store, a call
	laterWrite bool // it writes in a transaction that has written before
}

// namer names the steps of one schedule: by actor, form and occurrence, and a commit also by the last write before it.
type namer struct {
	seen   map[string]int
	conns  map[[2]int]transaction // by actor and connection
	writes durable.Writes[[2]int]
	spell  func(text string) string // makes equal the texts that have one name
}

type transaction struct {
	open        bool
	wrote       string // form of the last write
	uncommitted bool   // it has such a write
}

func newNamer() *namer {
	return &namer{seen: map[string]int{}, conns: map[[2]int]transaction{}, spell: func(text string) string { return text }}
}

func (n *namer) id(s schedule.Step) string {
	if wrote := n.conns[[2]int{s.Actor, s.Conn}].wrote; wrote != "" && !s.Writes && s.Kind == schedule.Statement && commits(s) {
		return redact.Digest(n.spell(stepID(s) + " of " + wrote))
	}
	return redact.Digest(n.spell(stepID(s)))
}

// name is the name of a held step, if it is released next. It holds no text, since saved texts are redacted.
func (n *namer) name(s schedule.Step) string {
	id := n.id(s)
	return fmt.Sprintf("%s #%d", id, n.seen[id]+1)
}

// take names a step that is released.
func (n *namer) take(s schedule.Step) namedStep {
	out, conn, form := namedStep{Step: s, name: n.name(s)}, [2]int{s.Actor, s.Conn}, textOf(s)
	n.seen[n.id(s)]++
	tx := n.conns[conn]
	if durable.BeginForm.MatchString(form) {
		tx = transaction{open: true}
	}
	if s.Writes {
		tx.wrote = form
	}
	after, write := durable.Committed, ""
	switch {
	case commits(s):
		tx = transaction{}
	case durable.AbortForm.MatchString(form):
		after, tx = durable.Undone, transaction{}
	case tx.open || s.InTransaction || s.Kind == schedule.Execute:
		after = durable.Open
	}
	// The step has not run yet, so what it may write counts.
	if s.Writes || s.Store.Traits().Parsed && (statement.Catalog{}).WritesInside(s.SQL) {
		write = out.name
	}
	out.durable = len(n.writes.Step(conn, write, after)) > 0
	out.laterWrite = write != "" && tx.uncommitted
	tx.uncommitted = after == durable.Open && (tx.uncommitted || write != "")
	n.conns[conn] = tx
	return out
}

// CountDurable counts the steps of a request that may leave something in a store which outlives its process.
func CountDurable(steps []schedule.Step) (n int) {
	names := newNamer()
	for _, s := range steps {
		if names.take(s).durable && s.Store != schedule.HTTP && s.Role == "" {
			n++
		}
	}
	return n
}

// heldBy lists the held steps of a thread in an order that does not depend on their arrival. Those that nobody can
// notice come first, because more steps may follow them.
func heldBy(m Moment, of int) []schedule.Step {
	own := slices.DeleteFunc(slices.Clone(m.Held), func(s schedule.Step) bool { return thread(s) != of })
	slices.SortStableFunc(own, func(a, b schedule.Step) int {
		switch first, second := a.Footprint.Local(), b.Footprint.Local(); {
		case first && second:
			return 0
		case first:
			return -1
		case second:
			return 1
		}
		return cmp.Or(cmp.Compare(stepID(a), stepID(b)), cmp.Compare(a.Footprint.String(), b.Footprint.String()))
	})
	return own
}
