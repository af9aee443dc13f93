package nats

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store/broker"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many operations are read while an earlier one is held. It shows that a client has left meanwhile.
const readAhead = 256

var errCut = errors.New("the connection is to be cut")

// session is one connection. What the client says takes effect in its order. Deliveries are held beside that.
type session struct {
	*path
	conn    *wire.Conn
	ctx     context.Context // ends when the client is gone
	up      *requests
	verbose bool // the client wants +OK for everything

	// mu guards these.
	subscriptions map[string]*subscription // by sid
	pulled        map[*consumer]bool
	pushed        []*delivery     // the service's messages that the server has sent, before their step
	owes          map[string]bool // the replies of the requests that it has received
	outbox        []byte          // so that nobody writes to a slow client with mu
	filled        chan struct{}   // has a value after outbox has grown
}

type subscription struct {
	subject   string
	sent, max int // the client ends it after max messages; 0 for never
}

func (p *path) serve(conn *wire.Conn, client *bufio.Reader) {
	server := bufio.NewReaderSize(conn.Server, wire.ChunkSize)
	client, ok := p.greet(conn, client, server)
	if !ok {
		return
	}
	ctx, leave := context.WithCancel(conn.Context())
	c := &session{
		path: p, conn: conn, ctx: ctx, up: newRequests(conn.Up), subscriptions: map[string]*subscription{},
		pulled: map[*consumer]bool{}, owes: map[string]bool{}, filled: make(chan struct{}, 1),
	}
	s := p.server
	s.mu.Lock()
	p.sessions[c] = true
	s.mu.Unlock()

	ops := make(chan op, readAhead)
	var parts sync.WaitGroup
	parts.Go(func() {
		defer leave()
		c.readClient(client, ops)
	})
	parts.Go(func() { c.readServer(server) })
	parts.Go(c.writeClient)
	parts.Go(c.deliver)
	for o := range ops {
		if err := c.handle(o); err != nil {
			conn.End(wire.ByReset)
			break
		}
	}
	conn.End(wire.Quietly)
	parts.Wait()
	c.end()
}

// greet passes the server's INFO on, and begins TLS if the client does.
func (p *path) greet(conn *wire.Conn, client, server *bufio.Reader) (*bufio.Reader, bool) {
	o, err := readOp(server)
	var info map[string]any
	if err != nil || json.Unmarshal([]byte(o.rest), &info) != nil {
		return nil, false
	}
	info["nonce"] = "idemstorm" // a client with a key refuses a server that gives it nothing to sign
	// Some clients take any offer of TLS, and only a guest trusts the test's certificate by itself.
	info["tls_available"] = conn.Guest != nil || p.server.secure
	if _, err := conn.Down.Write(withJSON("INFO", info)); err != nil {
		return nil, false
	}
	const handshake = 22 // the first byte of TLS
	first, err := client.Peek(1)
	if err == nil && first[0] == handshake {
		return conn.EndTLS(client)
	}
	return client, err == nil
}

func withJSON(verb string, members map[string]any) []byte {
	text, _ := json.Marshal(members) // they were decoded from JSON
	return op{verb: verb, rest: string(text)}.bytes()
}

// end causes what ack_wait would: all that the connection has not settled comes again.
func (c *session) end() {
	s := c.server
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(c.sessions, c)
	s.Lose(c.process, c.conn.ID)
	for _, k := range s.consumers {
		for _, d := range k.unsettled {
			if d.to == c && !d.delayed {
				s.lose(d)
			}
		}
	}
	s.wake()
}

func (c *session) gone() bool { return c.ctx.Err() != nil }

func (c *session) readClient(client *bufio.Reader, ops chan<- op) {
	defer close(ops)
	for {
		o, err := readOp(client)
		if err != nil {
			return
		}
		select {
		case ops <- o:
		case <-c.ctx.Done():
			return
		}
	}
}

func (c *session) handle(o op) (err error) {
	switch o.verb {
	case "PING", "PONG":
		return c.up.write(o.bytes())
	case "CONNECT":
		err = c.logIn(o.rest)
	case "PUB":
		err = c.route(o.message)
	default:
		c.follow(o)
		err = c.up.write(o.bytes())
	}
	if c.verbose && err == nil {
		c.server.mu.Lock()
		defer c.server.mu.Unlock()
		c.send(op{verb: "+OK"})
	}
	return err
}

// logIn connects without the client's credentials.
func (c *session) logIn(text string) error {
	var options map[string]any
	if err := json.Unmarshal([]byte(text), &options); err != nil || options == nil {
		return errCut
	}
	for _, secret := range []string{"user", "pass", "auth_token", "jwt", "nkey", "sig", "tls_required"} {
		delete(options, secret)
	}
	c.verbose, options["verbose"] = options["verbose"] != false, false // the server sees other operations than the client sends
	return c.up.write(append(withJSON("CONNECT", options), c.up.subscription()...))
}

// follow takes in SUB subject [queue] sid, and UNSUB sid [max].
func (c *session) follow(o op) {
	args := strings.Fields(o.rest)
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	switch {
	case o.verb == "SUB" && len(args) > 1:
		c.subscriptions[args[len(args)-1]] = &subscription{subject: args[0]}
		c.server.wake()
	case o.verb == "UNSUB" && len(args) > 0 && c.subscriptions[args[0]] != nil:
		sub := c.subscriptions[args[0]]
		if sub.max, _ = strconv.Atoi(strings.Join(args[1:], "")); sub.sent >= sub.max {
			delete(c.subscriptions, args[0])
		}
	}
}

func (c *session) readServer(server *bufio.Reader) {
	defer c.conn.End(wire.ByReset)
	s := c.server
	for {
		o, err := readOp(server)
		if err != nil {
			return
		}
		if o.sid == answersSID {
			c.up.answered(o.message)
			continue
		}
		r, fromStream := parseReceipt(o.reply)
		s.mu.Lock()
		if fromStream && s.consumers[r.consumer] == nil { // it pushes before its creation is answered
			s.mu.Unlock()
			if s.load(c.conn.Context()) != nil {
				return
			}
			s.mu.Lock()
		}
		if k := s.consumers[r.consumer]; k == nil || !k.acknowledges() {
			if o.reply != "" && !fromStream {
				c.owes[o.reply] = true
			}
			c.send(o)
		} else if d := s.receive(k, r, o.message); d != nil {
			d.to, c.pushed = c, append(c.pushed, d)
			s.wake()
		}
		s.mu.Unlock()
	}
}

func (c *session) writeClient() {
	for {
		select {
		case <-c.filled:
		case <-c.ctx.Done():
			return
		}
		c.server.mu.Lock()
		data := c.outbox
		c.outbox = nil
		c.server.mu.Unlock()
		if _, err := c.conn.Down.Write(data); err != nil {
			return
		}
	}
}

// request sends a message of the client to the server, and returns the answer.
func (c *session) request(m message) (message, error) {
	ctx, cancel := context.WithTimeout(c.conn.Context(), answerWithin)
	defer cancel()
	return c.up.request(ctx, m)
}

// answer gives the client the answer to its request, if it wants one.
func (c *session) answer(reply string, m message) {
	c.server.mu.Lock()
	defer c.server.mu.Unlock()
	if m.subject = reply; reply != "" {
		c.sendTo(reply, m)
	}
}

func (c *session) steps() broker.Steps { return broker.Steps{Store: name, Conn: c.conn.ID} }

func (c *session) pass(st *step.Step, do func() error) bool {
	c.conn.Proxy.Count.Statements.Add(1)
	return c.Pass(c.ctx, st, do)
}

// The caller of all that follows holds mu.

// subscriber returns the sid of the subscription with the longest pattern that takes a subject; "" for none.
func (c *session) subscriber(subject string) (best string) {
	for sid, sub := range c.subscriptions {
		if matches(sub.subject, subject) && (best == "" || len(sub.subject) > len(c.subscriptions[best].subject)) {
			best = sid
		}
	}
	return best
}

// sendTo sends a message to the subscription of a subject. That of the message may be another one.
func (c *session) sendTo(subject string, m message) {
	if sid := c.subscriber(subject); sid != "" {
		c.send(op{verb: "MSG", sid: sid, message: m})
	}
}

func (c *session) send(o op) {
	if sub := c.subscriptions[o.sid]; sub != nil {
		if sub.sent++; sub.sent == sub.max {
			delete(c.subscriptions, o.sid)
		}
	}
	c.outbox = append(c.outbox, o.bytes()...)
	select {
	case c.filled <- struct{}{}:
	default:
	}
}
