package wire

import (
	"math/rand/v2"
	"net"
	"sync/atomic"
	"time"
)

type direction uint8

const (
	up direction = iota
	down
)

const (
	// laneDepth is the number of chunks that a shaped writer buffers. Beyond it the
	// sender has to wait, as it would for a full TCP window.
	laneDepth = 64
	// writeInterval is the time between two writes at a limited bandwidth.
	writeInterval = 20 * time.Millisecond
)

// chunk is a piece of the stream that a shaped writer delays.
type chunk struct {
	bytes []byte
	due   time.Time
	end   bool  // the stream ends here
	err   error // the error that ended it
}

// Writer writes one direction of a connection. On a clean path it writes at once.
// Under a shaped link it queues copies, and a goroutine of the connection writes them
// when the link lets it. Once that queue is empty again, it writes at once as before.
//
// One goroutine at a time may call its methods.
type Writer struct {
	conn    *Conn
	dir     direction
	dst     net.Conn
	queue   chan chunk
	pending atomic.Int64
	lastDue time.Time
	rng     *rand.Rand
	onEnd   func(error)
}

func (w *Writer) shape(s *linkState) Lane {
	if w.dir == up {
		return s.up
	}
	return s.down
}

// Write forwards p, which the caller may reuse at once.
func (w *Writer) Write(p []byte) (int, error) {
	shape := w.shape(w.conn.Proxy.link.Load())
	if shape == (Lane{}) && w.pending.Load() == 0 {
		return w.write(p)
	}
	if !w.add(chunk{bytes: append([]byte(nil), p...)}, shape) {
		return 0, net.ErrClosed
	}
	return len(p), nil
}

// finish ends the stream after everything that was written before.
func (w *Writer) Finish(err error) {
	shape := w.shape(w.conn.Proxy.link.Load())
	if shape == (Lane{}) && w.pending.Load() == 0 {
		w.onEnd(err)
		return
	}
	w.add(chunk{end: true, err: err}, shape)
}

// add puts a chunk into the queue, and returns false if the connection has ended.
func (w *Writer) add(c chunk, shape Lane) bool {
	c.due = time.Now().Add(shape.Delay)
	if shape.Jitter > 0 {
		c.due = c.due.Add(time.Duration(w.rng.Int64N(int64(shape.Jitter))))
	}
	if c.due.Before(w.lastDue) { // jitter must not reorder the stream
		c.due = w.lastDue
	}
	w.lastDue = c.due

	if w.queue == nil {
		w.queue = make(chan chunk, laneDepth)
		w.conn.Proxy.wg.Go(w.run)
	}
	w.conn.Proxy.Count.Shaped.Add(1)
	w.pending.Add(1)
	select {
	case w.queue <- c:
		return true
	case <-w.conn.ctx.Done():
		return false
	}
}

func (w *Writer) run() {
	for {
		select {
		case c := <-w.queue:
			if !w.await(c.due) || !w.writeAtRate(c) {
				return
			}
			w.pending.Add(-1)
		case <-w.conn.ctx.Done():
			return
		}
	}
}

// await waits until the link lets a chunk pass that is due at that time. When the link
// heals, chunks that it delayed pass at once.
func (w *Writer) await(due time.Time) bool {
	for {
		s := w.conn.Proxy.link.Load()
		shape := w.shape(s)
		if !shape.Hold && (shape == (Lane{}) || !time.Now().Before(due)) {
			return true
		}
		wait := time.Until(due)
		if shape.Hold {
			wait = time.Hour
		}
		if !w.conn.pause(wait, s.changed) {
			return false
		}
	}
}

// writeAtRate writes a chunk at the bandwidth that the link has meanwhile.
func (w *Writer) writeAtRate(c chunk) bool {
	if c.end {
		w.onEnd(c.err)
		return true
	}
	for rest := c.bytes; len(rest) > 0; {
		s := w.conn.Proxy.link.Load()
		shape := w.shape(s)
		if shape.Hold {
			if !w.await(c.due) {
				return false
			}
			continue
		}
		n := len(rest)
		if shape.Bandwidth > 0 {
			perWrite := shape.Bandwidth * int64(writeInterval) / int64(time.Second)
			n = int(min(max(perWrite, 1), int64(n)))
		}
		if _, err := w.write(rest[:n]); err != nil {
			return false
		}
		rest = rest[n:]
		if shape.Bandwidth > 0 && !w.conn.pause(time.Duration(n)*time.Second/time.Duration(shape.Bandwidth), s.changed) {
			return false
		}
	}
	return true
}

// write writes at once.
func (w *Writer) write(p []byte) (int, error) {
	last := w.dir == up && w.conn.Busy.Load() && w.conn.Proxy.link.Load().state == ResetBusy
	switch {
	case last:
		w.conn.lost.Store(true)
	case w.dir == down && w.conn.lost.Load():
		return len(p), nil
	}
	n, err := w.dst.Write(p)
	w.conn.Proxy.Count.bytes[w.dir].Add(int64(n))
	if err != nil {
		if w.dir == down {
			w.conn.End(Quietly)
		}
		return n, err // what a server says before it closes must still reach the client: whoever reads the server ends the connection
	}
	if last {
		w.conn.Proxy.Count.Reset.Add(1)
		reset(w.conn.Client) // the connection to the server ends in order: if it were reset, the server might never read p
	}
	return n, nil
}
