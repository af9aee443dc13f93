package workers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

// sharedLoad tells workers how to send their shares of a plan.
type sharedLoad struct {
	Targets   []string          `json:"targets"`
	Headers   []headerLines     `json:"headers"`
	KeyHeader string            `json:"key_header"`
	KeyPlaced bool              `json:"key_placed"`
	Webhook   webhook.Signer    `json:"webhook,omitzero"`
	Traces    string            `json:"traces"`
	Contract  contract.Contract `json:"contract"`
	Settle    loadgen.Settle    `json:"settle"`
	Limits    loadgen.Limits    `json:"caps"`
	MaxLate   time.Duration     `json:"max_late_ns"`
	Zero      time.Time         `json:"zero"` // see queue.Coordinator.SharedTime
}

type headerLines struct {
	Endpoint string `json:"endpoint"`
	User     int64  `json:"user"`
	Lines    string `json:"lines"`
}

// sentShare is what a worker recorded. Both files are as a run saves them.
type sentShare struct {
	History []byte   `json:"history"`
	Latency []byte   `json:"latency"`
	Doubts  []string `json:"doubts"`

	Requests int64  `json:"requests"`
	Worker   string `json:"worker"`
}

// Load returns what sends the load of a run: the workers of a queue. It waits for the first of them, because the faults of a run do not.
func Load(ctx context.Context, dsn string, t target.Target) (run.Send, error) {
	c, err := queue.NewCoordinator(ctx, dsn, sharedConfig(t), nil, 1)
	if err != nil {
		return nil, err
	}
	send := func(ctx context.Context, c loadgen.Config, plan *workload.Plan) (loadgen.Result, error) {
		result, err := sendShared(ctx, dsn, t, c, plan)
		if err != nil {
			err = lostError{err}
		}
		return result, err
	}
	return send, errors.Join(c.AwaitWorker(ctx), c.Close(ctx))
}

// lostError says that the queue or a worker failed. A run ends with it as with a target that cannot be reached.
type lostError struct{ error }

func (e lostError) Unwrap() []error { return []error{e.error, testbed.ErrUnreachable} }

// DiedError says that a worker died while it sent its share of a load. Nobody knows what it has sent, or what answers it got.
type DiedError struct {
	Share, Of  int
	Repeatable bool           // other workers live, and the caps leave room for more requests
	Left       loadgen.Limits // of the caps, if the dead have sent all that they might
}

func (e *DiedError) Error() string {
	return fmt.Sprintf("a worker died with share %d of %d of the load", e.Share, e.Of)
}

// sendShared is loadgen.Run with the workers of a queue: each sends the operations of some keys. A share is never sent twice, because its requests would be
// duplicates that the plan does not know.
func sendShared(ctx context.Context, dsn string, t target.Target, c loadgen.Config, plan *workload.Plan) (out loadgen.Result, err error) {
	load := sharedLoad{
		Targets: c.Targets, KeyHeader: c.KeyHeader, KeyPlaced: c.KeyPlaced, Traces: c.Traces, Contract: c.Contract, Settle: c.Settle, MaxLate: c.MaxLate,
		Webhook: c.Webhook,
	}
	seen := map[headerLines]bool{}
	for o := range plan.Operations() {
		if h := (headerLines{o.Route, o.User, c.Headers(o.Route, o.User)}); !seen[h] {
			seen[h], load.Headers = true, append(load.Headers, h)
		}
	}
	q, err := queue.NewCoordinator(ctx, dsn, sharedConfig(t), (*sharedExploration)(nil), 1)
	if err != nil {
		return out, err
	}
	defer func() { err = errors.Join(err, q.Close(ctx)) }()
	if err := q.AwaitWorker(ctx); err != nil {
		return out, err
	}
	release, err := q.Hold(ctx)
	if err != nil {
		return out, err
	}
	defer release()
	go func() {
		select {
		case <-c.Healed:
		case <-ctx.Done():
		}
		release()
	}()
	if load.Zero, err = q.SharedTime(ctx, c.Zero); err != nil {
		return out, err
	}
	shares := q.Workers()
	load.Limits = c.Limits.Share(shares)
	for n, share := range plan.Shares(shares) {
		if err := q.Add(ctx, n+1, sharedPart{load, share, n + 1, shares}); err != nil {
			return out, err
		}
	}
	if c.Progress != nil {
		c.Progress.Phase(fmt.Sprintf("load from %d workers", shares), int64(shares))
		defer c.Progress.Done()
	}
	return collect(ctx, q, shares, c)
}

// collect adds the answers to all shares. After a worker's death it still waits for the others, so that the service is
// quiet when it returns.
func collect(ctx context.Context, q *queue.Coordinator, shares int, c loadgen.Config) (out loadgen.Result, err error) {
	out.Latency = &stats.Set{}
	var died *DiedError
	var senders []string
	left := c.Limits
	for range shares {
		var sent sentShare
		n, err := q.Answer(ctx, &sent)
		var failed *queue.FailedError
		switch {
		case err == nil:
			left.Total -= sent.Requests
			err = addShare(sent, c.Writer, out.Latency)
		case !errors.As(err, &failed):
			return out, fmt.Errorf("wait for the shares of the load: %w", err)
		case queue.Died(failed):
			left.Total -= c.Limits.Share(shares).Total
			died, err = &DiedError{Share: n, Of: shares}, nil
		}
		if err != nil {
			return out, fmt.Errorf("share %d of %d of the load: %w", n, shares, err)
		}
		if died != nil && q.Workers() == 0 {
			break
		}
		out.Doubts, senders = append(out.Doubts, sent.Doubts...), append(senders, sent.Worker)
		if c.Progress != nil {
			c.Progress.Add(1)
		}
	}
	if died != nil {
		if died.Left = c.Limits; c.Limits.Total > 0 {
			died.Left = left
		}
		died.Repeatable = q.Workers() > 0 && (c.Limits.Total == 0 || left.Total > 0)
		return out, fmt.Errorf("%w, so this run is not whole, and gets no verdict; run it again", died)
	}
	hasRate := slices.ContainsFunc(c.Plan.Phases, func(ph workload.Phase) bool { return ph.Loop == workload.Open })
	if slices.Sort(senders); hasRate && len(slices.Compact(senders)) < shares {
		out.Doubts = append(out.Doubts, "one worker sent several shares, one after the other, so the service did not get the planned rate; another worker was busy or has died")
	}
	return out, nil
}

// sharedPart is one task of a load.
type sharedPart struct {
	sharedLoad
	Plan   workload.Share `json:"plan"`
	Number int            `json:"number"` // from 1
	Of     int            `json:"of"`
}

// addShare adds what a worker recorded.
func addShare(sent sentShare, to *history.Writer, latency *stats.Set) (err error) {
	folder, err := tempdir.New("idemstorm-share-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	recorded, measured := filepath.Join(folder.Path, run.FileHistory), filepath.Join(folder.Path, run.FileLatency)
	if err := errors.Join(os.WriteFile(recorded, sent.History, 0o600), os.WriteFile(measured, sent.Latency, 0o600)); err != nil {
		return err
	}
	part, err := stats.ReadLog(measured)
	if err != nil {
		return err
	}
	latency.Merge(part)
	return to.Copy(history.Scan(recorded), 0)
}
