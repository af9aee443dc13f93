package rabbitmq

import (
	"bufio"
	"context"
	"io"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
)

// readAhead is how many commands of a client are read while a step is held. Reading shows that the client has left.
const readAhead = 1024

// session is one connection of a process. Its commands reach the broker in their order, so a held step holds those
// behind it. A held delivery holds only later deliveries of its channel.
type session struct {
	*path
	conn  *wire.Conn
	ctx   context.Context // ends with the client
	tasks sync.WaitGroup

	up   sync.Mutex // held for a write to the broker; it comes before host.mu
	down sync.Mutex // the same for the client

	channels map[uint16]*channel // that are open
}

// serve runs a connection from its first byte to its last.
func (p *path) serve(c *wire.Conn) {
	r, open := p.greet(c)
	if !open {
		return
	}
	ctx, gone := context.WithCancel(c.Context())
	defer gone()
	s := &session{path: p, conn: c, ctx: ctx, channels: map[uint16]*channel{}}
	p.host.locked(func() { p.sessions = append(p.sessions, s) })
	commands := make(chan *command, readAhead)
	s.tasks.Go(func() {
		defer close(commands)
		defer gone()
		s.readClient(r, commands)
	})
	s.tasks.Go(s.readBroker)
	for next := range commands {
		if c.Context().Err() == nil {
			s.fromClient(next)
		}
	}
	s.closeChannels()
	s.up.Lock()
	c.Up.Finish(io.EOF)
	s.up.Unlock()
	s.tasks.Wait()
	<-c.Context().Done()
	p.host.locked(func() { p.sessions = slices.DeleteFunc(p.sessions, func(other *session) bool { return other == s }) })
}

// Unsupported implements store.Limited.
func (p *path) Unsupported() (why string, sure bool) { return p.certificate.Refusal("RabbitMQ"), false }

// greet ends TLS, connects to the broker, and passes the name of the protocol on.
func (p *path) greet(c *wire.Conn) (r *bufio.Reader, open bool) {
	r = bufio.NewReaderSize(c.Client, wire.ChunkSize)
	if open = c.AwaitOpen(r); open && !p.host.secure {
		r, open = p.certificate.Watch(r, c.PlainReader)
	}
	if open = open && c.Connect(); open && p.host.secure {
		r, open = c.StartTLS(r)
	}
	if !open {
		return nil, false
	}
	header := make([]byte, len(protocolHeader))
	if _, err := io.ReadFull(r, header); err != nil {
		return nil, false
	}
	if string(header) != protocolHeader { // a server names the protocol that it speaks, and closes
		_, _ = c.Client.Write([]byte(protocolHeader))
		return nil, false
	}
	_, err := c.Up.Write(header)
	return r, err == nil
}

func (s *session) readClient(r *bufio.Reader, commands chan<- *command) {
	for client := newCommandReader(r); ; {
		c, err := client.next()
		if err != nil {
			return
		}
		commands <- c
	}
}

func (s *session) readBroker() {
	for broker := newCommandReader(bufio.NewReaderSize(s.conn.Server, wire.ChunkSize)); ; {
		c, err := broker.next()
		if err != nil {
			s.closeChannels()
			s.down.Lock()
			defer s.down.Unlock()
			s.conn.Down.Finish(err)
			return
		}
		s.fromBroker(c)
	}
}

func (s *session) fromClient(c *command) {
	switch c.method {
	case connectionStartOK, connectionTuneOK, connectionOpen:
		s.logIn(c)
	case connectionClose:
		s.closeChannels()
	case channelOpen:
		s.conn.Busy.Store(true)
		s.openChannel(c.channel)
	default:
		if ch := s.channel(c.channel); ch != nil {
			ch.fromClient(c)
			return
		}
	}
	s.toBroker(c)
}

func (s *session) fromBroker(c *command) {
	switch ch := s.channel(c.channel); {
	case c.method == connectionStart && s.host.isOurs():
		f := c.fields()
		args := appendLong(slices.Clone(f.take(2)), f.long())
		c.args = append(appendLong(args, slices.Concat(f.long(), []byte(" EXTERNAL"))), f.rest...)
	case c.method == connectionClose:
		s.closeChannels()
	case ch != nil:
		ch.fromBroker(c)
		return
	case c.method == channelFlowOK, c.method == basicDeliver, c.method == basicGetOK, c.method == basicGetEmpty:
		return // the channel is closing, and these may answer the proxy's own commands
	}
	s.toClient(c)
}

// logIn replaces the user, the password and the virtual host of the service by those of the testbed. The proxy takes
// over the heartbeats, so that the broker closes no connection whose commands are held.
func (s *session) logIn(c *command) {
	switch f := c.fields(); {
	case c.method == connectionTuneOK:
		limits := f.take(6)
		if seconds := f.number(2); seconds > 0 {
			s.tasks.Go(func() { s.beat(time.Duration(seconds) * time.Second / 2) })
		}
		c.args = slices.Concat(limits, []byte{0, 0})
	case !s.host.isOurs():
	case c.method == connectionStartOK:
		args := appendShort(appendLong(nil, f.long()), "PLAIN")
		c.args = appendShort(appendLong(args, []byte("\x00guest\x00guest")), "en_US")
	case c.method == connectionOpen:
		f.short()
		c.args = append(appendShort(nil, s.host.name), f.rest...)
	}
}

func (s *session) beat(every time.Duration) {
	for s.conn.Sleep(every) {
		s.down.Lock()
		_, _ = s.conn.Down.Write(appendFrame(nil, heartbeatFrame, 0, nil))
		s.down.Unlock()
	}
}

// Errors of writes need no handling: the reader of that side ends the connection.

func (s *session) toBroker(c *command) {
	s.up.Lock()
	defer s.up.Unlock()
	_, _ = s.conn.Up.Write(c.bytes())
}

func (s *session) toClient(c *command) {
	s.down.Lock()
	defer s.down.Unlock()
	_, _ = s.conn.Down.Write(c.bytes())
}

func (s *session) channel(number uint16) (ch *channel) {
	s.host.locked(func() { ch = s.channels[number] })
	return ch
}

func (s *session) closeChannels() {
	s.host.locked(func() {
		for _, ch := range s.channels {
			ch.close()
		}
	})
}
