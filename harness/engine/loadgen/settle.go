package loadgen

import (
	"cmp"
	"context"
	"math"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

const (
	// Open operations are retried a few at a time. More are while final answers come quickly, and fewer while retries
	// fail: a slow service, or a busy machine, must not fail for the harness's own requests.
	fewSettlers   = 2
	firstSettlers = 4
	settlers      = 32

	// patience is how long a client waits at least for an answer while it settles a key, even if it hung up early before.
	patience = 5 * time.Second

	// longestUnclear is how long a client asks while it cannot tell whether the answers are final.
	longestUnclear = 2 * time.Second

	// agesAfter is how long a service has to free its blocked keys by itself.
	agesAfter = 500 * time.Millisecond

	// never is when an operation is due that stays open.
	never = math.MaxInt64

	// A key that stays in progress is asked for less often, after each quickRetries attempts, up to slowestRetry times.
	quickRetries, slowestRetry = 100, 9
)

// openList holds the operations that have a key and no final answer. Only these use memory as the run gets longer.
type openList struct {
	mu  sync.Mutex
	ops []openOp
}

type openOp struct {
	op   history.Operation
	n    int   // attempts so far
	due  int64 // when to retry it next
	done bool
	atNS int64 // when the final answer came

	unclearNS int64 // since when its answers have been unclear; 0 if the last one was not
	blocked   bool  // the last answer was a refusal that is not final
	refused   bool  // the last answer may mean "in progress"
}

func (l *openList) add(o history.Operation, attempts int) {
	if o.Key == "" || o.Once {
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.ops = append(l.ops, openOp{op: o, n: attempts})
}

// settle waits until the faults have healed, and retries every open operation until it has a final answer or the time is over.
func (d *driver) settle(ctx context.Context) {
	open := d.open.ops
	slices.SortFunc(open, func(a, b openOp) int { return cmp.Compare(a.op.ID, b.op.ID) })
	wanted := len(open) > 0 && d.Settle.Within > 0
	if wanted && d.Healed != nil {
		select {
		case <-d.Healed:
		case <-ctx.Done():
		}
	}
	if wanted && ctx.Err() == nil {
		d.Writer.Note(history.Note{AtNS: d.now(), Kind: "phase", Text: "settle"})
		end := d.progress.phase("settle", int64(len(open)))
		open = d.retryAll(ctx, open)
		end()
		d.Writer.Note(history.Note{AtNS: d.now(), Kind: "phase-end", Text: "settle"})
	}
	for _, o := range open {
		d.result.Unsettled = append(d.result.Unsettled, o.op.ID)
	}
}

// settling is the state of retryAll.
type settling struct {
	d           *driver
	idle        []*sender
	clients     int   // retries at a time
	began       int64 // like all times here, since the run's zero
	first, last int64 // final answers; 0 before there is one
	queued      bool  // retries had to wait long for each other
	ramped      bool  // a phase was a ramp, which may have left a backlog
	aged        time.Duration
	inVain      bool // the service still refuses a key that has succeeded, so its refusals do not wait for claims to expire
}

// end is when no more retry starts. A service that works through a backlog or a queue of retries, or limits them, gets time while it makes progress.
func (s *settling) end() int64 {
	if s.inVain {
		return s.began
	}
	if s.queued || s.ramped || s.d.meter.refused.Load() {
		return max(s.began, s.last) + int64(s.d.Settle.Within)
	}
	return s.began + int64(s.d.Settle.Within)
}

// retried is the end of one retry.
type retried struct {
	by     *sender
	op     *openOp
	took   time.Duration
	served bool
}

// round retries each operation that is due once.
func (s *settling) round(ctx context.Context, open []openOp) {
	ended, began := make(chan retried), s.d.now()
	running, tried, failed := 0, 0, 0
	await := func() {
		r := <-ended
		running--
		s.idle = append(s.idle, r.by)
		s.queued = s.queued || tried > 1 && time.Duration(s.d.now()-began) >= min(patience, s.d.Settle.Within/2)
		if usual := s.d.Contract.Recovery; r.op.refused && usual > 0 && time.Duration(began-s.began) >= usual && s.d.isCompleted(&r.op.op) {
			s.inVain = true
		}
		if r.op.done {
			s.first, s.last = cmp.Or(s.first, r.op.atNS), r.op.atNS
		}
		switch {
		case r.took >= patience:
			s.clients = max(fewSettlers, s.clients/2)
		case !r.served:
			failed++
		case r.op.done && r.took < patience/2:
			s.clients = min(settlers, s.clients+1)
		}
	}
	for i := range open {
		if open[i].due > began {
			continue
		}
		for running >= s.clients {
			await()
		}
		if ctx.Err() != nil || s.d.now() >= s.end() {
			break
		}
		by := s.idle[0]
		s.idle, running, tried = s.idle[1:], running+1, tried+1
		go func() {
			sent := time.Now()
			served := by.retry(ctx, &open[i])
			ended <- retried{by, &open[i], time.Since(sent), served}
		}()
	}
	for running > 0 {
		await()
	}
	if 2*failed > tried {
		s.clients = max(fewSettlers, s.clients/2)
	}
}

// age doubles the age of the claims that block keys, once no other key has settled for a while. A large step could
// also end the retention of a key.
func (s *settling) age(ctx context.Context, open []openOp) {
	limit := max(s.d.Settle.Within, s.d.Settle.Oldest).Truncate(time.Second)
	if s.d.Settle.Age == nil || s.aged >= limit || s.aged == 0 && time.Duration(s.d.now()-max(s.began, s.last)) < agesAfter {
		return
	}
	var keys, unanswered []string
	for i := range open {
		if o := &open[i]; o.blocked && o.due != never {
			if keys = append(keys, o.op.Key); !s.d.isCompleted(&o.op) {
				unanswered = append(unanswered, o.op.Key)
			}
		}
	}
	if len(keys) > 0 {
		by := min(max(s.aged, 2*time.Second), limit-s.aged)
		s.aged += by
		s.d.Settle.Age(ctx, keys, unanswered, by, s.aged)
	}
}

// retryAll returns the operations that have no final answer in the end.
func (d *driver) retryAll(ctx context.Context, open []openOp) []openOp {
	s := settling{d: d, clients: firstSettlers, began: d.now()}
	s.ramped = slices.ContainsFunc(d.Plan.Phases, func(ph workload.Phase) bool { return ph.RampTo != 0 })
	for range min(settlers, len(open)) {
		sender := d.newSender()
		defer sender.close()
		s.idle = append(s.idle, sender)
	}
	for len(open) > 0 && ctx.Err() == nil && d.now() < s.end() {
		s.round(ctx, open)

		// Sort out what has settled, and wait for the next operation that is due.
		for _, o := range open {
			if o.done {
				d.result.Settled = append(d.result.Settled, FinalAnswer{o.op.ID, o.atNS})
			}
		}
		open = slices.DeleteFunc(open, func(o openOp) bool { return o.done })
		if len(open) > 0 {
			s.age(ctx, open)
			next := slices.MinFunc(open, func(a, b openOp) int { return cmp.Compare(a.due, b.due) })
			if next.due == never || next.due > s.end() && d.meter.refused.Load() {
				break
			}
			d.sleep(ctx, min(next.due, s.end()))
		}
	}
	if s.queued && len(open) == 0 { // no key was stuck, so the judge must not count this time against the service
		d.Writer.Note(history.Note{AtNS: s.last, Kind: history.NoteLate, TookNS: s.last - s.first, Text: "retries waited for each other"})
	}
	slices.SortFunc(d.result.Settled, func(a, b FinalAnswer) int { return cmp.Compare(a.AtNS, b.AtNS) })
	return open
}

// retry makes one more attempt, and sets when the next one is due if this one brought no final answer. It reports whether the service answered without a
// failure of its own.
func (s *sender) retry(ctx context.Context, o *openOp) (served bool) {
	o.n++
	a, meaning := s.attempt(ctx, attemptPlan{op: &o.op, n: o.n, intended: s.d.now(), settle: true})
	final := s.d.isFinal(&o.op, &a, meaning)
	o.blocked = meaning == contract.AnswerRefused || meaning == contract.AnswerInFlight || meaning == contract.AnswerTryAgain
	if o.refused = !final && meaning == contract.AnswerRefused; final {
		o.done, o.atNS = true, a.DoneNS
		s.d.progress.add(1)
		return true
	}
	wait := s.d.Settle.Every * time.Duration(1+min(o.n/quickRetries, slowestRetry))
	limited := contract.RateLimited(a.Status, meaning)
	if o.unclearNS = cmp.Or(o.unclearNS, a.DoneNS); meaning != contract.AnswerUnclear {
		o.unclearNS = 0
	}
	switch asked := retryAfter(&a); {
	case o.unclearNS > 0 && time.Duration(a.DoneNS-o.unclearNS) > longestUnclear:
		o.due = never // the judge asks what that answer means
		return true
	case o.refused && s.d.Settle.Lasting[o.op.Route] == a.Status:
		o.due = never // the same
		return true
	case limited && asked > throttle.Patience:
		o.due = never // the judge says why
		return false
	case limited:
		wait = max(wait, asked)
	case asked > 0:
		wait = min(wait, asked)
	}
	o.due = a.DoneNS + int64(max(wait, time.Millisecond))
	return a.Outcome == history.Returned && a.Status < 500 && !limited
}
