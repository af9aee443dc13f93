//go:build live

package rediswire_test

import (
	"context"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// watcher is a script that only watches.
type watcher struct{ script }

func (*watcher) Passive() {}

func TestClientsNoticeNothingOfAPassiveController(t *testing.T) {
	server := startServer(t)
	cut := &watcher{script{act: func(*rediswire.Command) wire.Action { return wire.Action{Verb: wire.CutBefore} }}}
	want := everything(t, client(t, server.Addr(), 3))
	if got := everything(t, client(t, follow(t, server, cut).Addr(), 3)); got != want {
		t.Errorf("directly:\n%s\nthrough the proxy:\n%s", want, got)
	}
}

// The first command has no reply until the test has seen the others, so the proxy cannot have waited for it.
func TestAPassiveControllerLeavesAPipelineWhole(t *testing.T) {
	server, last := startServer(t), make(chan struct{})
	w := &watcher{script{act: func(c *rediswire.Command) wire.Action {
		if c.Name() == "GET" {
			close(last)
		}
		return wire.Action{}
	}}}
	conn, err := net.Dial("tcp", follow(t, server, w).Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if _, err := io.WriteString(conn, "BLPOP list 0\r\n*3\r\n$3\r\nSET\r\n$1\r\nk\r\n$1\r\nv\r\n*2\r\n$3\r\nGET\r\n$1\r\nk\r\n"); err != nil {
		t.Fatal(err)
	}
	<-last
	if err := client(t, server.Addr(), 2).RPush(t.Context(), "list", "x").Err(); err != nil {
		t.Fatal(err)
	}
	const replies = "*2\r\n$4\r\nlist\r\n$1\r\nx\r\n+OK\r\n$1\r\nv\r\n"
	got := make([]byte, len(replies))
	if _, err := io.ReadFull(conn, got); err != nil || string(got) != replies {
		t.Fatalf("%q, %v", got, err)
	}
	if want := "BLPOP: answered (2 elements)\nSET: answered OK\nGET: answered v"; w.text() != want {
		t.Errorf("recorded:\n%s", w.text())
	}
}

// counter is the least that a recorder does.
type counter struct{ ended atomic.Int64 }

func (*counter) Passive()                                               {}
func (*counter) Decide(context.Context, *rediswire.Command) wire.Action { return wire.Action{} }
func (c *counter) Ended(*rediswire.Command, rediswire.Outcome)          { c.ended.Add(1) }

// BenchmarkPipelines sends pipelines of 16 commands on 8 connections, in turns directly and through a recording proxy. It reports the ratio of
// the rates, and the processor time that the proxy adds to each command.
func BenchmarkPipelines(b *testing.B) {
	const connections, depth, pipelines = 8, 16, 50
	server, err := redis.New(b.Context(), filepath.Join(b.TempDir(), "redis.log"))
	if err == nil {
		err = server.Start(b.Context())
	}
	if err != nil {
		b.Fatal(err)
	}
	defer server.Kill()
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: true})
	if err != nil {
		b.Fatal(err)
	}
	defer proxy.Close()
	_ = proxy.SetController(&counter{})
	var conns [2][connections]net.Conn
	for way, addr := range []string{server.Addr(), proxy.Addr()} {
		for i := range connections {
			if conns[way][i], err = net.Dial("tcp", addr); err != nil {
				b.Fatal(err)
			}
			defer conns[way][i].Close()
		}
	}
	commands := []byte(strings.Repeat(fmt.Sprintf("*3\r\n$3\r\nSET\r\n$16\r\nkey:%012d\r\n$3\r\nxxx\r\n", 1), depth))
	var took, cpu [2]time.Duration
	for b.Loop() {
		for way := range conns {
			began, used := time.Now(), processorTime()
			var wg sync.WaitGroup
			for _, conn := range conns[way] {
				wg.Go(func() {
					replies := make([]byte, depth*len("+OK\r\n"))
					for range pipelines {
						_, _ = conn.Write(commands) // the read reports it
						if _, err := io.ReadFull(conn, replies); err != nil {
							b.Error(err)
						}
					}
				})
			}
			wg.Wait()
			took[way], cpu[way] = took[way]+time.Since(began), cpu[way]+processorTime()-used
		}
	}
	b.ReportMetric(float64(took[0])/float64(took[1]), "of-direct")
	b.ReportMetric(float64(cpu[1]-cpu[0])/float64(b.N*connections*depth*pipelines), "proxy-cpu-ns/command")
}

func processorTime() time.Duration {
	var usage syscall.Rusage
	_ = syscall.Getrusage(syscall.RUSAGE_SELF, &usage)
	return time.Duration(usage.Utime.Nano() + usage.Stime.Nano())
}
