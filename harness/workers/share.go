package workers

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

// errAbandoned keeps a part of a share from being handed in as the whole.
var errAbandoned = errors.New("the run that ordered this share has ended")

// sendShare sends a share for a coordinator.
func sendShare(ctx context.Context, task queue.Task, part sharedPart) (sent sentShare, err error) {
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
	var requests atomic.Int64
	out, err := loadgen.Run(ctx, loadgen.Observing(loadgen.Config{
		Plan: part.Plan.Traffic(), Targets: part.Targets, KeyHeader: part.KeyHeader, KeyPlaced: part.KeyPlaced, Traces: part.Traces, Contract: part.Contract,
		Headers: func(endpoint string, user int64) string { return headers[caller{endpoint, user}] },
		Writer:  writer, Zero: zero, Healed: healed, Settle: part.Settle, Limits: part.Limits, MaxLate: part.MaxLate,
		Webhook: part.Webhook,
	}, func(*history.Operation, *history.Attempt, contract.Reading) { requests.Add(1) }))
	if <-healed; linger.Overdue(ctx) != nil { // its requests were sent, so no other worker can take the share
		released, out.Doubts = nil, append(out.Doubts, "a worker was stopped before it had sent its share")
	} else if ctx.Err() != nil {
		released = errAbandoned
	}
	if err = errors.Join(err, released, writer.Close()); err != nil {
		return sent, err
	}
	if err := stats.WriteLog(measured, out.Latency); err != nil {
		return sent, err
	}
	sent.Doubts, sent.Requests = out.Doubts, requests.Load()
	if sent.History, err = os.ReadFile(recorded); err != nil {
		return sent, err
	}
	sent.Latency, err = os.ReadFile(measured)
	return sent, err
}
