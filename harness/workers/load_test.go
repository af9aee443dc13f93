//go:build live

package workers

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

func TestAFailedWorkerEndsARunAsUnreachable(t *testing.T) {
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	defer cluster.Stop()
	var working sync.WaitGroup
	defer working.Wait()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	dsn := cluster.DSN("postgres")
	working.Go(func() {
		_ = queue.Work(ctx, dsn, sharedConfig(target.Target{}), func() {}, func(context.Context, queue.Task) (any, error) {
			return nil, errors.New("no space left")
		})
	})
	send, err := Load(ctx, dsn, target.Target{})
	if err != nil {
		t.Fatal(err)
	}
	_, err = send(ctx, loadgen.Config{Zero: time.Now()}, &workload.Plan{})
	if !errors.As(err, new(*queue.FailedError)) || !errors.Is(err, testbed.ErrUnreachable) {
		t.Errorf("the run ends with: %v", err)
	}
}

// queueOf starts a queue with one worker that answers each share, and returns its coordinator with two shares in it.
func queueOf(t *testing.T, answer sentShare) *queue.Coordinator {
	t.Helper()
	cluster, err := postgres.Start(t.Context(), postgres.Options{Fast: true})
	if err != nil {
		t.Fatal(err)
	}
	dsn, same := cluster.DSN("postgres"), sharedConfig(target.Target{})
	var working sync.WaitGroup
	working.Go(func() {
		_ = queue.Work(t.Context(), dsn, same, func() {}, func(context.Context, queue.Task) (any, error) { return answer, nil })
	})
	t.Cleanup(func() {
		working.Wait()
		_ = cluster.Stop()
	})
	q, err := queue.NewCoordinator(t.Context(), dsn, same, nil, 1)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = q.Close(t.Context()) })
	if err := errors.Join(q.Add(t.Context(), 1, nil), q.Add(t.Context(), 2, nil)); err != nil {
		t.Fatal(err)
	}
	return q
}

func TestSharesThatOneWorkerSendsInTurnDoNotMakeARate(t *testing.T) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	recorded, measured := filepath.Join(t.TempDir(), "history"), filepath.Join(t.TempDir(), "latency")
	writer, err := history.Create(recorded)
	check(err)
	check(writer.Close(), stats.WriteLog(measured, &stats.Set{}))
	answer := sentShare{Worker: "the only one"}
	answer.History, err = os.ReadFile(recorded)
	check(err)
	answer.Latency, err = os.ReadFile(measured)
	check(err)
	writer, err = history.Create(recorded)
	check(err)
	defer writer.Close()

	c := loadgen.Config{Writer: writer, Plan: workload.Traffic{Phases: []workload.Phase{{Loop: workload.Open}}}}
	got, err := collect(t.Context(), queueOf(t, answer), 2, c)
	if err != nil || len(got.Doubts) != 1 || !strings.Contains(got.Doubts[0], "planned rate") {
		t.Errorf("doubts: %q, %v", got.Doubts, err)
	}
}
