package rediswire

import (
	"bufio"
	"context"
	"io"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many pipelines of a client are read while an earlier one is being decided. It shows that a client has left while its command is held.
const readAhead = 64

// session is a connection whose protocol is followed. Three goroutines share it: one reads the client, one reads the server, and the connection's own
// goroutine takes one command after the other.
type session struct {
	proxy    *Proxy
	conn     *wire.Conn
	commands chan []clientInput
	ctx      context.Context // ends with the client
	gone     context.CancelFunc
	deaf     atomic.Bool // nothing goes to the client any more
	unread   atomic.Bool // the rest of the connection passes as it comes

	mu    sync.Mutex // guards sent
	sent  []*exchange
	idle  chan struct{} // holds one token when sent has become empty
	write sync.Mutex    // held while bytes go to the client

	// What follows belongs to the goroutine that takes the commands.
	unsent []clientInput // the rest of a pipeline
	out    []byte        // to be sent to the server
	multi  bool          // between MULTI and EXEC
	queued [][]string    // since MULTI
}

// clientInput is a command, or the end of the client's stream.
type clientInput struct {
	args []string
	raw  []byte
	err  error
}

// exchange is a command that was sent, and its reply.
type exchange struct {
	command     Command
	controller  Controller // nil if none decided on it
	passive     bool       // the controller only watches
	withhold    bool       // the reply does not go to the client, and the connection ends
	replacement []byte     // goes to the client instead of the reply
	outcome     Outcome
	reported    atomic.Bool
}

// report gives the outcome to the controller, once.
func (e *exchange) report() {
	if e.controller != nil && e.reported.CompareAndSwap(false, true) {
		e.controller.Ended(&e.command, e.outcome)
	}
}

func newSession(p *Proxy, c *wire.Conn) *session {
	s := &session{proxy: p, conn: c, commands: make(chan []clientInput, readAhead), idle: make(chan struct{}, 1)}
	s.ctx, s.gone = context.WithCancel(c.Context())
	return s
}

// run returns when the connection is over and every command was reported.
func (s *session) run(client *bufio.Reader) {
	defer s.gone()
	var readers sync.WaitGroup
	readers.Go(func() { s.readClient(client) })
	readers.Go(s.readServer)
	s.takeCommands(client)
	readers.Wait()
	for _, e := range s.sent {
		e.report()
	}
}

func (s *session) readClient(client *bufio.Reader) {
	var protocol version
	for {
		list := readCommands(client)
		last := list[len(list)-1]
		for _, c := range list {
			protocol.follow(c.args)
		}
		if last.err != nil {
			s.gone()
		}
		select {
		case s.commands <- list:
		case <-s.conn.Context().Done():
			return
		}
		if last.err != nil || protocol.startsStream(last.args) { // the other goroutine reads on
			return
		}
	}
}

// takeCommands passes a client's commands on in their order.
func (s *session) takeCommands(client *bufio.Reader) {
	var protocol version
	for {
		next, ok := s.nextCommand()
		protocol.follow(next.args)
		switch {
		case !ok:
			return
		case next.err != nil:
			s.out = append(s.out, next.raw...) // half a command; without the proxy, the server would have received it too
			s.flush()
			if next.err != errUnknown {
				s.conn.Up.Finish(next.err)
				return
			}
			fallthrough
		case protocol.startsStream(next.args):
			if !s.awaitIdle() {
				return
			}
			s.conn.Proxy.Count.Unparsed.Add(1)
			s.unread.Store(true)
			if next.err == nil {
				s.out = next.raw
				s.flush()
			}
			s.conn.PassUp(client)
			return
		case len(next.args) == 0: // an empty line has no reply
			s.out = append(s.out, next.raw...)
		default:
			if s.conn.Guest != nil {
				next = admit(next)
			}
			if !s.take(next) {
				return
			}
		}
	}
}

// nextCommand returns false when the connection is over. Before it waits, it sends what was taken so far.
func (s *session) nextCommand() (next clientInput, ok bool) {
	if len(s.unsent) == 0 {
		select {
		case s.unsent = <-s.commands:
		default:
			s.flush()
			select {
			case s.unsent = <-s.commands:
			case <-s.conn.Context().Done():
				return next, false
			}
		}
	}
	next, s.unsent = s.unsent[0], s.unsent[1:]
	return next, true
}

// take sends a command when the controller lets it go, and returns false when the connection is over.
func (s *session) take(next clientInput) bool {
	e := &exchange{command: Command{Conn: s.conn.ID, Server: s.conn.Dialled(), Args: next.args, later: s.commands}}
	command := &e.command
	name := command.Name()
	controller := s.proxy.Controller()
	switch {
	case name == "MULTI":
		s.multi, s.queued, controller = true, nil, nil
	case s.multi && name == "EXEC":
		command.Queued, s.multi = s.queued, false
	case s.multi && name == "DISCARD", s.multi && name == "RESET":
		s.multi, controller = false, nil
	case s.multi && name != "WATCH":
		s.queued, controller = append(s.queued, next.args), nil
	}
	if s.unread.Load() || isSubscription(name) { // nobody would see the reply, or it is no step
		controller = nil
	}
	if e.controller = controller; controller == nil {
		s.send(e, next.raw)
		return true
	}
	if _, e.passive = controller.(Passive); e.passive {
		controller.Decide(s.ctx, command)
		s.send(e, next.raw)
		return true
	}
	if !s.awaitIdle() {
		return false
	}
	action := controller.Decide(s.ctx, command)
	if action.Delay > 0 && !s.conn.Sleep(action.Delay) {
		e.report()
		return false
	}
	switch action.Verb {
	case wire.CutBefore:
		e.outcome.End = wire.Unsent
		e.report()
		s.conn.End(wire.ByReset)
		return false
	case wire.CutAfter:
		e.withhold = true
	case wire.CutInFlight:
		s.deaf.Store(true)
		s.out = append(s.out, next.raw...)
		s.flush()
		e.outcome.End = wire.InFlight
		e.report()
		s.conn.End(wire.ByReset)
		return false
	case wire.Fail:
		s.conn.Proxy.Count.Injected.Add(1)
		e.outcome = Outcome{End: wire.Injected, Error: action.Code, Reply: describe(errorReply(action.Code))}
		if name == "EXEC" { // the commands that wait in the server must not run
			e.replacement = append([]byte("-EXECABORT Transaction discarded because of: "), errorReply(action.Code)[1:]...)
			s.send(e, []byte("DISCARD\r\n"))
		} else {
			e.report()
			s.answer(errorReply(action.Code))
		}
		return true
	}
	s.send(e, next.raw)
	return true
}

func (s *session) send(e *exchange, raw []byte) {
	s.conn.Proxy.Count.Statements.Add(1)
	s.mu.Lock()
	if s.unread.Load() {
		e.report()
	} else {
		s.sent = append(s.sent, e)
	}
	s.mu.Unlock()
	s.out = append(s.out, raw...)
	if e.controller != nil && !e.passive || len(s.out) > wire.ChunkSize {
		s.flush()
	}
}

func (s *session) flush() {
	if len(s.out) > 0 {
		_, _ = s.conn.Up.Write(s.out) // if that fails, readServer ends the connection
		s.out = s.out[:0]
	}
}

// awaitIdle waits until every command is answered, and returns false when the connection is over.
func (s *session) awaitIdle() bool {
	s.flush()
	for {
		s.mu.Lock()
		waiting := len(s.sent) > 0
		s.mu.Unlock()
		if !waiting {
			return s.conn.Context().Err() == nil
		}
		select {
		case <-s.idle:
		case <-s.conn.Context().Done():
			return false
		}
	}
}

// answer writes to the client.
func (s *session) answer(p []byte) {
	s.write.Lock()
	defer s.write.Unlock()
	if s.deaf.Load() {
		return
	}
	_, _ = s.conn.Down.Write(p) // if that fails, the writer ends the connection
}

// readServer passes the replies on. Those that have arrived together leave together.
func (s *session) readServer() {
	r := bufio.NewReaderSize(s.conn.Server, wire.ChunkSize)
	var out []byte
	for {
		_, err := r.Peek(1)
		if err == nil && s.unread.Load() {
			_, err = io.Copy(s.conn.Down, r)
			if err == nil {
				err = io.EOF
			}
		}
		from := len(out)
		if err == nil {
			out, err = readReply(r, out, 0)
		}
		if err == nil && (out[from] != '>' || s.isConfirmation(out[from:])) { // any other push belongs to no command
			var over bool
			if out, over = s.onReply(out, from); over {
				return
			}
		}
		if r.Buffered() == 0 || err != nil || len(out) > wire.ChunkSize {
			s.answer(out)
			out = out[:0]
		}
		switch {
		case err == errUnknown: // pass it on as it is
			s.stopReading()
		case err != nil:
			s.write.Lock()
			defer s.write.Unlock()
			s.conn.Down.Finish(err)
			return
		}
	}
}

// stopReading lets the rest of the connection pass as it comes. No reply will be seen any more, so nobody may wait for one.
func (s *session) stopReading() {
	s.conn.Proxy.Count.Unparsed.Add(1)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.unread.Store(true)
	for _, e := range s.sent {
		e.report()
	}
	s.sent = nil
	s.notifyIdle()
}

// notifyIdle wakes awaitIdle.
func (s *session) notifyIdle() {
	select {
	case s.idle <- struct{}{}:
	default:
	}
}

// onReply takes the reply that out holds from a place on, and returns what goes to the client. over says that the connection was cut instead.
func (s *session) onReply(out []byte, from int) (pass []byte, over bool) {
	s.mu.Lock()
	if len(s.sent) == 0 { // such as the error with which a server greets one client too many
		s.mu.Unlock()
		return out, false
	}
	e := s.sent[0]
	s.mu.Unlock()
	if e.controller != nil {
		if e.outcome.End == wire.Lost {
			e.outcome = Outcome{End: wire.Answered, Reply: describe(out[from:])}
			if out[from] == '-' {
				e.outcome.Error, _, _ = strings.Cut(strings.TrimPrefix(e.outcome.Reply, "(error) "), " ")
			}
		}
		if e.withhold {
			e.outcome.End = wire.Withheld
			s.conn.Proxy.Count.DroppedReply.Add(1)
		}
		e.report() // before the client can see the reply
		if e.withhold {
			s.conn.End(wire.ByReset)
			return nil, true
		}
		if e.replacement != nil {
			out = append(out[:from], e.replacement...)
		}
		if !e.passive {
			s.answer(out) // before the next command is decided
			out = out[:0]
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.sent = s.sent[1:]
	if len(s.sent) == 0 {
		s.sent = nil
		s.notifyIdle()
	}
	return out, false
}
