//go:build live

package rediswire_test

import (
	"context"
	"fmt"
	"net"
	"net/textproto"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// refuse makes a server answer writes with an error of its own, and returns the command that ends this.
func refuse(t *testing.T, admin *goredis.Client, code string) (heal []any) {
	ctx := t.Context()
	switch code {
	case "OOM":
		admin.ConfigSet(ctx, "maxmemory", "1")
		return []any{"CONFIG", "SET", "maxmemory", "0"}
	case "READONLY":
		silent, err := new(net.ListenConfig).Listen(ctx, "tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = silent.Close() })
		admin.Do(ctx, "REPLICAOF", "127.0.0.1", silent.Addr().(*net.TCPAddr).Port)
		return []any{"REPLICAOF", "NO", "ONE"}
	case "MISCONF":
		settings := admin.ConfigGet(ctx, "d*").Val()
		if err := os.Mkdir(filepath.Join(settings["dir"], settings["dbfilename"]), 0o700); err != nil {
			t.Fatal(err)
		}
		admin.ConfigSet(ctx, "save", "3600 1")
		admin.BgSave(ctx)
		return []any{"CONFIG", "SET", "save", ""}
	}
	admin.ConfigSet(ctx, "lua-time-limit", "1")
	spinner := client(t, admin.Options().Addr, 2)
	go spinner.Eval(ctx, "for i = 1, 1e11 do end", nil)
	return []any{"SCRIPT", "KILL"}
}

func awaitAnswer(t *testing.T, admin *goredis.Client, prefix string) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	answers := func() bool { return strings.HasPrefix(fmt.Sprint(admin.Set(ctx, "probe", 1, 0).Err()), prefix) }
	if err := process.Poll(ctx, nil, answers); err != nil {
		t.Fatalf("the server never answered %s: %v", prefix, err)
	}
}

// LOADING is left out: a server sends it only while all its data are replaced.
func TestAnInjectedErrorLeavesWhatTheServersOwnLeaves(t *testing.T) {
	for _, code := range []string{"BUSY", "MISCONF", "OOM", "READONLY"} {
		for name, commands := range map[string][][]any{
			"a command":     {{"WATCH", "watched"}, {"INCR", "n"}},
			"a script":      {{"WATCH", "watched"}, {"EVAL", "return redis.call('INCR', KEYS[1])", 1, "n"}},
			"a transaction": {{"WATCH", "watched"}, {"MULTI"}, {"INCR", "n"}, {"EXEC"}},
		} {
			t.Run(code+" at "+name, func(t *testing.T) {
				ctx, server := t.Context(), startServer(t)
				admin := client(t, server.Addr(), 2)
				left := func(addr string, own bool) string {
					conn := redisConn(t, addr)
					last := len(commands) - 1
					for _, command := range commands[:last] {
						conn(command...)
					}
					heal := []any{"PING"}
					if own {
						heal = refuse(t, admin, code)
						awaitAnswer(t, admin, code)
					}
					answer := conn(commands[last]...)
					admin.Do(ctx, heal...)
					awaitAnswer(t, admin, "<nil>")
					admin.Incr(ctx, "watched")
					if !strings.Contains(answer, code) {
						t.Fatalf("got %q, want %s", answer, code)
					}
					// The empty transaction shows whether the key is still watched.
					return fmt.Sprint(strings.HasPrefix(answer, "-EXECABORT"), conn("EXISTS", "n"), conn("MULTI"), conn("EXEC"))
				}
				injecting := follow(t, server, &script{act: func(c *rediswire.Command) wire.Action {
					if c.Name() == "EVAL" || strings.Contains(c.String(), "INCR") {
						return wire.Action{Verb: wire.Fail, Code: code}
					}
					return wire.Action{}
				}})
				if own, injected := left(server.Addr(), true), left(injecting.Addr(), false); own != injected {
					t.Errorf("the server's error leaves %q, and the injected one %q", own, injected)
				}
			})
		}
	}
}

// redisConn sends commands with answers of one line. A client library would close its connection after READONLY.
func redisConn(t *testing.T, addr string) func(...any) string {
	conn, err := textproto.Dial("tcp", addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	return func(args ...any) string {
		line := fmt.Sprint("*", len(args))
		for _, arg := range args {
			line += fmt.Sprintf("\r\n$%d\r\n%v", len(fmt.Sprint(arg)), arg)
		}
		if err := conn.PrintfLine("%s", line); err != nil {
			t.Fatal(err)
		}
		answer, err := conn.ReadLine()
		if err != nil {
			t.Fatal(err)
		}
		return answer
	}
}
