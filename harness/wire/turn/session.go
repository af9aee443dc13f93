package turnwire

import (
	"bufio"
	"context"
	"io"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many pieces of a client are read while an earlier one is being decided. It shows that a client has left while its request is held.
const readAhead = 16

// TurnLasts bounds a turn in an unknown protocol. An answer begins within this time, and has no longer pause.
const TurnLasts = 500 * time.Millisecond

// session is a connection whose turns are followed. Three goroutines share it: one reads the client, one reads the server, and the connection's own goroutine
// takes one piece after the other.
type session struct {
	proxy   *Proxy
	conn    *wire.Conn
	pieces  chan chunk
	ctx     context.Context // ends with the client
	gone    context.CancelFunc
	current atomic.Pointer[exchange] // the request that has no answer yet; nil while it is the client's turn
	deaf    atomic.Bool              // nothing goes to the client any more
	unknown atomic.Bool              // the last request was in no protocol that Read knows
	refused int                      // how many more bytes belong to a request that the proxy has answered
}

// chunk is what the client has sent, as one read returned it, or the end of its stream.
type chunk struct {
	data []byte
	err  error
}

// exchange is a request that was sent.
type exchange struct {
	request    *Request
	controller Controller    // nil if none decided on it
	withhold   bool          // the answer does not go to the client, and the connection ends
	answered   chan struct{} // closed when the answer has begun
}

func (e *exchange) ended(end wire.End, reply []byte) {
	if e.controller != nil {
		e.controller.Ended(e.request, end, reply)
	}
}

func newSession(p *Proxy, c *wire.Conn) *session {
	s := &session{proxy: p, conn: c, pieces: make(chan chunk, readAhead)}
	s.ctx, s.gone = context.WithCancel(c.Context())
	return s
}

// run returns when the connection is over and every request was reported.
func (s *session) run(client *bufio.Reader) {
	defer s.gone()
	var readers sync.WaitGroup
	readers.Go(func() { s.readClient(client) })
	readers.Go(s.readServer)
	s.forwardRequests()
	readers.Wait()
	if e := s.current.Swap(nil); e != nil {
		e.ended(wire.Lost, nil)
	}
}

func (s *session) readClient(client io.Reader) {
	for {
		data := make([]byte, wire.ChunkSize)
		n, err := client.Read(data)
		if err != nil {
			s.gone()
		}
		select {
		case s.pieces <- chunk{data[:n], err}:
		case <-s.conn.Context().Done():
			return
		}
		if err != nil {
			return
		}
	}
}

// forwardRequests passes on what the client sends, in its order.
func (s *session) forwardRequests() {
	for {
		var next chunk
		select {
		case next = <-s.pieces:
		case <-s.conn.Context().Done():
			return
		}
		if next.data = s.withoutRefused(next.data); len(next.data) > 0 {
			if e := s.current.Load(); e != nil && startsCommand(next.data) { // the client does not wait for answers, but its commands take turns all the same
				select {
				case <-e.answered:
				case <-s.conn.Context().Done():
					return
				}
			}
			if s.current.Load() == nil && !s.begin(next.data) {
				return
			}
			if _, err := s.conn.Up.Write(s.withoutRefused(next.data)); err != nil {
				return // readServer ends the connection
			}
			if e := s.current.Load(); e != nil && e.request.Quiet && s.current.CompareAndSwap(e, nil) {
				e.ended(wire.Answered, nil)
				close(e.answered)
			}
		}
		if next.err != nil {
			s.conn.Up.Finish(next.err)
			return
		}
	}
}

func (s *session) withoutRefused(data []byte) []byte {
	n := min(s.refused, len(data))
	s.refused -= n
	return data[n:]
}

// begin asks the controller about a new request, and returns false when the connection has ended.
func (s *session) begin(data []byte) bool {
	s.proxy.Count.Statements.Add(1)
	e := &exchange{request: &Request{Conn: s.conn.ID, Data: data, Meaning: Read(data)}, controller: s.proxy.Controller(), answered: make(chan struct{})}
	s.watchTurn(e)
	if e.controller == nil {
		s.current.Store(e)
		return true
	}
	action := e.controller.Decide(s.ctx, e.request)
	if action.Delay > 0 && !s.conn.Sleep(action.Delay) {
		e.ended(wire.Lost, nil)
		return false
	}
	if action.Verb == wire.CutAfter && e.request.Quiet {
		action.Verb = wire.CutInFlight
	}
	switch action.Verb {
	case wire.CutBefore:
		e.ended(wire.Unsent, nil)
		s.conn.End(wire.ByReset)
		return false
	case wire.CutInFlight:
		s.deaf.Store(true)
		_, _ = s.conn.Up.Write(data)
		e.ended(wire.InFlight, nil)
		s.conn.End(wire.ByReset)
		return false
	case wire.CutAfter:
		e.withhold = true
	case wire.Fail:
		if reply, unread := refusal(data, action.Code); reply != nil {
			s.refused = len(data) + unread
			s.proxy.Count.Injected.Add(1)
			e.ended(wire.Injected, reply)
			_, err := s.conn.Down.Write(reply)
			return err == nil
		}
	}
	s.current.Store(e)
	return true
}

// watchTurn counts a request in an unknown protocol if it stays unanswered.
func (s *session) watchTurn(e *exchange) {
	if s.unknown.Store(!startsCommand(e.request.Data)); s.unknown.Load() {
		time.AfterFunc(TurnLasts, func() {
			if s.current.Load() == e {
				s.proxy.Count.OutOfTurn.Add(1)
			}
		})
	}
}

// readServer passes the answers on.
func (s *session) readServer() {
	buf := make([]byte, wire.ChunkSize)
	for {
		began := time.Now()
		n, err := s.conn.Server.Read(buf)
		if n > 0 {
			e := s.current.Swap(nil)
			if e == nil && s.unknown.Load() && time.Since(began) > TurnLasts {
				s.proxy.Count.OutOfTurn.Add(1)
			}
			if e != nil && e.withhold {
				s.proxy.Count.DroppedReply.Add(1)
				e.ended(wire.Withheld, buf[:n])
				s.conn.End(wire.ByReset)
				return
			}
			if e != nil {
				e.ended(wire.Answered, buf[:n])
			}
			if !s.deaf.Load() {
				_, _ = s.conn.Down.Write(buf[:n])
			}
			if e != nil {
				close(e.answered)
			}
		}
		if err != nil {
			s.conn.Down.Finish(err)
			return
		}
	}
}
