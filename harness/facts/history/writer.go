package history

import (
	"encoding/json"
	"errors"
	"sync"
	"time"
)

const (
	chunkSize  = 32 << 10               // a recorder sends its lines to the queue when it has this many bytes
	chunkQueue = 64                     // chunks that may wait for compression; recorders block when there are more
	largeChunk = 1 << 20                // its recorder waits until it is compressed, so that the queue never fills with such chunks
	flushEvery = 500 * time.Millisecond // a crash loses about the events of this time
)

var errClosed = errors.New("history is closed")

// Writer writes a history file during the run. Its methods are safe for concurrent use. Its memory depends on the number of recorders at work,
// not on the length of the run.
//
// Lines of one recorder keep their order. Lines of different recorders may be in any order.
type Writer struct {
	chunks chan chunk
	done   chan error // the result of the one goroutine that compresses
	own    *Recorder

	mu        sync.Mutex
	recorders []*Recorder
	closed    bool
	result    error
	late      error // something was recorded after Close, or could not be encoded
}

// chunk is some whole lines to compress.
type chunk struct {
	b     []byte
	lines int64
	taken chan struct{} // is closed when the lines are compressed; may be nil
}

// Create starts a history file and replaces an existing one. The file is called path+Suffix until Close. After a crash it can be read up to a moment
// before the crash.
func Create(path string) (*Writer, error) {
	f, err := createFrame(path, kindHistory)
	if err != nil {
		return nil, err
	}
	w := &Writer{chunks: make(chan chunk, chunkQueue), done: make(chan error, 1)}
	w.own = w.Recorder()
	go w.compress(f)
	return w, nil
}

// Recorder returns a recorder for one goroutine.
func (w *Writer) Recorder() *Recorder {
	r := &Recorder{w: w}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.recorders = append(w.recorders, r)
	r.closed = w.closed
	return r
}

// Fault records a phase of a fault.
func (w *Writer) Fault(f Fault) { w.event(Event{Fault: &f}) }

// Note records a note.
func (w *Writer) Note(n Note) { w.event(Event{Note: &n}) }

// Held records that a request was held.
func (w *Writer) Held(h Held) { w.event(Event{Held: &h}) }

func (w *Writer) event(e Event) {
	line, err := json.Marshal(e)
	if err != nil {
		w.fail(err)
		return
	}
	w.own.add(func(b []byte) []byte { return append(b, line...) })
}

// Close writes the remaining events and renames the file to path. It returns the first error of the whole recording; the file keeps its temporary name
// then. Events that are recorded after Close are lost, and a second Close returns an error for them.
func (w *Writer) Close() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	if !w.closed {
		w.closed = true
		for _, r := range w.recorders {
			r.close()
		}
		close(w.chunks)
		w.result = <-w.done
	}
	return errors.Join(w.result, w.late)
}

func (w *Writer) fail(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.late == nil {
		w.late = err
	}
}

// compress runs in the only goroutine that writes the file. After an error it continues to receive chunks, so that no recorder blocks for ever.
func (w *Writer) compress(f *frame) {
	tick := time.NewTicker(flushEvery)
	defer tick.Stop()
	for {
		select {
		case c, ok := <-w.chunks:
			if !ok {
				w.done <- f.close()
				return
			}
			f.take(c)
		case <-tick.C:
			w.flushAll(f)
		}
	}
}

// flushAll writes the lines that recorders hold, so that readers see them.
func (w *Writer) flushAll(f *frame) {
	if !w.mu.TryLock() {
		return // Close has the lock, and writes everything itself
	}
	recorders := w.recorders
	w.mu.Unlock()
	for _, r := range recorders {
		w.flushOne(f, r)
	}
	f.flush()
}

// flushOne writes the lines that one recorder holds. It skips a busy recorder, which may be waiting for this goroutine to receive its chunk. The queue
// is emptied first, because it may have earlier lines of the recorder.
func (w *Writer) flushOne(f *frame, r *Recorder) {
	if !r.mu.TryLock() {
		return
	}
	defer r.mu.Unlock()
	if r.closed || r.lines == 0 {
		return
	}
	for len(w.chunks) > 0 {
		f.take(<-w.chunks)
	}
	f.take(chunk{b: r.buf, lines: r.lines})
	r.buf, r.lines = nil, 0
}

func (f *frame) take(c chunk) {
	f.write(c.b, c.lines)
	if c.taken != nil { // no idle recorder should keep such a buffer
		close(c.taken)
		return
	}
	b := c.b[:0]
	buffers.Put(&b)
}

var buffers = sync.Pool{New: func() any {
	b := make([]byte, 0, chunkSize+chunkSize/4)
	return &b
}}

func newBuffer() []byte { return (*buffers.Get().(*[]byte))[:0] }

// Recorder takes the attempts of one goroutine.
type Recorder struct {
	w *Writer

	mu     sync.Mutex // other goroutines only try to lock it, except for Close
	buf    []byte     // nil without lines: a recorder that is no longer used keeps no buffer
	lines  int64
	closed bool
}

// Attempt records a, and keeps no reference to it. It blocks only if many bytes wait for compression.
func (r *Recorder) Attempt(a *Attempt) {
	r.add(func(b []byte) []byte {
		b = appendAttempt(append(b, `{"attempt":`...), a)
		return append(b, '}')
	})
}

func (r *Recorder) add(line func([]byte) []byte) {
	r.mu.Lock()
	closed := r.closed
	if !closed {
		if r.buf == nil {
			r.buf = newBuffer()
		}
		r.buf = append(line(r.buf), '\n')
		r.lines++
		if len(r.buf) >= chunkSize {
			r.sendChunk()
		}
	}
	r.mu.Unlock()
	if closed {
		r.w.fail(errClosed) // after Unlock: Close locks the writer before the recorder
	}
}

func (r *Recorder) sendChunk() {
	c := chunk{b: r.buf, lines: r.lines}
	if len(c.b) >= largeChunk {
		c.taken = make(chan struct{})
	}
	if r.w.chunks <- c; c.taken != nil {
		<-c.taken
	}
	r.buf, r.lines = nil, 0
}

func (r *Recorder) close() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.closed = true
	if r.lines > 0 {
		r.sendChunk()
	}
}
