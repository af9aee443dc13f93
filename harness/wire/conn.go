package wire

import (
	"bufio"
	"context"
	"errors"
	"io"
	"math/rand/v2"
	"net"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

// ChunkSize is the most that one read takes (bytes).
const ChunkSize = 32 << 10

// CloseKind is how the client sees the end of its connection.
type CloseKind uint8

// The endings.
const (
	Quietly CloseKind = iota // an orderly close
	ByReset                  // a TCP reset, counted as one
)

// Conn is one client's connection, and the proxy's connection to the server for it.
type Conn struct {
	Proxy  *Proxy
	ID     uint64      // counts from 1 in the order of arrival
	Client net.Conn    // encrypted after PlainReader, if the client asked for that
	Guest  *Guest      // nil unless the client came by Take
	Server net.Conn    // since Connect
	Up     *Writer     // to the server, since Connect
	Down   *Writer     // to the client, since Connect
	Busy   atomic.Bool // what the client sends from now on are steps, not the beginning of a session
	lost   atomic.Bool // answers no longer reach the client

	certificate []byte // see Certificate

	ctx    context.Context // ends when either side closes
	cancel context.CancelFunc
	mu     sync.Mutex // guards Client and Server against End
	once   sync.Once
}

// Context ends when either side closes.
func (c *Conn) Context() context.Context { return c.ctx }

// Connect connects to the server, and returns false if that failed or if the connection ended meanwhile.
func (c *Conn) Connect() bool {
	addr, network := *c.Proxy.upstream.Load(), "tcp"
	if strings.HasPrefix(addr, "/") {
		network = "unix"
	}
	dialer := net.Dialer{Timeout: DialTimeout}
	server, err := dialer.DialContext(c.ctx, network, addr)
	if err != nil {
		c.Proxy.Count.Unreachable.Add(1)
		c.End(ByReset)
		return false
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.Server = server
	if c.ctx.Err() != nil { // End ran before there was a server to close
		_ = server.Close()
		return false
	}
	c.openWriters()
	return true
}

func (c *Conn) openWriters() {
	c.Up = c.newWriter(up, c.Server, func(error) { closeWrite(c.Server) })
	c.Down = c.newWriter(down, c.Client, func(err error) {
		if err == io.EOF {
			c.End(Quietly)
		} else {
			c.End(ByReset)
		}
	})
}

func (c *Conn) newWriter(dir direction, dst net.Conn, onEnd func(error)) *Writer {
	rng := rand.New(rand.NewPCG(c.Proxy.opts.Seed, c.ID<<1|uint64(dir)))
	return &Writer{conn: c, dir: dir, dst: dst, rng: rng, onEnd: onEnd}
}

// Pass copies both directions until the connection ends. up and down see every chunk before it is passed on; they may be nil.
func (c *Conn) Pass(client io.Reader, up, down func(chunk []byte)) {
	c.Proxy.wg.Go(func() { c.copy(client, c.Up, up) })
	c.copy(c.Server, c.Down, down)
	<-c.ctx.Done()
}

// PassUp copies what the client still sends, and then the end.
func (c *Conn) PassUp(client io.Reader) { c.copy(client, c.Up, nil) }

// copy passes bytes on until the source ends, and then the end.
func (c *Conn) copy(src io.Reader, dst *Writer, look func([]byte)) {
	buf := make([]byte, ChunkSize)
	for {
		n, err := src.Read(buf)
		if n > 0 {
			if look != nil {
				look(buf[:n])
			}
			if _, err := dst.Write(buf[:n]); err != nil {
				return
			}
		}
		if err != nil {
			dst.Finish(err)
			return
		}
	}
}

// End closes both sides, once. The first call decides how the client sees the end, and returns true.
func (c *Conn) End(how CloseKind) (first bool) {
	c.once.Do(func() {
		first = true
		c.cancel()
		c.mu.Lock()
		client, server := c.Client, c.Server
		c.mu.Unlock()
		if how == ByReset {
			c.Proxy.Count.Reset.Add(1)
			reset(client)
		} else {
			_ = client.Close()
		}
		if server != nil {
			_ = server.Close()
		}
	})
	return first
}

// Sleep waits for d, or returns false when the connection ends first.
func (c *Conn) Sleep(d time.Duration) bool { return sleep(c.ctx, d) }

// pause waits for d or until changed is closed; false means that the connection ended.
func (c *Conn) pause(d time.Duration, changed <-chan struct{}) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-changed:
		return true
	case <-c.ctx.Done():
		return false
	}
}

// AwaitOpen waits while the link hangs, and returns false if the connection ends. It watches the client meanwhile, through r: during a long outage
// clients give up and connect again, and their abandoned connections must not accumulate.
func (c *Conn) AwaitOpen(r *bufio.Reader) bool {
	for {
		s := c.Proxy.link.Load()
		if !s.up.Hold {
			return true
		}
		stop := make(chan struct{})
		stopped := make(chan struct{})
		c.Proxy.wg.Go(func() {
			defer close(stopped)
			select {
			case <-s.changed:
				_ = c.Client.SetReadDeadline(time.Unix(1, 0))
			case <-c.ctx.Done():
			case <-stop:
			}
		})
		_, err := r.Peek(r.Size())
		close(stop)
		<-stopped
		_ = c.Client.SetReadDeadline(time.Time{})
		if err != nil && !errors.Is(err, os.ErrDeadlineExceeded) {
			return false
		}
		if err == nil && !c.pause(time.Hour, s.changed) {
			return false
		}
	}
}

func closeWrite(c net.Conn) {
	if half, ok := c.(interface{ CloseWrite() error }); ok {
		_ = half.CloseWrite() // the other direction notices a connection that is gone
	}
}
