package rediswire_test

import (
	"bufio"
	"context"
	"fmt"
	"net"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
)

// script is a controller that records every command, and does to it what act says.
type script struct {
	act func(*rediswire.Command) wire.Action

	mu    sync.Mutex // guards what follows
	seen  []string
	ended []string
}

func (s *script) Decide(_ context.Context, c *rediswire.Command) wire.Action {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.seen = append(s.seen, c.String())
	if s.act == nil {
		return wire.Action{}
	}
	return s.act(c)
}

func (s *script) Ended(c *rediswire.Command, o rediswire.Outcome) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended = append(s.ended, fmt.Sprintf("%s: %s %s", c.Name(), o.End, o.Reply))
}

// After a reply that the proxy cannot read, everything passes as it comes, and nobody waits for a reply that will never be seen.
func TestAReplyThatIsNoRESPPasses(t *testing.T) {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer listener.Close()
	go func() {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		defer conn.Close()
		for in := bufio.NewScanner(conn); in.Scan(); {
			fmt.Fprintf(conn, "@%s\r\n", in.Text())
		}
	}()
	proxy, err := rediswire.Listen(rediswire.Options{Upstream: listener.Addr().String(), Follow: true})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	if err := proxy.SetController(&script{}); err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", proxy.Addr())
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close()
	if err := conn.SetDeadline(time.Now().Add(time.Minute)); err != nil {
		t.Fatal(err)
	}
	for in, words := bufio.NewReader(conn), []string{"one", "two", "three"}; len(words) > 0; words = words[1:] {
		fmt.Fprintf(conn, "%s\r\n", words[0])
		if line, err := in.ReadString('\n'); line != "@"+words[0]+"\r\n" {
			t.Fatalf("%s is answered %q, %v", words[0], line, err)
		}
	}
}
