package loadgen

import (
	"context"
	"os"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// requestWriter sends the request of an attempt in pieces. It counts the bytes: the server has no request until it has all of them.
type requestWriter struct {
	s     *sender
	a     *history.Attempt
	until int64  // nothing is sent after it
	rest  []byte // of the request: not sent yet
	sent  int    // bytes sent
	err   error  // of the first piece that failed; nothing is sent after it either
}

// newRequestWriter prepares to send the sender's request. The sender must be connected.
func (s *sender) newRequestWriter(ctx context.Context, a *history.Attempt, until int64) *requestWriter {
	return &requestWriter{s: s, a: a, until: until, rest: s.request, err: s.setDeadline(ctx, a.Replica-1, s.at(until))}
}

// send sends the next n bytes.
func (w *requestWriter) send(n int) {
	if w.err == nil && w.s.d.now() >= w.until {
		w.err = os.ErrDeadlineExceeded // on a busy machine the connection's own deadline may pass later
	}
	if w.err != nil {
		return
	}
	var sent int
	sent, w.err = w.s.conns[w.a.Replica-1].Write(w.rest[:n])
	w.sent += sent
	if w.rest = w.rest[sent:]; len(w.rest) == 0 {
		w.a.LastByteNS = w.s.d.now()
	}
}

// receive reads the answer, which may come before everything is sent, and sets the attempt's outcome. timeout is the cause of a passed deadline.
func (w *requestWriter) receive(ctx context.Context, method, timeout string) {
	replica := w.a.Replica - 1
	if w.sent == 0 && w.err != nil {
		w.s.drop(replica)
		w.end(history.Unsent, findCause(ctx, w.err, timeout))
		return
	}
	got, err := w.s.receive(ctx, replica, method)
	switch {
	case err == nil:
		if len(w.rest) > 0 { // the server would wait for the rest
			w.s.drop(replica)
		}
		got.record(w.a)
		w.end(history.Returned, "")
	case w.err != nil:
		w.end(history.Cut, findCause(ctx, w.err, timeout))
	default:
		w.end(history.Lost, findCause(ctx, err, timeout))
	}
}

// end sets the outcome and, if the request was not sent whole, how many bytes were.
func (w *requestWriter) end(outcome history.Outcome, cause string) {
	w.a.Outcome, w.a.Cause = outcome, cause
	if len(w.rest) > 0 {
		w.a.BytesSent = w.sent
	}
}
