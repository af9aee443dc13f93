//go:build live

package queue

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"go.uber.org/goleak"

	"github.com/idemstorm/idemstorm/harness/base/linger"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

var dsn string

const digest, token = "0123456789abcdef", "made-up-token"

var same = NewSharedConfig("v1.2.3", digest, map[string]string{"TOKEN": token})

// With this variable, the test binary is a worker that never finishes a task.
const hangs = "IDEMSTORM_TEST_QUEUE"

func TestMain(m *testing.M) {
	if queue := os.Getenv(hangs); queue != "" {
		err := Work(context.Background(), queue, same, func() {}, func(context.Context, Task) (any, error) {
			fmt.Println("begun")
			select {}
		})
		fmt.Println(err)
		os.Exit(1)
	}
	os.Exit(func() int {
		cluster, err := postgres.Start(context.Background(), postgres.Options{Fast: true})
		if err != nil {
			panic(err)
		}
		defer func() {
			if err := cluster.Stop(); err != nil {
				panic(err)
			}
		}()
		dsn = cluster.DSN("postgres")
		return m.Run()
	}())
}

// newQueue returns a queue that only one test uses.
func newQueue(t *testing.T) string {
	t.Helper()
	database, err := postgres.CreateOnServer(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := database.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return database.DSN()
}

func coordinate(t *testing.T, queue string) *Coordinator {
	t.Helper()
	c, err := NewCoordinator(t.Context(), queue, same, "setup", 3)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := c.Close(context.Background()); err != nil {
			t.Error(err)
		}
	})
	return c
}

// start starts a worker that ends with the test, or earlier by itself.
func start(t *testing.T, queue string, terms SharedConfig, do func(Task) (any, error)) (ended <-chan error) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	var running sync.WaitGroup
	running.Go(func() {
		done <- Work(ctx, queue, terms, func() {}, func(_ context.Context, task Task) (any, error) { return do(task) })
	})
	t.Cleanup(func() { cancel(); running.Wait() })
	return done
}

func echo(task Task) (any, error) {
	var setup, body string
	err := errors.Join(task.Setup(&setup), task.Body(&body))
	return setup + " " + body, err
}

func TestEveryTaskIsAnsweredOnce(t *testing.T) {
	t.Cleanup(func() { goleak.VerifyNone(t, goleak.IgnoreCurrent()) })
	queue := newQueue(t)
	for range 3 {
		start(t, queue, same, echo)
	}
	c := coordinate(t, queue)
	want := map[int]string{}
	for n := range 50 {
		want[n] = fmt.Sprintf("setup task %d with a zero byte: \x00", n)
		if err := c.Add(t.Context(), n, strings.TrimPrefix(want[n], "setup ")); err != nil {
			t.Fatal(err)
		}
	}
	for len(want) > 0 {
		var got string
		n, err := c.Answer(t.Context(), &got)
		if err != nil {
			t.Fatal(err)
		}
		if got != want[n] {
			t.Fatalf("task %d: %q, want %q", n, got, want[n])
		}
		delete(want, n)
	}
}

func TestTheTaskOfAKilledOrStoppedWorkerIsGivenToAnother(t *testing.T) {
	for _, signal := range []syscall.Signal{syscall.SIGKILL, syscall.SIGSTOP} {
		t.Run(signal.String(), func(t *testing.T) { expectAnswerAfter(t, signal) })
	}
}

func expectAnswerAfter(t *testing.T, signal syscall.Signal) {
	queue := newQueue(t)
	c := coordinate(t, queue)
	if err := c.Add(t.Context(), 1, "task"); err != nil {
		t.Fatal(err)
	}
	worker := exec.Command(os.Args[0])
	worker.Env = append(os.Environ(), hangs+"="+queue)
	output, err := worker.StdoutPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := worker.Start(); err != nil {
		t.Fatal(err)
	}
	said := make([]byte, 6)
	if _, err := output.Read(said); err != nil || string(said) != "begun\n" {
		t.Errorf("the worker says %q, %v", said, err)
	}
	defer worker.Wait()
	defer worker.Process.Kill()
	if err := worker.Process.Signal(signal); err != nil {
		t.Fatal(err)
	}
	start(t, queue, same, echo)
	var got string
	if n, err := c.Answer(t.Context(), &got); n != 1 || err != nil || got != "setup task" {
		t.Errorf("answer %d: %q, %v", n, got, err)
	}
}

func TestATaskThatFailsThreeTimesIsReportedAndTheOthersGoOn(t *testing.T) {
	queue := newQueue(t)
	c := coordinate(t, queue)
	var tried int
	start(t, queue, same, func(task Task) (any, error) {
		if text, err := echo(task); err != nil || text != "setup bad" {
			return text, err
		}
		tried++
		return nil, fmt.Errorf("the server did not start (%d)", tried)
	})
	for n, body := range []string{"bad", "good"} {
		if err := c.Add(t.Context(), n, body); err != nil {
			t.Fatal(err)
		}
	}
	var got string
	if n, err := c.Answer(t.Context(), &got); n != 1 || err != nil || got != "setup good" {
		t.Errorf("answer %d: %q, %v", n, got, err)
	}
	_, err := c.Answer(t.Context(), &got)
	if failed := (*FailedError)(nil); !errors.As(err, &failed) || failed.Number != 0 || failed.Why != "the server did not start (3)" || tried != 3 {
		t.Errorf("after %d attempts: %v", tried, err)
	}
}

func TestAWorkerWithOtherTermsIsRefusedAndLosesNothing(t *testing.T) {
	for name, terms := range map[string]SharedConfig{
		"version": NewSharedConfig("v1.2.4", digest, nil), "target file": NewSharedConfig(same.Version, "fedcba9876543210", nil),
		"values of TOKEN": NewSharedConfig(same.Version, digest, map[string]string{"TOKEN": "another"}),
	} {
		t.Run(name, func(t *testing.T) {
			queue := newQueue(t)
			c := coordinate(t, queue)
			if err := c.Add(t.Context(), 1, "task"); err != nil {
				t.Fatal(err)
			}
			refused := start(t, queue, terms, echo)
			if err := <-refused; !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), name) {
				t.Errorf("the worker ended with %v", err)
			}
			start(t, queue, same, echo)
			var got string
			if n, err := c.Answer(t.Context(), &got); n != 1 || err != nil {
				t.Errorf("answer %d: %q, %v", n, got, err)
			}
		})
	}
}

func TestNobodyWorksForACoordinatorThatDied(t *testing.T) {
	queue := newQueue(t)
	dead, err := NewCoordinator(t.Context(), queue, same, "dead", 3)
	if err != nil {
		t.Fatal(err)
	}
	if err := dead.Add(t.Context(), 1, "task"); err != nil {
		t.Fatal(err)
	}
	if err := dead.client.StopAndCancel(t.Context()); err != nil {
		t.Fatal(err)
	}
	dead.close() // its task stays in the queue, before that of the next one

	c := coordinate(t, queue)
	if err := c.Add(t.Context(), 1, "task"); err != nil {
		t.Fatal(err)
	}
	start(t, queue, same, func(task Task) (any, error) {
		text, err := echo(task)
		if text != "setup task" {
			t.Errorf("the worker got %q", text)
		}
		return text, err
	})
	var got string
	if n, err := c.Answer(t.Context(), &got); n != 1 || err != nil || got != "setup task" {
		t.Errorf("answer %d: %q, %v", n, got, err)
	}
}

func TestAWorkerThatIsToldToEndGivesALongTaskBack(t *testing.T) {
	queue := newQueue(t)
	c := coordinate(t, queue)
	if err := c.Add(t.Context(), 1, "task"); err != nil {
		t.Fatal(err)
	}
	for _, do := range []func(context.Context, Task) (any, error){
		func(ctx context.Context, _ Task) (any, error) {
			<-ctx.Done()
			return nil, context.Cause(ctx)
		},
		func(_ context.Context, task Task) (any, error) { return echo(task) },
	} {
		ctx, terminate := context.WithCancel(t.Context())
		err := Work(linger.WithLimit(ctx), queue, same, func() {}, func(ctx context.Context, task Task) (any, error) {
			terminate()
			return do(ctx, task)
		})
		if terminate(); err != nil {
			t.Fatal(err)
		}
	}
	var got string
	if _, err := c.Answer(t.Context(), &got); err != nil || got != "setup task" {
		t.Errorf("answer %q, %v", got, err)
	}
}

func TestAWorkerThatIsToldToEndFinishesItsTask(t *testing.T) {
	queue := newQueue(t)
	c := coordinate(t, queue)
	if err := c.Add(t.Context(), 1, "task"); err != nil {
		t.Fatal(err)
	}
	ctx, terminate := context.WithCancel(t.Context())
	defer terminate()
	var cancelled error
	err := Work(ctx, queue, same, func() {}, func(ctx context.Context, task Task) (any, error) {
		terminate()
		cancelled = ctx.Err()
		return echo(task)
	})
	if err != nil || cancelled != nil {
		t.Fatalf("the worker ended with %v, the context of its task with %v", err, cancelled)
	}
	var got string
	if _, err := c.Answer(t.Context(), &got); err != nil || got != "setup task" {
		t.Errorf("answer %q, %v", got, err)
	}
}

func TestTheDatabaseGetsNoSecretAndKeepsNoFinishedOrder(t *testing.T) {
	queue := newQueue(t)
	start(t, queue, same, echo)
	c, err := NewCoordinator(t.Context(), queue, same, token, 1)
	if err != nil {
		t.Fatal(err)
	}
	conn, err := pgx.Connect(t.Context(), queue)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	saved := func() []task {
		rows, _ := conn.Query(t.Context(), "SELECT args FROM idemstorm.river_job ORDER BY id")
		all, err := pgx.CollectRows(rows, pgx.RowTo[task])
		if err != nil {
			t.Fatal(err)
		}
		return all
	}
	var got string
	if err := c.Add(t.Context(), 1, token); err != nil {
		t.Fatal(err)
	}
	if _, err := c.Answer(t.Context(), &got); err != nil {
		t.Fatal(err)
	}
	rows := saved()
	if len(rows) != 2 || rows[0].Variables != "TOKEN" || strings.Contains(rows[0].Target, digest) {
		t.Fatalf("the rows of one task: %+v", rows)
	}
	for _, stranger := range []SharedConfig{rows[0].SharedConfig, NewSharedConfig(same.Version, digest, nil)} {
		for _, p := range []packed{rows[0].Setup, rows[0].Body, rows[1].Body} {
			if _, plain := gzip.NewReader(bytes.NewReader(p)); plain == nil || stranger.unpack(p, new(any)) == nil {
				t.Error("a row can be read without the variables")
			}
		}
	}
	if err := c.Close(t.Context()); err != nil || len(saved()) > 0 {
		t.Errorf("%v; left: %+v", err, saved())
	}
}
