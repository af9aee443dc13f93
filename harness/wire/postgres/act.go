package pgwire

import (
	"context"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// step decodes a step and lets the controller decide on it.
func (s *session) step(bytes []byte) {
	d := s.decoder.decode(bytes)
	if !s.ignoring {
		s.decide(&Step{Kind: d.kind, Prepares: d.prepares, Executes: d.executes}, d, bytes)
		return
	}
	// After an error that was injected at a Flush, the proxy drops everything up to
	// the next Sync, as a database does.
	dropped := &exchange{ops: d.ops}
	dropped.rollback()
	if d.kind == Extended || d.kind == Sync {
		s.ignoring = false
		e := newExchange(nil, nil)
		e.ready.Store(true)
		s.expect(e)
		s.send(syncBytes)
	}
}

// decide asks the controller, which may hold the step, and carries out its action.
func (s *session) decide(step *Step, d *stepData, bytes []byte) {
	s.seq++
	step.Seq, step.TxStatus, step.Conn = s.seq, s.tx, *s.client.Load()
	e := newExchange(step, *s.proxy.control.Load())
	e.ops, e.extended = d.ops, d.kind != Query && d.kind != Call
	e.ready.Store(d.kind != Flushed)
	var action wire.Action
	if e.controller != nil {
		ctx, cancel := context.WithCancelCause(s.ctx)
		s.cancelHeld.Store(&cancel)
		action = e.controller.Decide(ctx, step)
		s.cancelHeld.Store(nil)
		cancel(nil)
	}
	if action.Delay > 0 && !s.conn.Sleep(action.Delay) {
		e.report()
		return
	}
	if action.SplitSync && d.kind == Extended && len(d.executes) > 0 {
		bytes = append(bytes[:len(bytes)-headerLen:len(bytes)-headerLen], flushBytes...)
		e.ready.Store(false)
		if action.Verb == wire.Forward {
			s.splitOf = step
		}
	}

	switch action.Verb {
	case wire.CutBefore:
		e.outcome.End = wire.Unsent
		e.report()
		s.conn.End(wire.ByReset)
	case wire.CutAfter:
		e.withhold = true
		s.forward(e, bytes)
	case wire.CutInFlight:
		e.withhold, e.unread = true, true
		s.forward(e, bytes)
		e.outcome.End = wire.InFlight
		e.report()
		s.conn.End(wire.ByReset)
	case wire.Fail:
		s.fail(e, action.Code)
	default:
		s.lag(step)
		s.forward(e, bytes)
	}
}

// lag lets the transaction that a step begins see earlier data, as a read replica may. No Sync follows these two
// statements, so the step joins their transaction. The client gets none of their answers.
func (s *session) lag(step *Step) {
	if s.proxy.opts.Earlier == nil || s.tx != 'I' || s.dirty || s.skipping || len(step.Executes) == 0 {
		return
	}
	snapshot := s.proxy.opts.Earlier(step.Conn)
	if snapshot == "" {
		return
	}
	e := newExchange(nil, nil)
	e.withhold, e.replacement, e.dropReady = true, []byte{}, true
	e.ops = slices.Repeat([]op{{kind: 'P'}, {kind: 'B'}, {kind: 'E'}, {kind: 'C'}, {kind: 'C'}}, 2)
	s.expect(e)
	s.send(slices.Concat(set("TRANSACTION ISOLATION LEVEL REPEATABLE READ"), set("TRANSACTION SNAPSHOT '"+snapshot+"'"), flushBytes))
	select {
	case <-e.done:
	case <-s.conn.Context().Done():
	}
}

func (s *session) forward(e *exchange, bytes []byte) {
	s.conn.Proxy.Count.Statements.Add(int64(len(e.step.Executes)))
	if e.ready.Load() || len(e.ops) > 0 && !s.skipping {
		s.dirty = !e.ready.Load()
		s.expect(e)
		s.send(bytes)
		return
	}
	// No answer will come: this is a Flush alone, or messages that the database ignores.
	s.send(bytes)
	e.rollback()
	if e.withhold && !e.unread {
		s.cutHeld(e)
	} else if !e.unread {
		e.outcome.End = wire.Answered
		e.report()
	}
}

// fail answers a step with an error instead of forwarding it. If a transaction is
// open, or statements wait for their Sync, the database is made to fail first, and
// the client gets the transaction status that the database reports.
func (s *session) fail(e *exchange, code string) {
	e.rollback()
	e.ops = nil
	response := errorResponse(code)
	message := encode(response)
	e.outcome = Outcome{End: wire.Injected, Code: response.Code, Message: response.Message}
	s.conn.Proxy.Count.Injected.Add(1)
	flushed := e.step.Kind == Flushed
	instead := failing(e.step, s.tx != 'I' || s.dirty)
	switch {
	case response.Severity == fatal: // the session ends, as it does when a backend is terminated
		e.report()
		s.over = true
		_ = s.answers.inject(message)
		s.answers.writing.Lock()
		s.conn.Down.Finish(io.EOF)
		s.answers.writing.Unlock()
	case instead != nil:
		e.withhold, e.replacement, e.dropReady = true, message, flushed
		e.ready.Store(true)
		s.ignoring = flushed
		s.expect(e)
		s.send(instead)
	default:
		s.ignoring = flushed
		if !flushed {
			e.outcome.TxStatus = 'I'
			message = append(message, readyBytes...)
		}
		e.report()
		_ = s.answers.inject(message) // if the client is gone, the connection ends by itself
	}
}
