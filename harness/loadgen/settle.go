package loadgen

import (
	"cmp"
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/idemstorm/idemstorm/harness/history"
)

const (
	// settlers is how many open operations are retried at a time. While most retries fail, fewer and fewer are: a service that is overloaded, or a
	// machine that is busy, must not fail for the harness's own requests.
	settlers    = 32
	fewSettlers = 2

	// patience is how long a client waits at least for an answer while it settles a key, even if it hung up early before.
	patience = 5 * time.Second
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
}

func (l *openList) add(o history.Operation, attempts int) {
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

// retryAll returns the operations that have no final answer in the end.
func (d *driver) retryAll(ctx context.Context, open []openOp) []openOp {
	within, cancel := context.WithTimeout(ctx, d.Settle.Within)
	defer cancel()
	senders := make([]*sender, min(settlers, len(open)))
	for i := range senders {
		senders[i] = d.newSender()
		defer senders[i].close()
	}
	clients := len(senders)
	for len(open) > 0 && within.Err() == nil {
		// Retry each operation that is due once.
		var tried, failed atomic.Int64
		queue := make(chan *openOp)
		var wg sync.WaitGroup
		for _, s := range senders[:clients] {
			wg.Go(func() {
				for o := range queue {
					tried.Add(1)
					if !s.retry(ctx, o) {
						failed.Add(1)
					}
				}
			})
		}
		now := d.now()
		for i := range open {
			if open[i].due > now {
				continue
			}
			select {
			case queue <- &open[i]:
			case <-within.Done():
			}
		}
		close(queue)
		wg.Wait()
		if 2*failed.Load() > tried.Load() {
			clients = min(clients, max(fewSettlers, clients/2))
		} else {
			clients = min(len(senders), 2*clients)
		}

		// Sort out what has settled, and wait for the next operation that is due.
		for _, o := range open {
			if o.done {
				d.result.Settled = append(d.result.Settled, FinalAnswer{o.op.ID, o.atNS})
			}
		}
		open = slices.DeleteFunc(open, func(o openOp) bool { return o.done })
		if len(open) > 0 {
			next := slices.MinFunc(open, func(a, b openOp) int { return cmp.Compare(a.due, b.due) })
			d.sleep(within, next.due)
		}
	}
	slices.SortFunc(d.result.Settled, func(a, b FinalAnswer) int { return cmp.Compare(a.AtNS, b.AtNS) })
	return open
}

// retry makes one more attempt, and sets when the next one is due if this one brought no final answer. It reports whether the service answered without a
// failure of its own.
func (s *sender) retry(ctx context.Context, o *openOp) (served bool) {
	o.n++
	a, meaning := s.attempt(ctx, attemptPlan{op: &o.op, n: o.n, intended: s.d.now(), settle: true})
	if a.Outcome == history.Returned && meaning.Final() {
		o.done, o.atNS = true, a.DoneNS
		s.d.progress.add(1)
		return true
	}
	wait := s.d.Settle.Every
	if asked := retryAfter(&a); asked > 0 {
		wait = min(wait, asked)
	}
	o.due = a.DoneNS + int64(max(wait, time.Millisecond))
	return a.Outcome == history.Returned && a.Status < 500
}
