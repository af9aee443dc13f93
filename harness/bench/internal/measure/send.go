package measure

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/internal/trace"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// outcome is what became of a request.
type outcome int

const (
	unsent    outcome = iota // its batch ended first
	succeeded                // with any success
	conflict                 // a repeated request got an answer that such a request may get
	refused                  // another 4xx: the service answers so at any load
	failed
)

// sample is one request with its times.
type sample struct {
	slot
	group      int64
	outcome    outcome
	problem    string // of one that was refused, or failed
	wanted     time.Time
	sent, done time.Time
}

func (s sample) answered() bool { return s.outcome == succeeded || s.outcome == conflict }

// response counts from when the request was due, so that a service that falls behind is not spared.
func (s sample) response() time.Duration { return s.done.Sub(s.wanted) }

// sent is the result of a batch.
type sent struct {
	samples []sample      // of each operation
	late    time.Duration // p99 of the generator's own delay; its maximum with few samples
}

// sentTogether is the results of several batches.
type sentTogether map[*batch]sent

// of is the result of an instance that had one batch.
func (all sentTogether) of(in *instance) sent {
	for b, result := range all {
		if b.in == in {
			return result
		}
	}
	return sent{}
}

func (all sentTogether) samples() (list []sample) {
	for _, result := range all {
		list = append(list, result.samples...)
	}
	return list
}

// sendTogether sends batches at the same time.
func sendTogether(ctx context.Context, batches []*batch) (sentTogether, error) {
	zero := time.Now().Add(20 * time.Millisecond) // by then, all have opened their history
	var mu sync.Mutex
	all := sentTogether{}
	return all, each(batches, func(b *batch) error {
		result, err := b.sendAt(ctx, zero)
		mu.Lock()
		defer mu.Unlock()
		all[b] = result
		return err
	})
}

func (b *batch) send(ctx context.Context) (sent, error) { return b.sendAt(ctx, time.Now()) }

// sendAt sends the operations from a time on. An interrupt is an error, but the requests so far are in the tally.
func (b *batch) sendAt(ctx context.Context, zero time.Time) (out sent, err error) {
	if len(b.ops) == 0 {
		return out, nil
	}
	in, t, last := b.in, &b.in.target, b.ops[len(b.ops)-1].ID
	path := filepath.Join(in.dir, fmt.Sprintf("history-%d.jsonl.gz", last))
	writer, err := history.Create(path)
	if err != nil {
		return out, fmt.Errorf("open the history of a measurement: %w", err)
	}
	defer os.Remove(path)
	share := workload.Share{
		Phases: []workload.Phase{{Name: "bench", Loop: b.loop, Clients: b.clients, Bound: workload.Duration(b.bound)}},
		Ops:    [][]history.Operation{b.ops}, Last: last,
	}
	result, err := loadgen.Run(ctx, loadgen.Config{
		Plan: share.Traffic(), Targets: in.bed.URLs(), Headers: t.HeaderLines(in.bed.Accounts), Webhook: t.Webhook, Logins: in.bed.Logins,
		KeyHeader: t.Key.Header, KeyPlaced: t.Key.In != target.KeyInHeader, Contract: in.client.Contract,
		Writer: writer, Zero: zero, Limits: loadgen.Limits{Rate: in.limits.Rate},
	})
	if err := errors.Join(err, writer.Close()); err != nil {
		return out, err
	}
	lateness := stats.Series{Group: stats.All, Kind: stats.Lateness}
	out.late = cmp.Or(result.Latency.Quantile(lateness, 0.99).Value, result.Latency.Summary(lateness).Max)
	if out.samples, err = b.readSamples(path, zero); err != nil {
		return out, fmt.Errorf("read the history of a measurement: %w", err)
	}
	in.sending.Lock()
	defer in.sending.Unlock()
	in.tally.add(*t, b.ops, out.samples)
	return out, ctx.Err()
}

func (b *batch) readSamples(path string, zero time.Time) ([]sample, error) {
	samples := make([]sample, len(b.ops))
	for i, o := range b.ops {
		samples[i] = sample{slot: b.slots[i], group: cmp.Or(o.Group, o.ID)}
	}
	at := func(ns int64) time.Time { return zero.Add(time.Duration(ns)) }
	described := 0
	for event, err := range history.Scan(path) {
		if err != nil {
			return nil, err
		}
		a := event.Attempt
		if a == nil || a.Cause == history.CauseInterrupted && a.Outcome == history.Unsent {
			continue
		}
		i := a.Op - b.ops[0].ID
		s := &samples[i]
		s.wanted, s.sent, s.done = at(a.IntendedNS), at(a.SentNS), at(a.DoneNS)
		s.outcome = b.in.classify(&b.ops[i], s.kind, a)
		if !s.answered() || i == 0 { // logs may repeat the secrets of an answer
			if described++; described <= mostDescribed {
				s.problem = b.in.describe(a)
			}
		}
	}
	return samples, nil
}

// mostDescribed bounds the answers of a batch that are searched for secrets.
const mostDescribed = 100

func (in *instance) classify(o *history.Operation, kind bench.RequestKind, a *history.Attempt) outcome {
	if a.Outcome != history.Returned {
		return failed
	}
	read := in.client.Contract.Read(contract.Received{Route: o.ControlRoute(), Status: a.Status, Marked: a.Marked, Headers: a.Headers, Body: a.Body})
	repeated := kind == bench.ReplayRequest || kind == bench.DuplicateRequest
	clientError := read.Status/100 == 4 && read.Status != http.StatusTooManyRequests
	switch {
	case contract.Success(read.Status):
		return succeeded
	case repeated && (clientError || read.Answer == contract.AnswerTryAgain || read.Answer == contract.AnswerInFlight):
		return conflict
	case clientError && read.Status != http.StatusConflict:
		return refused
	}
	return failed
}

// describe is the beginning of an answer, without its secrets.
func (in *instance) describe(a *history.Attempt) string {
	const shown = 120
	if a.Outcome != history.Returned {
		return "no answer (" + a.Cause + ")"
	}
	secrets := in.target.Redactor()
	secrets.Learn(a)
	text := strings.Join(strings.Fields(history.Text(secrets.JSON(a.Body))), " ")
	return strings.TrimSpace(fmt.Sprintf("%d %s", a.Status, strings.ToValidUTF8(text[:min(len(text), shown)], "")))
}

// latencyOf sums up the samples of one kind.
func latencyOf(kind bench.RequestKind, samples []sample, rounds int) bench.Latency {
	l := bench.Latency{Kind: kind}
	var all []time.Duration
	halves := make([][2][]time.Duration, rounds)
	for _, s := range samples {
		switch {
		case s.kind != kind:
		case !s.answered():
			l.Failed++
			if l.Failure = cmp.Or(l.Failure, s.problem); s.outcome == unsent {
				l.Failure = cmp.Or(l.Failure, "not sent, because earlier requests had no answer yet")
			}
		default:
			if s.outcome == conflict {
				l.Conflicts++
			}
			half := &halves[s.round][len(all)%2]
			*half, all = append(*half, s.response()), append(all, s.response())
		}
	}
	l.Summary = trace.Summary(all)
	l.Summary.Group = string(kind)
	for _, h := range halves {
		l.Rounds = append(l.Rounds, bench.Round{Even: bench.Typical(h[0]), Odd: bench.Typical(h[1]), Typical: bench.Typical(append(h[0], h[1]...))})
	}
	return l
}
