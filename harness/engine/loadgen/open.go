package loadgen

import (
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// openLoop sends every operation when it is due, even if earlier ones have no answer yet, and returns how many were started. If all clients are
// busy, the next operation waits for one, and its response time still counts from when it was due.
func (d *driver) openLoop(ctx, more context.Context, phase int) int64 {
	ph := d.Plan.Phases[phase]
	p := &pool{
		d: d, ctx: ctx, more: more, slots: make(chan struct{}, ph.Clients),
		late: []stats.Series{lateness(ph.Name), {Group: stats.All, Kind: stats.Lateness}},
	}
	start := d.now()
	pace := newPacer(d, start)
	var started int64
	for j := range groupOperations(d.Plan.Operations(phase)) {
		due := start + j.op.DueNS
		if !pace.until(more, due) || !p.start(work{job: j, intended: due}) {
			break
		}
		started += j.count()
	}
	pace.close()
	p.close()

	// Doubt the phase's latencies if the generator could not keep up. The invariants use the times at which
	// requests were really sent, so they stay valid.
	s := d.latency.Summary(lateness(ph.Name))
	late := s.Max
	if p99 := d.latency.Quantile(s.Series, 0.99); p99.Known {
		late = p99.Value
	}
	if late > d.MaxLate {
		why := "the generator was too late to trust its latencies"
		if p.full > 0 {
			why = "all clients were busy when operations were due"
		}
		text := fmt.Sprintf("phase %s: %s: p99 of the lateness is %v, the limit %v; %d of %d operations waited for a client",
			ph.Name, why, late.Round(time.Microsecond), d.MaxLate, p.full, s.Count)
		d.result.Late = append(d.result.Late, text)
		d.Writer.Note(history.Note{AtNS: d.now(), Kind: history.NoteSentLate, Text: text})
	}
	return started
}

// lateness is the series of one phase's lateness. That of all phases together is in the group stats.All.
func lateness(phase string) stats.Series {
	return stats.Series{Group: "phase " + phase, Kind: stats.Lateness}
}

// work is a job and when it is due.
type work struct {
	job
	intended int64
}

// pool runs the clients of an open loop. It uses first those that were busy last: their connections are most likely still open.
type pool struct {
	d         *driver
	ctx, more context.Context
	slots     chan struct{} // one token for each busy client
	wg        sync.WaitGroup
	full      int64 // how often all clients were busy
	late      []stats.Series

	mu   sync.Mutex
	idle []chan work
	all  []chan work
}

// start gives w to a free client, and waits for one if necessary. It returns false if the phase is over.
func (p *pool) start(w work) bool {
	select {
	case p.slots <- struct{}{}:
	default:
		p.full++
		select {
		case p.slots <- struct{}{}:
		case <-p.more.Done():
			return false
		}
	}
	p.client() <- w
	return true
}

// client returns the queue of an idle client, or of a new one. The caller holds a slot, so there are never too many.
func (p *pool) client() chan<- work {
	p.mu.Lock()
	defer p.mu.Unlock()
	if n := len(p.idle); n > 0 {
		queue := p.idle[n-1]
		p.idle = p.idle[:n-1]
		return queue
	}
	queue := make(chan work, 1)
	p.all = append(p.all, queue)
	p.wg.Go(func() {
		c := &client{d: p.d}
		defer c.close()
		for w := range queue {
			p.run(c, w)
			p.mu.Lock()
			p.idle = append(p.idle, queue)
			p.mu.Unlock()
			<-p.slots
		}
	})
	return queue
}

func (p *pool) run(c *client, w work) {
	if p.d.finished.await(p.more, w.op.After) != nil || over(p.ctx, p.more) {
		return
	}
	t := attemptPlan{op: &w.op, n: 1, intended: w.intended, late: p.late, taken: p.d.now()}
	if len(w.rest) > 0 || w.op.Twin { // several senders, which begin together
		c.sender(0).waitUntilDue(&t)
		c.run(p.ctx, p.more, &w.job, w.intended)
		return
	}
	c.sender(0).run(p.ctx, p.more, t)
}

// waitUntilDue waits until t is due, and records the generator's lateness: how late it wakes up or, if connecting took until after t was due, how late
// the client received t.
func (s *sender) waitUntilDue(t *attemptPlan) {
	late := max(0, t.taken-t.intended)
	if now := s.d.now(); now < t.intended {
		for now < t.intended { // no sleep: it would end too late
			now = s.d.now()
		}
		late = now - t.intended
	}
	for _, series := range t.late {
		s.latency.Record(series, time.Duration(late))
	}
}

// close waits for the work in progress and ends the clients.
func (p *pool) close() {
	p.mu.Lock()
	for _, queue := range p.all {
		close(queue)
	}
	p.mu.Unlock()
	p.wg.Wait()
}
