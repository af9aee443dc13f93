package loadgen

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"os"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/testbed/trigger/http1"
)

// sender sends one request at a time, on its own connection to each replica. It is not safe for concurrent use.
type sender struct {
	d       *driver
	conns   []*http1.Conn // by replica, from 0; nil where none is open
	history *history.Recorder
	latency *stats.Recorder
	groups  map[[2]string]string // latency groups by route and answer
	request []byte
	sent    *history.Operation // the last one, with the tokens that it had
	answers *answerFilter
	second  *sender // of the client's second connection, for twins; nil until there are any
}

func (d *driver) newSender() *sender {
	return &sender{
		d: d, conns: make([]*http1.Conn, len(d.servers)), history: d.Writer.Recorder(), latency: d.latency.Recorder(),
		groups: map[[2]string]string{}, answers: newAnswerFilter(d.kept),
	}
}

func (s *sender) close() {
	for i := range s.conns {
		s.drop(i)
	}
	s.latency.Flush()
	if s.second != nil {
		s.second.close()
	}
}

func (s *sender) drop(replica int) {
	if c := s.conns[replica]; c != nil {
		s.d.conns.close(c)
		s.conns[replica] = nil
	}
}

// replicaOf is the index of the replica that attempt n of o, from 1, goes to: the one that o names, or else the next in turn. The retries of half of the operations
// stay with one replica, as those of a client with an open connection do: it may remember what its database does not.
func (s *sender) replicaOf(o *history.Operation, n int) int {
	if o.Replica > 0 {
		return (o.Replica - 1) % len(s.conns)
	}
	replicas := int64(len(s.conns))
	if o.ID/replicas%2 == 1 && !o.Twin {
		n = 1
	}
	return int((o.ID + int64(n)) % replicas)
}

// attemptPlan is one attempt before it is made.
type attemptPlan struct {
	op       *history.Operation
	n        int
	intended int64
	settle   bool
	release  <-chan struct{} // in a group: when to send
	ready    func()          // in a group: called when everything up to sending is done
	late     []stats.Series  // in an open loop: the series of its lateness. The attempt is prepared before it is due, and sent then
	taken    int64           // in an open loop: when its client received it
}

// attempt makes one attempt and records it. It returns the attempt and what its answer means by the contract, which is unknown if there is none. The
// attempt's body is valid until the next attempt.
func (s *sender) attempt(ctx context.Context, t attemptPlan) (history.Attempt, contract.Answer) {
	replica := s.replicaOf(t.op, t.n)
	a := history.Attempt{Op: t.op.ID, N: t.n, Replica: replica + 1, IntendedNS: t.intended, Settle: t.settle}
	planned := a
	if s.exchange(ctx, &t, &a); s.d.hasExpired(ctx, s.sent, &a) { // it has tested nothing, and the log-in is no latency
		t.ready, t.late, t.intended = nil, nil, s.d.now()
		a = planned
		a.IntendedNS = t.intended
		s.exchange(ctx, &t, &a)
	}
	meaning := s.finish(&t, &a)
	return a, meaning
}

// exchange sends the request, reads the answer, and sets the attempt's outcome.
func (s *sender) exchange(ctx context.Context, t *attemptPlan, a *history.Attempt) {
	replica := a.Replica - 1
	err := s.d.meter.wait(ctx)
	begun := s.d.now()
	if err == nil {
		err = s.prepare(ctx, t, replica, begun)
	}
	if t.ready != nil {
		t.ready()
		<-t.release
		begun = s.d.now()
		a.IntendedNS = begun
	}
	if t.late != nil {
		s.waitUntilDue(t)
		begun = max(begun, t.intended)
	}
	a.SentNS = s.d.now()
	until, timeout := t.deadline(begun, a.SentNS)
	if err == nil && t.n == 1 && (t.op.CutBody > 0 || t.op.SlowNS > 0) {
		*a = s.sendSlowBody(ctx, t, *a, until, timeout)
		return
	}
	if err == nil {
		err = s.send(ctx, replica, s.at(until))
	}
	if err != nil {
		a.Outcome, a.Cause = history.Unsent, findCause(ctx, err, history.CauseTimeout)
		return
	}
	got, err := s.receive(ctx, replica, t.op.Method)
	if err != nil {
		a.Outcome, a.Cause = history.Lost, findCause(ctx, err, timeout)
		return
	}
	a.Outcome = history.Returned
	got.record(a)
}

// staleAfter is how long a connection may be idle before it is checked before use. The server may have closed it,
// which would cost a lost attempt.
const staleAfter = time.Millisecond

// prepare writes the request to memory and connects, unless there is a connection that looks usable.
func (s *sender) prepare(ctx context.Context, t *attemptPlan, replica int, begun int64) (err error) {
	server := s.d.servers[replica]
	trace := ""
	if _, own := t.op.Headers[history.TraceHeader]; !own && s.d.Traces != "" {
		trace = history.Trace(s.d.Traces, t.op.ID, t.n)
	}
	op := s.d.loggedIn(t.op)
	s.sent = op
	if s.d.Webhook.Active() {
		op = s.d.signed(op, s.at(max(begun, t.intended)))
	}
	s.request, err = server.appendRequest(s.request[:0], op, s.d.Headers(t.op.Route, t.op.User), trace)
	if err != nil {
		return err
	}
	if c := s.conns[replica]; c != nil {
		if c.Idle() < staleAfter || !c.Stale() {
			return nil
		}
		s.drop(replica)
	}
	ctx, cancel := context.WithDeadline(ctx, s.at(begun+t.timeLimit()))
	defer cancel()
	c, err := server.Dial(ctx)
	if err != nil {
		return err
	}
	s.conns[replica] = c
	s.d.conns.add(c)
	return nil
}

// at converts nanoseconds since the run's zero to a time.
func (s *sender) at(ns int64) time.Time { return s.d.Zero.Add(time.Duration(ns)) }

// timeLimit is how long the client waits for this attempt.
func (t *attemptPlan) timeLimit() int64 {
	if t.settle {
		return max(t.op.DeadlineNS, int64(patience))
	}
	return t.op.DeadlineNS
}

// deadline is when the client stops waiting for this attempt, and the cause to record then. The operation's deadline counts from the beginning, with
// the time to connect. A planned early hang-up counts from sending, so that the request was sent when the client hangs up.
func (t *attemptPlan) deadline(begun, sent int64) (until int64, cause string) {
	deadline := begun + t.timeLimit()
	if g := t.op.GiveUpNS; g > 0 && t.n == 1 && sent+g < deadline {
		return sent + g, history.CauseGaveUp
	}
	return deadline, history.CauseTimeout
}

// send writes the request to the connection. After an error nothing was sent. A request that was sent in part counts as sent: the connection is
// broken then, and receive returns the error.
func (s *sender) send(ctx context.Context, replica int, deadline time.Time) error {
	if err := s.setDeadline(ctx, replica, deadline); err != nil {
		return err
	}
	c := s.conns[replica]
	n, err := c.Send(s.request)
	if err != nil && n == 0 && c.Plain {
		s.drop(replica)
		return err
	}
	return nil
}

// setDeadline sets the deadline of the connection. After an error the connection is closed.
func (s *sender) setDeadline(ctx context.Context, replica int, deadline time.Time) error {
	if err := s.conns[replica].SetDeadline(deadline); err != nil {
		s.drop(replica)
		return err
	}
	if err := ctx.Err(); err != nil { // checked last: the new deadline may have replaced that of an interrupt
		s.drop(replica)
		return err
	}
	return nil
}

// receive reads the answer. After an error the connection is closed.
func (s *sender) receive(ctx context.Context, replica int, method string) (answer, error) {
	whole, err := s.conns[replica].Receive(method)
	if err != nil || whole.Closes {
		s.drop(replica)
	}
	if err != nil {
		return answer{}, err
	}
	return s.answers.take(whole, &s.d.Contract), nil
}

// findCause names why an attempt failed. timeout is the cause of a passed deadline.
func findCause(ctx context.Context, err error, timeout string) string {
	var op *net.OpError
	switch {
	case ctx.Err() != nil:
		return history.CauseInterrupted
	case errors.Is(err, os.ErrDeadlineExceeded) || errors.Is(err, context.DeadlineExceeded):
		return timeout
	case errors.As(err, &op) && op.Op == "dial":
		if op.Timeout() {
			return history.CauseTimeout
		}
		return history.CauseRefused
	case errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF),
		errors.Is(err, syscall.ECONNRESET) || errors.Is(err, syscall.EPIPE) || errors.Is(err, net.ErrClosed):
		return history.CauseReset
	}
	return history.CauseOther
}

// finish records an attempt that has ended, and says what its answer means.
func (s *sender) finish(t *attemptPlan, a *history.Attempt) contract.Answer {
	a.DoneNS = s.d.now()
	var read contract.Reading
	if a.Outcome == history.Returned {
		got := contract.Received{Route: t.op.ControlRoute(), Status: a.Status, Marked: a.Marked, Headers: a.Headers, Body: a.Body}
		if read = s.d.Contract.Read(got); contract.RateLimited(a.Status, read.Answer) {
			s.d.meter.slowDown(retryAfter(a))
		}
	}
	meaning := read.Answer
	for _, observe := range s.d.observers {
		observe(t.op, a, read)
	}
	s.history.Attempt(a)

	// Retries after the workload are not part of its latencies. Lost attempts have their own group: they show only how long the client waited.
	switch {
	case t.settle || a.Outcome == history.Unsent || a.Outcome == history.Cut:
	case a.Outcome == history.Lost:
		s.recordTimes("lost", a)
	default:
		s.recordTimes(stats.All, a)
		s.recordTimes(s.group(t.op.Route, string(meaning)), a)
	}
	return meaning
}

func (s *sender) recordTimes(group string, a *history.Attempt) {
	s.latency.Record(stats.Series{Group: group, Kind: stats.Response}, time.Duration(a.DoneNS-a.IntendedNS))
	s.latency.Record(stats.Series{Group: group, Kind: stats.Service}, time.Duration(a.DoneNS-max(a.SentNS, a.LastByteNS)))
}

func (s *sender) group(route, answer string) string {
	g, ok := s.groups[[2]string{route, answer}]
	if !ok {
		g = strings.TrimSpace(route + " " + answer)
		s.groups[[2]string{route, answer}] = g
	}
	return g
}

// retryAfter reads the header. A date counts only for a rate limit: a fault may have moved the server's clock.
func retryAfter(a *history.Attempt) time.Duration {
	if a.Status == http.StatusTooManyRequests {
		return throttle.RetryAfter(a.RetryAfter)
	}
	s, err := strconv.ParseUint(a.RetryAfter, 10, 16)
	if err != nil {
		return 0
	}
	return time.Duration(s) * time.Second
}
