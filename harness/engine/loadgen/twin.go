package loadgen

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// twinPause is the time between the last byte but one and the last byte of twins. It lets both servers read everything before the end of the body
// and wait for it, so that their race begins there.
const twinPause = 5 * time.Millisecond

// twin is one of two attempts with the same request.
type twin struct {
	*requestWriter
	sender *sender
	try    attemptPlan
	made   history.Attempt
	err    error // why it could not begin
}

// sendTwin makes two attempts of one operation at one instant: the same request on two connections, to two replicas if there are two. One
// goroutine sends the last byte of both. They are attempts n and n+1, and count as two for the retry policy. It returns the first one, unless only the
// second one's answer is final.
func (s *sender) sendTwin(ctx context.Context, t *attemptPlan) (history.Attempt, contract.Answer) {
	if s.second == nil {
		s.second = s.d.newSender()
	}
	op := *t.op // a copy: twins are on the heap, and would move the operations of all other clients there too
	first := &twin{sender: s, try: attemptPlan{op: &op, n: t.n, intended: t.intended}}
	second := &twin{sender: s.second, try: first.try}
	t.n++
	second.try.n = t.n
	both := []*twin{first, second}

	// Write both requests to memory, and connect.
	begun := s.d.now()
	for _, w := range both {
		replica := w.sender.replicaOf(w.try.op, w.try.n)
		w.made = history.Attempt{Op: w.try.op.ID, N: w.try.n, Replica: replica + 1, IntendedNS: w.try.intended}
		if w.err = s.d.meter.wait(ctx); w.err == nil {
			w.err = w.sender.prepare(ctx, &w.try, replica, begun)
		}
	}
	if t.ready != nil {
		t.ready()
		<-t.release
		begun = s.d.now()
		first.made.IntendedNS, second.made.IntendedNS = begun, begun
	}

	// Send all but the last byte of both, and then the last bytes together.
	sent := s.d.now()
	until, timeout := first.try.deadline(begun, sent)
	for _, w := range both {
		w.made.SentNS = sent
		if w.err == nil {
			w.requestWriter = w.sender.newRequestWriter(ctx, &w.made, until)
		} else { // no connection: this one sends nothing
			w.requestWriter = &requestWriter{s: w.sender, a: &w.made, rest: w.sender.request, err: w.err}
		}
		w.send(len(w.rest) - 1)
	}
	s.d.sleep(ctx, sent+int64(twinPause))
	for _, w := range both {
		w.send(1)
	}

	done := make(chan contract.Answer)
	go func() { done <- second.finish(ctx, timeout) }()
	meaning := first.finish(ctx, timeout)
	if other := <-done; other.Final() && !meaning.Final() {
		return second.made, other
	}
	return first.made, meaning
}

// finish waits for the answer and records the attempt.
func (w *twin) finish(ctx context.Context, timeout string) contract.Answer {
	w.receive(ctx, w.try.op.Method, timeout)
	return w.sender.finish(&w.try, &w.made)
}
