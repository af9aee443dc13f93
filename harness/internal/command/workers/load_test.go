//go:build live

package workers

import (
	"context"
	"errors"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/command/queue"
	"github.com/idemstorm/idemstorm/harness/internal/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/internal/engine/workload"
	"github.com/idemstorm/idemstorm/harness/internal/store/server/postgres"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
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
		_ = queue.Work(ctx, dsn, sharedConfig(target.Target{}), func(context.Context, queue.Task) (any, error) {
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
