package loadgen

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// pieces is how many parts a slow body is sent in, if it has that many bytes.
const pieces = 8

// sendSlowBody sends an attempt whose body is to be cut or slow, and returns it with its outcome. It takes a copy because a requestWriter moves its
// attempt to the heap, which other attempts avoid.
func (s *sender) sendSlowBody(ctx context.Context, t *attemptPlan, a history.Attempt, until int64, timeout string) history.Attempt {
	w := s.newRequestWriter(ctx, &a, until)
	if missing := int(t.op.CutBody); missing > 0 {
		// Leave out the last bytes and close the connection, without waiting for an answer.
		w.send(len(w.rest) - missing)
		s.drop(a.Replica - 1)
		switch {
		case w.err == nil:
			w.end(history.Cut, history.CauseGaveUp)
		case w.sent == 0:
			w.end(history.Unsent, findCause(ctx, w.err, history.CauseTimeout))
		default:
			w.end(history.Cut, findCause(ctx, w.err, history.CauseTimeout))
		}
		return a
	}
	// Send the header at once and the body in equal pieces, the last one after SlowNS.
	begun, body := s.d.now(), len(t.op.Body)
	w.send(len(w.rest) - body)
	parts := max(1, min(pieces, body))
	for i := 1; i <= parts && w.err == nil; i++ {
		s.d.sleep(ctx, begun+t.op.SlowNS*int64(i)/int64(parts))
		w.send(body*i/parts - body*(i-1)/parts)
	}
	w.receive(ctx, t.op.Method, timeout)
	return a
}
