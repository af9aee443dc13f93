//go:build live

package rediswire_test

import (
	"bufio"
	"bytes"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/store/server/redis"
	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

func (s *script) text() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return strings.Join(s.ended, "\n")
}

func startServer(t *testing.T) *redis.Server {
	t.Helper()
	server, err := redis.New(t.Context(), filepath.Join(t.TempDir(), "redis.log"))
	if err != nil {
		t.Fatal(err)
	}
	if err := server.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = server.Kill() })
	return server
}

func follow(t *testing.T, server *redis.Server, c rediswire.Controller) *rediswire.Proxy {
	t.Helper()
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := proxy.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := proxy.SetController(c); err != nil {
		t.Fatal(err)
	}
	return proxy
}

func client(t *testing.T, addr string, protocol int) *goredis.Client {
	t.Helper()
	c := goredis.NewClient(&goredis.Options{Addr: addr, Protocol: protocol, MaxRetries: -1, PoolSize: 1, ReadTimeout: 5 * time.Minute})
	t.Cleanup(func() { _ = c.Close() })
	return c
}

// What a client does through the proxy it does as without it, with a controller and without one, in both versions of the protocol.
func TestClientsNoticeNothingOfTheProxy(t *testing.T) {
	server := startServer(t)
	for _, protocol := range []int{2, 3} {
		for name, c := range map[string]rediswire.Controller{"followed": nil, "controlled": &script{}} {
			t.Run(fmt.Sprintf("%s, version %d", name, protocol), func(t *testing.T) {
				direct := client(t, server.Addr(), protocol)
				through := client(t, follow(t, server, c).Addr(), protocol)
				want, got := everything(t, direct), everything(t, through)
				if want != got {
					t.Errorf("directly:\n%s\nthrough the proxy:\n%s", want, got)
				}
			})
		}
	}
}

// everything sends commands of every kind, and returns the replies as text.
func everything(t *testing.T, c *goredis.Client) string {
	t.Helper()
	ctx := t.Context()
	var out strings.Builder
	do := func(args ...any) {
		reply, err := c.Do(ctx, args...).Result()
		fmt.Fprintf(&out, "%v: %.80v %v\n", args[0], reply, err)
	}
	do("FLUSHALL")
	large := strings.Repeat("x\r\n", 1<<20)
	for _, args := range [][]any{
		{"SET", "k", "v", "NX", "PX", 100_000},
		{"SET", "k", "w", "NX"},
		{"GET", "none"},
		{"SET", "large", large},
		{"STRLEN", "large"},
		{"GET", "large"},
		{"HSET", "h", "a", "1", "b", "2"},
		{"HGETALL", "h"},
		{"LPUSH", "l", "1", "2"},
		{"LRANGE", "l", 0, -1},
		{"BLPOP", "l", 1},
		{"INCR", "k"},
		{"NOSUCHCOMMAND"},
		{"EVAL", "return {KEYS[1], {1, redis.error_reply('MY error')}, redis.call('GET', KEYS[1])}", 1, "k"},
		{"EVALSHA", strings.Repeat("0", 40), 0},
		{"SET", "empty", ""},
		{"GET", "empty"},
		{"COMMAND", "COUNT"},
	} {
		do(args...)
	}
	pipe := c.Pipeline()
	for i := range 2000 {
		pipe.Incr(ctx, "n")
		pipe.Get(ctx, fmt.Sprint("missing", i))
	}
	replies, err := pipe.Exec(ctx)
	fmt.Fprintln(&out, len(replies), replies[len(replies)-2], err)
	tx, err := c.TxPipelined(ctx, func(p goredis.Pipeliner) error {
		p.Set(ctx, "t", 1, 0)
		p.Incr(ctx, "t")
		return nil
	})
	fmt.Fprintln(&out, tx, err)
	err = c.Watch(ctx, func(tx *goredis.Tx) error {
		return errors.Join(tx.Set(ctx, "t", 5, 0).Err(), func() error {
			_, err := tx.TxPipelined(ctx, func(p goredis.Pipeliner) error { p.Incr(ctx, "t"); return nil })
			return err
		}())
	}, "t")
	fmt.Fprintln(&out, "watched:", err)
	topic := c.Subscribe(ctx, "topic")
	defer topic.Close()
	if _, err := topic.Receive(ctx); err != nil {
		t.Fatal(err)
	}
	c.Publish(ctx, "topic", "hello")
	message, err := topic.ReceiveMessage(ctx)
	if err != nil {
		t.Fatal(err)
	}
	fmt.Fprintln(&out, message.Channel, message.Payload)
	return out.String()
}

func TestACommandIsHeldAndItsReplyKnownFirst(t *testing.T) {
	server := startServer(t)
	s := &script{}
	c := client(t, follow(t, server, s).Addr(), 2)
	ctx := t.Context()
	c.Set(ctx, "lock", "me", 0)
	c.SetNX(ctx, "lock", "you", time.Minute)
	_, _ = c.TxPipelined(ctx, func(p goredis.Pipeliner) error { p.Incr(ctx, "n"); p.Del(ctx, "lock"); return nil })
	var got []string
	for line := range strings.Lines(s.text()) {
		if !strings.HasPrefix(line, "HELLO") && !strings.HasPrefix(line, "CLIENT") {
			got = append(got, strings.TrimSpace(line))
		}
	}
	if want := []string{"SET: answered OK", "SET: answered (nil)", "EXEC: answered (2 elements)"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
	if want := "MULTI; INCR n; DEL lock; EXEC"; s.seen[len(s.seen)-1] != want {
		t.Errorf("%q, want %q", s.seen[len(s.seen)-1], want)
	}
}

// What each action does to the value, and to the client.
func TestEveryActionDoesWhatItSays(t *testing.T) {
	server := startServer(t)
	direct := client(t, server.Addr(), 2)
	for verb, want := range map[wire.ActionKind]struct{ value, err, end string }{
		wire.CutBefore:   {"0", "reset", "unsent"},
		wire.CutAfter:    {"1", "reset", "withheld"},
		wire.CutInFlight: {"?", "reset", "in-flight"},
		wire.Fail:        {"0", "READONLY", "injected"},
		wire.Forward:     {"1", "", "answered"},
	} {
		for _, transaction := range []bool{false, true} {
			name := fmt.Sprintf("%s, transaction %v", verb, transaction)
			t.Run(name, func(t *testing.T) {
				s := &script{act: func(c *rediswire.Command) wire.Action {
					if !strings.Contains(c.String(), "INCR") {
						return wire.Action{}
					}
					return wire.Action{Verb: verb, Code: "READONLY"}
				}}
				c := client(t, follow(t, server, s).Addr(), 2)
				key := strings.ReplaceAll(name, " ", "")
				direct.Set(t.Context(), key, 0, 0)
				var err error
				if transaction {
					_, err = c.TxPipelined(t.Context(), func(p goredis.Pipeliner) error { p.Incr(t.Context(), key); return nil })
				} else {
					err = c.Incr(t.Context(), key).Err()
				}
				if got := fmt.Sprint(err); want.err != "" && !strings.Contains(got, want.err) && !(want.err == "reset" && errors.Is(err, io.EOF)) || want.err == "" && err != nil {
					t.Errorf("the client got %v, want %q", err, want.err)
				}
				if value := direct.Get(t.Context(), key).Val(); want.value != "?" && value != want.value {
					t.Errorf("the value is %s, want %s", value, want.value)
				}
				if !strings.Contains(s.text(), ": "+want.end) {
					t.Errorf("%s lacks %s", s.text(), want.end)
				}
				if verb == wire.Fail { // the connection can be used further
					if err := c.Incr(t.Context(), key+"after").Err(); !strings.Contains(fmt.Sprint(err), "READONLY") {
						t.Error(err)
					}
				}
			})
		}
	}
}

// A held command ends with its client.
func TestAHeldCommandNoticesThatItsClientHasGone(t *testing.T) {
	server := startServer(t)
	held, gone := make(chan struct{}), make(chan struct{})
	proxy := follow(t, server, deciding(func(ctx context.Context) wire.Action {
		close(held)
		<-ctx.Done()
		close(gone)
		return wire.Action{Verb: wire.CutBefore}
	}))
	conn, err := net.Dial("tcp", proxy.Addr())
	if err != nil {
		t.Fatal(err)
	}
	_, _ = conn.Write([]byte("INCR n\r\n"))
	<-held
	conn.Close()
	<-gone
}

type deciding func(ctx context.Context) wire.Action

func (d deciding) Decide(ctx context.Context, _ *rediswire.Command) wire.Action { return d(ctx) }
func (deciding) Ended(*rediswire.Command, rediswire.Outcome)                    {}

// Bytes that are no command pass as they are, and the server answers them.
func TestAStreamThatIsNoRESPPasses(t *testing.T) {
	server := startServer(t)
	answer := func(addr, sent string) string {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		_, _ = conn.Write([]byte(sent))
		_ = conn.SetReadDeadline(time.Now().Add(10 * time.Second))
		line, _ := bufio.NewReader(conn).ReadString('\n')
		return line
	}
	proxy := follow(t, server, &script{})
	for _, sent := range []string{"*1\r\n$x\r\n", "*x\r\n", "PING\r\n", "\r\nPING\r\n", "*1\r\n$4\r\nPING\r\n", "*0\r\nPING\r\n", "*-1\r\nPING\r\n"} {
		if want, got := answer(server.Addr(), sent), answer(proxy.Addr(), sent); want != got {
			t.Errorf("%q is answered %q, and through the proxy %q", sent, want, got)
		}
	}
}

// A server that finds an error says so and closes, while the client still sends. The client must see what was said.
func TestTheLastWordsOfAServerArrive(t *testing.T) {
	server := startServer(t)
	unread, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr()})
	if err != nil {
		t.Fatal(err)
	}
	defer unread.Close()
	for name, addr := range map[string]string{"direct": server.Addr(), "through a proxy": unread.Addr(), "through a proxy that follows": follow(t, server, &script{}).Addr()} {
		conn, err := net.Dial("tcp", addr)
		if err != nil {
			t.Fatal(err)
		}
		defer conn.Close()
		if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
			t.Fatal(err)
		}
		_, err = conn.Write([]byte("*\x00"))
		for err == nil {
			_, err = conn.Write(bytes.Repeat([]byte("A"), 1024))
		}
		if line, _ := bufio.NewReader(conn).ReadString('\n'); !strings.Contains(line, "Protocol error") {
			t.Errorf("%s: the client read %q; want a protocol error", name, line)
		}
	}
}

func BenchmarkRoundTrip(b *testing.B) {
	server, err := redis.New(b.Context(), filepath.Join(b.TempDir(), "redis.log"))
	if err != nil {
		b.Fatal(err)
	}
	if err := server.Start(b.Context()); err != nil {
		b.Fatal(err)
	}
	defer server.Kill()
	for _, c := range []struct {
		name               string
		follow, controlled bool
	}{{"passed", false, false}, {"followed", true, false}, {"controlled", true, true}} {
		proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: c.follow})
		if err != nil {
			b.Fatal(err)
		}
		if c.controlled {
			_ = proxy.SetController(&script{})
		}
		b.Run(c.name, func(b *testing.B) { roundTrips(b, proxy.Addr()) })
		proxy.Close()
	}
	b.Run("direct", func(b *testing.B) { roundTrips(b, server.Addr()) })
}

func roundTrips(b *testing.B, addr string) {
	c := goredis.NewClient(&goredis.Options{Addr: addr, PoolSize: 1})
	defer c.Close()
	for b.Loop() {
		if err := c.Set(b.Context(), "k", "v", 0).Err(); err != nil {
			b.Fatal(err)
		}
	}
}

func TestEncryptedCommandsAreFollowed(t *testing.T) {
	server, seen := startServer(t), &script{}
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: server.Addr(), Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	if err := proxy.SetController(seen); err != nil {
		t.Fatal(err)
	}
	client := goredis.NewClient(&goredis.Options{Addr: proxy.Addr(), TLSConfig: &tls.Config{InsecureSkipVerify: true}})
	defer client.Close()
	if err := client.Set(t.Context(), "key", 1, 0).Err(); err != nil || !strings.Contains(seen.text(), "SET") {
		t.Errorf("%v: %s", err, seen.text())
	}
}

func TestCommandsBesideASubscriptionAreFollowed(t *testing.T) {
	seen := &script{}
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", follow(t, startServer(t), seen).Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	_, _ = io.WriteString(conn, "HELLO 3\r\nSUBSCRIBE a b\r\nINCR n\r\nPUBLISH a hi\r\nUNSUBSCRIBE\r\nECHO done\r\n")
	for lines := bufio.NewScanner(conn); lines.Scan() && lines.Text() != "done"; {
	}
	if got := seen.text(); !strings.Contains(got, "(integer) 1\nPUBLISH") || !strings.HasSuffix(got, " done") {
		t.Errorf("the controller has seen:\n%s", got)
	}
}
