package workers

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/base/linger"
	"github.com/idemstorm/idemstorm/harness/internal/base/stats"
	"github.com/idemstorm/idemstorm/harness/internal/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/internal/command/queue"
	"github.com/idemstorm/idemstorm/harness/internal/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/internal/engine/workload"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/probe/run"
	"github.com/idemstorm/idemstorm/harness/internal/provider/webhook"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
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
		if err := q.Add(ctx, n+1, sharedPart{load, share}); err != nil {
			return out, err
		}
	}
	if c.Progress != nil {
		c.Progress.Phase(fmt.Sprintf("load from %d workers", shares), int64(shares))
		defer c.Progress.Done()
	}
	out.Latency = &stats.Set{}
	for range shares {
		var sent sentShare
		n, err := q.Answer(ctx, &sent)
		if err != nil {
			return out, fmt.Errorf("share %d of %d of the load: %w; nobody knows what it has sent, so run again with another seed", n, shares, err)
		}
		out.Doubts = append(out.Doubts, sent.Doubts...)
		if c.Progress != nil {
			c.Progress.Add(1)
		}
		if err := addShare(sent, c.Writer, out.Latency); err != nil {
			return out, fmt.Errorf("share %d of %d of the load: %w", n, shares, err)
		}
	}
	return out, nil
}

// sharedPart is one task of a load.
type sharedPart struct {
	sharedLoad
	Plan workload.Share `json:"plan"`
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

// sendShare sends a share for a coordinator.
func sendShare(ctx context.Context, task queue.Task) (sent sentShare, err error) {
	var part sharedPart
	if err := task.Body(&part); err != nil {
		return sent, err
	}
	folder, err := tempdir.New("idemstorm-share-")
	if err != nil {
		return sent, err
	}
	defer func() { err = errors.Join(err, folder.Remove()) }()
	recorded, measured := filepath.Join(folder.Path, run.FileHistory), filepath.Join(folder.Path, run.FileLatency)
	writer, err := history.Create(recorded)
	if err != nil {
		return sent, err
	}
	zero, err := task.Local(ctx, part.Zero)
	if err != nil {
		return sent, errors.Join(err, writer.Close())
	}
	type caller struct {
		endpoint string
		user     int64
	}
	headers := map[caller]string{}
	for _, h := range part.Headers {
		headers[caller{h.Endpoint, h.User}] = h.Lines
	}
	ctx, stop := task.Context(ctx)
	defer stop()
	healed := make(chan struct{})
	released := error(nil)
	go func() {
		defer close(healed)
		released = task.AwaitRelease(ctx)
	}()
	out, err := loadgen.Run(ctx, loadgen.Config{
		Plan: part.Plan.Traffic(), Targets: part.Targets, KeyHeader: part.KeyHeader, KeyPlaced: part.KeyPlaced, Traces: part.Traces, Contract: part.Contract,
		Headers: func(endpoint string, user int64) string { return headers[caller{endpoint, user}] },
		Writer:  writer, Zero: zero, Healed: healed, Settle: part.Settle, Limits: part.Limits, MaxLate: part.MaxLate,
		Webhook: part.Webhook,
	})
	if <-healed; linger.Overdue(ctx) != nil { // its requests were sent, so no other worker can take the share
		released, out.Doubts = nil, append(out.Doubts, "a worker was stopped before it had sent its share")
	}
	if err = errors.Join(err, released, writer.Close()); err != nil {
		return sent, err
	}
	if err := stats.WriteLog(measured, out.Latency); err != nil {
		return sent, err
	}
	sent.Doubts = out.Doubts
	if sent.History, err = os.ReadFile(recorded); err != nil {
		return sent, err
	}
	sent.Latency, err = os.ReadFile(measured)
	return sent, err
}
