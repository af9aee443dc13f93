package explore

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// StoreGate makes a controller for one proxy to a store whose protocol is followed by its turns only. owner is the actor whose connections it sees, from 0, or
// Shared. store is its name, and addr is where it listens.
func (s *Stage) StoreGate(owner int, store, addr string) turnwire.Controller {
	return s.Process("", "", owner).StoreGate(store, addr)
}

// StoreGate makes a controller for one of the process's proxies to such a store.
func (p *Process) StoreGate(store, addr string) turnwire.Controller {
	return &storeGate{p.gate(), store, addr}
}

type storeGate struct {
	gate
	store, addr string
}

// describe returns a request as schedules show it. Two requests to one store do not commute, unless both only read. counts is false for one that no other client
// can observe.
func (g *storeGate) describe(meaning turnwire.Meaning) (step schedule.Step, counts bool) {
	if meaning.Setup {
		return schedule.Step{Form: meaning.Form}, false
	}
	as := schedule.Sees
	if !meaning.Reads {
		as |= schedule.Locks | schedule.Deletes
	}
	f := schedule.Footprint{Uses: []schedule.Use{{Of: "store " + g.store, As: as}}}
	f = f.Union(f.End())
	text := meaning.Form
	if g.stage.opts.Params {
		text = meaning.Text
	}
	g.stage.learn(f, "")
	if meaning.Upsert != "" {
		g.stage.mu.Lock()
		g.stage.upserts = schedule.AddNew(g.stage.upserts, meaning.Upsert)
		g.stage.mu.Unlock()
	}
	return schedule.Step{
		Kind: schedule.Statement, Store: schedule.Other, SQL: cmp.Or(text, "a request") + " in " + g.store, Form: meaning.Form, Footprint: g.stage.sharedPart(f), Writes: !meaning.Reads,
	}, true
}

// keptKeys is how many keys of memcached are remembered, to let them expire after a fault.
const keptKeys = 100

// Decide holds a request until the schedule releases it.
func (g *storeGate) Decide(ctx context.Context, request *turnwire.Request) wire.Action {
	if g.ignores() {
		return wire.Action{}
	}
	step, counts := g.describe(request.Meaning)
	if !counts {
		return wire.Action{}
	}
	h := &heldStep{step: step, raw: request, conn: connection{g.number, request.Conn}, asks: g.store + request.Text}
	if lives := request.Lives; lives > brief && lives <= g.stage.opts.Expires {
		h.writes = expiryKey{
			key: request.Key, store: schedule.Other, lives: lives, touches: step.Footprint,
			drop: func(ctx context.Context) string { return turnwire.Expire(ctx, g.addr, request.Key, lives) },
		}
		g.stage.mu.Lock()
		g.stage.written = append(g.stage.written[max(0, len(g.stage.written)-keptKeys):], h.writes)
		g.stage.mu.Unlock()
	}
	return g.decideOther(ctx, h)
}

// Ended tells the schedule how a request ended.
func (g *storeGate) Ended(request *turnwire.Request, end wire.End, reply []byte) {
	ofJob := g.stage.jobs.left(request, func() ending { return ending{failed: !reached(end)} })
	r := g.stage.current.Load()
	if r == nil {
		if !request.Setup {
			g.noteEnd(ofJob)
		}
		return
	}
	ended := schedule.Ended{End: end.String()}
	if answer := turnwire.Read(reply); answer.Text != "" {
		ended.Tags = []string{answer.Text}
	}
	if resume := r.otherEnded(request, ended); resume != nil {
		<-resume
	}
}

// Upserts are the collections of MongoDB in which requests create documents that they do not find, with the fields by which they look, as in shop.payments(key).
func (s *Stage) Upserts() []string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.Clone(s.upserts)
}

// otherEnded records how a step ended that went neither to a SQL database nor to Redis.
func (r *scheduleRun) otherEnded(raw any, ended schedule.Ended) (resume <-chan struct{}) {
	r.mu.Lock()
	defer r.mu.Unlock()
	h := r.steps[raw]
	if h == nil {
		return nil
	}
	if h.step.Store == schedule.Other {
		r.blocked = nil // another request may go on
	}
	if h.writes.lives > 0 && !r.open && slices.Contains(ended.Tags, "STORED") {
		r.mayExpire(h.writes)
	}
	r.noteReply(h, strings.Join(ended.Tags, " "))
	return r.end(h, ended)
}
