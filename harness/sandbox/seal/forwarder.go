package seal

import (
	"context"
	"errors"
	"fmt"
	"net"
	"strconv"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// Forwarder makes dials without a seal. A process gets a port on the machine's own network in place of an address, and
// each connection to that port is answered as a dial to the address.
type Forwarder struct {
	answer  func(*Dial)
	ctx     context.Context
	stop    context.CancelFunc
	serving sync.WaitGroup

	mu        sync.Mutex
	listeners map[forwarded]net.Listener
}

type forwarded struct {
	from Process
	addr string
}

// NewForwarder returns a forwarder without ports. The caller must Close it.
func NewForwarder(answer func(*Dial)) *Forwarder {
	f := &Forwarder{answer: answer, listeners: map[forwarded]net.Listener{}}
	f.ctx, f.stop = context.WithCancel(context.Background())
	return f
}

// Listen returns the host:port that stands for an address. A process keeps it when it starts again.
func (f *Forwarder) Listen(from Process, addr string) (via string, err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.ctx.Err() != nil {
		return "", errors.New("the testbed is closed")
	}
	if l := f.listeners[forwarded{from, addr}]; l != nil {
		return l.Addr().String(), nil
	}
	l, err := new(net.ListenConfig).Listen(f.ctx, "tcp", loopback.Addr(0))
	if err != nil {
		return "", fmt.Errorf("listen in place of %s: %w", addr, err)
	}
	f.listeners[forwarded{from, addr}] = l
	each := Dial{From: from, Path: addr, Via: l.Addr().String(), ctx: f.ctx}
	if host, port, err := net.SplitHostPort(addr); err == nil {
		each.Path, each.Host = "", host
		each.Port, _ = strconv.Atoi(port) // the caller has read a number
	}
	f.serving.Go(func() { f.accept(l, each) })
	return each.Via, nil
}

func (f *Forwarder) accept(l net.Listener, each Dial) {
	for f.ctx.Err() == nil {
		d := each
		var err error
		if d.conn, err = l.Accept(); err == nil {
			f.serving.Go(func() {
				defer d.finish()
				f.answer(&d)
			})
		} else if !errors.Is(err, net.ErrClosed) { // most likely no file descriptor is left
			time.Sleep(10 * time.Millisecond)
		}
	}
}

// Close closes the ports, and waits for the answers. It does nothing for nil.
func (f *Forwarder) Close() {
	if f == nil {
		return
	}
	f.mu.Lock()
	f.stop()
	for _, l := range f.listeners {
		_ = l.Close() // it may be closed already
	}
	f.mu.Unlock()
	f.serving.Wait()
}
