package pgwire

import (
	"bufio"
	"context"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgproto3"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// pipelineDepth is how many items of a client are read while an earlier one is being
// decided. Reading ahead shows that a client has left while its step is held.
const pipelineDepth = 16

// session is a connection whose protocol is followed. Three goroutines share it: one
// reads the client, one reads the database, and the connection's own goroutine takes
// one step after another. The database works on one step at a time.
type session struct {
	proxy   *Proxy
	conn    *wire.Conn
	answers *answerReader
	decoder *decoder
	items   chan item
	client  atomic.Pointer[Conn]
	ctx     context.Context // ends with the client
	gone    context.CancelFunc
	// cancelHeld ends the context of the step that is being decided, if any.
	cancelHeld atomic.Pointer[context.CancelCauseFunc]

	// What follows belongs to the goroutine that takes the steps.
	current  *exchange // the step that the database works on
	splitOf  *Step     // its Sync is to be decided next
	waiting  *item     // the item after that
	over     bool
	seq      int
	tx       byte
	dirty    bool // messages were forwarded that no Sync has ended yet
	skipping bool // the database ignores everything up to a Sync
	ignoring bool // the proxy ignores it, because it injected an error before the Sync
}

func newSession(p *Proxy, c *wire.Conn, first startup) *session {
	s := &session{
		proxy: p, conn: c, decoder: newDecoder(p.opts.Params),
		items: make(chan item, pipelineDepth), tx: 'I',
	}
	s.ctx, s.gone = context.WithCancel(c.Context())
	s.client.Store(&Conn{
		ID: c.ID, User: first.params["user"], Application: first.params["application_name"],
		Database: first.database(), Server: c.Dialled(),
		Snapshot: first.snapshot(),
	})
	s.answers = &answerReader{identify: s.identify, cut: s.cutHeld, write: func(p []byte) error {
		_, err := c.Down.Write(p)
		return err
	}}
	if p.opts.Params {
		s.answers.values = newValueReader()
	}
	startup := newExchange(nil, nil)
	startup.ready.Store(true)
	s.expect(startup)
	return s
}

// run returns when the connection is over and every step was reported.
func (s *session) run(client *bufio.Reader) {
	defer s.gone()
	var readers sync.WaitGroup
	readers.Go(func() { s.read(client) })
	readers.Go(func() {
		err := s.answers.run(s.conn.Server)
		s.answers.writing.Lock()
		defer s.answers.writing.Unlock()
		s.conn.Down.Finish(err)
	})
	s.takeSteps()
	readers.Wait()
	if e := s.answers.current.Load(); e != nil {
		e.report()
	}
}

func (s *session) read(client *bufio.Reader) {
	a := itemReader{r: client}
	for {
		it := a.next()
		if it.end != nil {
			s.gone()
		}
		select {
		case s.items <- it:
		case <-s.conn.Context().Done():
			return
		}
		if it.end != nil {
			return
		}
	}
}

// identify reads the messages that describe the session.
func (s *session) identify(kind byte, body []byte) {
	client := *s.client.Load()
	switch kind {
	case 'K':
		var m pgproto3.BackendKeyData
		if m.Decode(body) != nil {
			return
		}
		client.PID = m.ProcessID
	case 'S':
		var m pgproto3.ParameterStatus
		if m.Decode(body) != nil || m.Name != "application_name" {
			return
		}
		client.Application = m.Value
	}
	s.client.Store(&client)
}

func (s *session) cutHeld(e *exchange) {
	e.outcome.End = wire.Withheld
	if e.copyIn.Load() {
		e.outcome.End = wire.InFlight
	}
	s.conn.Proxy.Count.DroppedReply.Add(1)
	e.report()
	s.conn.End(wire.ByReset)
}

// takeSteps passes a client's items on in their order. A step waits until the one
// before it is answered.
func (s *session) takeSteps() {
	for !s.over {
		if s.current == nil && s.splitOf != nil {
			of := s.splitOf
			s.splitOf = nil
			s.decide(&Step{Kind: Sync, Of: of, Failed: s.skipping}, &stepData{kind: Sync}, syncBytes)
			continue
		}
		if s.current == nil && s.waiting != nil {
			it := *s.waiting
			s.waiting = nil
			if it.step {
				s.step(it.bytes)
			} else {
				s.pass(it)
			}
			continue
		}

		var items <-chan item
		if s.waiting == nil {
			items = s.items
		}
		var done <-chan struct{}
		if s.current != nil {
			done = s.current.done
		}
		select {
		case it := <-items:
			s.take(it)
		case <-done:
			s.finishStep()
		case <-s.conn.Context().Done():
			return
		}
	}
}

func (s *session) take(it item) {
	onlySync := it.step && len(it.bytes) == headerLen && it.bytes[0] == 'S'
	switch {
	case onlySync && s.current != nil && s.current.owesSync.Load():
		// This Sync follows COPY data. The database has ignored the one before the data,
		// as the protocol demands, and so a Sync that was split off has no meaning any more.
		s.splitOf = nil
		s.current.ready.Store(true)
		s.current.owesSync.Store(false)
		s.send(it.bytes)
	case it.step, it.end != nil && s.splitOf != nil:
		s.waiting = &it
	default:
		s.pass(it)
	}
}

// pass forwards bytes that belong to no step.
func (s *session) pass(it item) {
	if it.strayed {
		s.conn.Proxy.Count.Unparsed.Add(1)
	}
	if len(it.bytes) > 0 {
		s.send(it.bytes)
	}
	if it.end != nil {
		s.over = true
		s.conn.Up.Finish(it.end)
	}
}

// send writes to the database. If that fails, the lane ends the connection.
func (s *session) send(p []byte) { _, _ = s.conn.Up.Write(p) }

func (s *session) expect(e *exchange) {
	s.current = e
	s.answers.current.Store(e)
}

// finishStep takes over the state that the answered step has left.
func (s *session) finishStep() {
	e := s.current
	s.current = nil
	e.rollback()
	s.conn.Busy.Store(true)
	if !e.ready.Load() {
		s.skipping = s.skipping || e.outcome.Code != ""
		return
	}
	s.tx, s.dirty, s.skipping = e.outcome.TxStatus, false, false
	if s.tx == 'I' {
		clear(s.decoder.portals)
		clear(s.decoder.formats)
	}
}
