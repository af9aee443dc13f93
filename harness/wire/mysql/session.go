package mysqlwire

import (
	"bufio"
	"context"
	"encoding/binary"
	"io"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many messages of a client are read while an earlier one is being decided. It shows that a client has left while its step is held.
const readAhead = 16

// session is a connection whose protocol is followed. Three goroutines share it: one reads the client, one reads the server, and the connection's own
// goroutine takes one command after the other. The server works on one command at a time.
type session struct {
	proxy    *Proxy
	conn     *wire.Conn
	messages chan message
	ctx      context.Context // ends with the client
	gone     context.CancelFunc
	current  atomic.Pointer[exchange] // the command that the server works on; nil between two
	loggedIn atomic.Bool              // what the client sends are commands
	deaf     atomic.Bool              // nothing goes to the client any more
	unread   atomic.Bool              // the rest of the connection passes as it comes
	thread   uint32                   // set before the client can send anything
	asked    wire.Login               // by a guest

	// What follows belongs to the goroutine that takes the commands.
	shorter    bool // see answer
	inTx       bool
	manual     bool                 // see Step.Manual
	statements map[uint32]*prepared // by id
	last       uint32               // id of the one that was prepared last
}

// message is what the client has sent in one piece, or the end of its stream.
type message struct {
	payload, raw []byte
	err          error
}

// exchange is a command that was sent, and its answer so far.
type exchange struct {
	answer      answer
	step        *Step // nil if no controller decided on it
	controller  Controller
	withhold    bool          // the answer does not go to the client, and the connection ends
	replacement []byte        // goes to the client instead of the answer
	done        chan struct{} // closed when the client has been sent the answer
	file        chan struct{} // closed when the server asks for a file of the client
	reported    atomic.Bool
}

// report gives the outcome to the controller, once.
func (e *exchange) report() {
	if e.controller != nil && e.reported.CompareAndSwap(false, true) {
		e.controller.Ended(e.step, e.answer.outcome)
	}
}

func newSession(p *Proxy, c *wire.Conn) *session {
	s := &session{proxy: p, conn: c, messages: make(chan message, readAhead), statements: map[uint32]*prepared{}}
	s.ctx, s.gone = context.WithCancel(c.Context())
	return s
}

// run returns when the connection is over and every step was reported.
func (s *session) run(client *bufio.Reader) {
	defer s.gone()
	client, server, ok := s.greet(client)
	if !ok {
		return
	}
	var readers sync.WaitGroup
	readers.Go(func() { s.readClient(client) })
	readers.Go(func() { s.readServer(server) })
	s.forwardRequests(client)
	readers.Wait()
	if e := s.current.Load(); e != nil {
		e.report()
	}
}

func (s *session) readClient(client *bufio.Reader) {
	for {
		payload, raw, err := readMessage(client, nil, s.limit(client))
		if err != nil {
			s.gone()
		}
		select {
		case s.messages <- message{payload, raw, err}:
		case <-s.conn.Context().Done():
			return
		}
		if err != nil { // after errUnknown, the other goroutine reads on
			return
		}
	}
}

// startsStream tells the commands after which packets do not answer commands one by one: those of replicas.
func startsStream(payload []byte) bool {
	return len(payload) > 0 && (payload[0] == comBinlogDump || payload[0] == comBinlogGTID || payload[0] == comTableDump || payload[0] == comRegister)
}

// forwardRequests passes a client's messages on in their order.
func (s *session) forwardRequests(client *bufio.Reader) {
	for {
		var next message
		select {
		case next = <-s.messages:
		case <-s.conn.Context().Done():
			return
		}
		switch {
		case next.err != nil && next.err != errUnknown:
			_, _ = s.conn.Up.Write(next.raw) // half a message; without the proxy, the server would have received it too
			s.conn.Up.Finish(next.err)
			return
		case next.err != nil:
			s.conn.Proxy.Count.Unparsed.Add(1)
			s.unread.Store(true)
			_, _ = s.conn.Up.Write(next.raw)
			s.conn.PassUp(client)
			return
		case !s.loggedIn.Load(), s.unread.Load(): // no command: the proof of a password may begin with any byte
			_, _ = s.conn.Up.Write(next.raw)
		case startsStream(next.payload):
			s.conn.Proxy.Count.Unparsed.Add(1)
			s.unread.Store(true)
			_, _ = s.conn.Up.Write(next.raw)
		default:
			if !s.take(s.adapt(next)) {
				return
			}
		}
	}
}

// take sends a command when the controller lets it go, waits for its answer, and returns false when the connection is over.
func (s *session) take(next message) bool {
	if len(next.payload) == 0 { // the server answers it with an error
		next.payload = []byte{0}
	}
	e := &exchange{answer: answer{command: next.payload[0], shorter: s.shorter}, done: make(chan struct{}), file: make(chan struct{})}
	e.answer.outcome.InTx, e.answer.outcome.manual = s.inTx, s.manual
	sql := string(next.payload[1:])
	var params func() []*string
	switch e.answer.command {
	case comQuit, comClose, comLongData: // they have no answer
		_, _ = s.conn.Up.Write(next.raw)
		return true
	case comChangeUser:
		s.loggedIn.Store(false)
		s.inTx = false
		_, _ = s.conn.Up.Write(next.raw)
		return true
	case comQuery:
		e.step = &Step{SQL: sql}
	case comExecute, comBulkExecute:
		e.step = &Step{Prepared: true}
		if len(next.payload) >= 5 {
			id := binary.LittleEndian.Uint32(next.payload[1:])
			if id == lastPrepared {
				id = s.last
			}
			if statement := s.statements[id]; statement != nil {
				if e.step.SQL = statement.sql; e.answer.command == comExecute {
					params = statement.execute(next.payload)
				}
			}
		}
	}
	if e.step != nil {
		e.step.Conn, e.step.Thread, e.step.InTx = s.conn.ID, s.thread, s.inTx
		e.step.Manual, e.step.Server = s.manual, s.conn.Dialled()
		s.conn.Proxy.Count.Statements.Add(1)
		if e.controller = s.proxy.Controller(); e.controller != nil {
			e.answer.keepsRow = true
			if b, binds := e.controller.(binder); binds && params != nil {
				b.Bind(e.step, params)
			}
			if sent, over := s.decide(e, next.raw); sent || over {
				return !over
			}
		}
	}
	s.current.Store(e)
	_, _ = s.conn.Up.Write(next.raw) // if that fails, readServer ends the connection
	return s.await(e, sql)
}

// await waits until a command is answered, and returns false when the connection is over.
func (s *session) await(e *exchange, sql string) bool {
	select {
	case <-e.done:
	case <-e.file:
		if !s.passFile() {
			return false
		}
		select {
		case <-e.done:
		case <-s.conn.Context().Done():
			return false
		}
	case <-s.conn.Context().Done():
		return false
	}
	s.inTx, s.manual = e.answer.outcome.InTx, e.answer.outcome.manual // a reset of the connection changes them too
	if e.answer.command == comPrepare && e.answer.stmt != 0 {
		s.statements[e.answer.stmt], s.last = &prepared{sql: sql, params: e.answer.params}, e.answer.stmt
	}
	return true
}

// passFile passes a file of the client on, which ends with an empty packet. It returns false when the connection is over.
func (s *session) passFile() bool {
	for {
		select {
		case next := <-s.messages:
			if _, err := s.conn.Up.Write(next.raw); err != nil || next.err != nil {
				return false
			}
			if len(next.payload) == 0 {
				return true
			}
		case <-s.conn.Context().Done():
			return false
		}
	}
}

// decide asks the controller, and carries out its action unless it is to forward the step. sent says that the client has its answer, and over that the
// connection has ended.
func (s *session) decide(e *exchange, raw []byte) (sent, over bool) {
	action := e.controller.Decide(s.ctx, e.step)
	if action.Delay > 0 && !s.conn.Sleep(action.Delay) {
		e.report()
		return false, true
	}
	outcome := &e.answer.outcome
	switch action.Verb {
	case wire.CutBefore:
		outcome.End = wire.Unsent
		e.report()
		s.conn.End(wire.ByReset)
		return false, true
	case wire.CutInFlight:
		s.deaf.Store(true)
		_, _ = s.conn.Up.Write(raw)
		outcome.End = wire.InFlight
		e.report()
		s.conn.End(wire.ByReset)
		return false, true
	case wire.CutAfter:
		e.withhold = true
	case wire.Fail:
		s.conn.Proxy.Count.Injected.Add(1)
		packet := errorPacket(action.Code)
		outcome.End = wire.Injected
		outcome.Code, outcome.SQLState = readError(packet[headerLen:])
		if s.inTx && endsTransaction(action.Code, e.step.SQL) {
			e.replacement = packet
			s.current.Store(e)
			_, _ = s.conn.Up.Write(append([]byte{9, 0, 0, 0, comQuery}, "ROLLBACK"...))
			return true, !s.await(e, "")
		}
		e.report()
		_, _ = s.conn.Down.Write(packet)
		return true, false
	}
	return false, false
}

// readServer passes the answers on.
func (s *session) readServer(r *bufio.Reader) {
	var out []byte
	for {
		_, err := r.Peek(1)
		if err == nil && s.unread.Load() {
			if _, err = io.Copy(s.conn.Down, r); err == nil {
				err = io.EOF
			}
		}
		var payload []byte
		from := len(out)
		if err == nil {
			payload, out, err = readMessage(r, out, s.limit(r))
		}
		if err != nil {
			_, _ = s.conn.Down.Write(out)
			s.conn.Down.Finish(err)
			return
		}
		e := s.current.Load()
		switch {
		case e == nil:
			if isOK(payload) || isError(payload) {
				s.loggedIn.Store(true) // before the client can know
			}
		case e.answer.read(payload):
			if over := s.answered(e, &out, from); over {
				return
			}
		case e.answer.file:
			e.answer.file = false
			_, _ = s.conn.Down.Write(out)
			out = out[:0]
			close(e.file)
		case e.withhold || e.replacement != nil:
			out = out[:from]
		}
		if s.deaf.Load() {
			out = out[:0]
		}
		if len(out) > 0 && (r.Buffered() == 0 || len(out) > wire.ChunkSize) {
			if e != nil && e.controller != nil && s.current.Load() == e {
				continue // the controller learns the end of an answer first; until then a part of it waits
			}
			_, _ = s.conn.Down.Write(out)
			out = out[:0]
		}
	}
}

// answered ends an exchange. out holds its last packets, and from is where the last one begins. over says that the connection was cut.
func (s *session) answered(e *exchange, out *[]byte, from int) (over bool) {
	outcome := &e.answer.outcome
	if outcome.End == wire.Lost {
		outcome.End = wire.Answered
	}
	if e.withhold {
		outcome.End = wire.Withheld
		s.conn.Proxy.Count.DroppedReply.Add(1)
	}
	e.report() // before the client can see the end of the answer
	if e.withhold {
		s.conn.End(wire.ByReset)
		return true
	}
	if e.replacement != nil {
		*out = append((*out)[:from], e.replacement...)
	}
	s.current.Store(nil)
	if s.deaf.Load() {
		return false
	}
	_, _ = s.conn.Down.Write(*out)
	*out = (*out)[:0]
	close(e.done)
	return false
}
