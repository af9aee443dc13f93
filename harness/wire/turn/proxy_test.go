package turnwire_test

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"go.mongodb.org/mongo-driver/v2/bson"

	"github.com/idemstorm/idemstorm/harness/wire"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// shouter answers each line in capitals, except those that end with noreply.
func shouter(t *testing.T) (addr string, heard func() []string) {
	t.Helper()
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	var mu sync.Mutex
	var lines []string
	var all sync.WaitGroup
	all.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			all.Go(func() {
				defer conn.Close()
				for r := bufio.NewScanner(conn); r.Scan(); {
					mu.Lock()
					lines = append(lines, r.Text())
					mu.Unlock()
					if !strings.HasSuffix(r.Text(), "noreply") {
						_, _ = io.WriteString(conn, strings.ToUpper(r.Text())+"\n")
					}
				}
			})
		}
	})
	t.Cleanup(func() {
		_ = l.Close()
		all.Wait()
	})
	return l.Addr().String(), func() []string {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(lines)
	}
}

// judge does to each request what its first word says, and records how it ended.
type judge struct {
	mu    sync.Mutex
	ended []string
	held  chan struct{}
}

func (j *judge) Decide(ctx context.Context, r *turnwire.Request) wire.Action {
	word, _, _ := strings.Cut(strings.TrimSpace(string(r.Data)), " ")
	if word == "hold" {
		close(j.held)
		<-ctx.Done()
		return wire.Action{Verb: wire.CutBefore}
	}
	return wire.Action{Verb: map[string]wire.ActionKind{"before": wire.CutBefore, "after": wire.CutAfter, "flight": wire.CutInFlight}[word]}
}

func (j *judge) Ended(r *turnwire.Request, end wire.End, reply []byte) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.ended = append(j.ended, strings.TrimSpace(string(r.Data))+": "+end.String()+" "+strings.TrimSpace(string(reply)))
}

func TestARequestIsHeldForwardedOrCut(t *testing.T) {
	for _, c := range []struct {
		sends, answer, ended string
		arrives              bool
	}{
		{"get a", "GET A", "get a: answered GET A", true},
		{"before b", "", "before b: unsent ", false},
		{"after c", "", "after c: withheld AFTER C", true},
		{"flight d", "", "flight d: in-flight ", true},
		{"hold e", "", "hold e: unsent ", false},
	} {
		t.Run(c.sends, func(t *testing.T) {
			addr, heard := shouter(t)
			proxy, err := turnwire.Listen(turnwire.Options{Upstream: addr, Follow: true})
			if err != nil {
				t.Fatal(err)
			}
			j := &judge{held: make(chan struct{})}
			if err := proxy.SetController(j); err != nil {
				t.Fatal(err)
			}
			client, err := net.Dial("tcp", proxy.Addr())
			if err != nil {
				t.Fatal(err)
			}
			r := bufio.NewReader(client)
			// Nobody answers the first one, so that the next one begins a turn of its own.
			for _, line := range []string{"set x noreply\n", "get x\n"} {
				if _, err := io.WriteString(client, line); err != nil {
					t.Fatal(err)
				}
				if line == "get x\n" {
					if answer, err := r.ReadString('\n'); err != nil || answer != "GET X\n" {
						t.Fatalf("%q %v", answer, err)
					}
				}
			}
			if _, err := io.WriteString(client, c.sends+"\n"); err != nil {
				t.Fatal(err)
			}
			if strings.HasPrefix(c.sends, "hold") {
				<-j.held
				_ = client.Close()
			} else if answer, err := r.ReadString('\n'); strings.TrimSpace(answer) != c.answer || (c.answer == "") != (err != nil) {
				t.Errorf("the client reads %q, %v", answer, err)
			}
			_ = client.Close()
			if err := proxy.Close(); err != nil && !errors.Is(err, net.ErrClosed) {
				t.Error(err)
			}
			if last := j.ended[len(j.ended)-1]; last != c.ended {
				t.Errorf("it ended as %q, want %q", last, c.ended)
			}
			if c.arrives != slices.Contains(heard(), c.sends) && c.sends != "flight d" { // nobody knows whether that one arrives
				t.Errorf("the server has heard %q", heard())
			}
		})
	}
}

// mongo makes a message of MongoDB as its drivers do.
func mongo(t *testing.T, command bson.D, documents ...bson.D) []byte {
	t.Helper()
	encode := func(d bson.D) []byte {
		data, err := bson.Marshal(d)
		if err != nil {
			t.Fatal(err)
		}
		return data
	}
	message := append(make([]byte, 20), 0)
	message = append(message, encode(command)...)
	if len(documents) > 0 {
		sequence := append(make([]byte, 4), "documents\x00"...)
		for _, d := range documents {
			sequence = append(sequence, encode(d)...)
		}
		binary.LittleEndian.PutUint32(sequence, uint32(len(sequence)))
		message = append(append(message, 1), sequence...)
	}
	binary.LittleEndian.PutUint32(message, uint32(len(message)))
	binary.LittleEndian.PutUint32(message[12:], 2013)
	return message
}

func TestWhatARequestMeansIsRead(t *testing.T) {
	insert := mongo(t, bson.D{{Key: "insert", Value: "payments"}, {Key: "$db", Value: "shop"}}, bson.D{{Key: "key", Value: "abc"}, {Key: "amount", Value: 5}})
	find := mongo(t, bson.D{{Key: "find", Value: "payments"}, {Key: "filter", Value: bson.D{{Key: "key", Value: "abc"}}}, {Key: "$db", Value: "shop"}})
	for _, c := range []struct {
		data string
		want turnwire.Meaning
	}{
		{"get lock:7f3a-11\r\n", turnwire.Meaning{Text: "get lock:7f3a-11", Form: "get lock:?", Reads: true}},
		{"add lock:7f3a-11 0 30 5\r\ntaken\r\n", turnwire.Meaning{Text: "add lock:7f3a-11 0 30 5 taken", Form: "add lock:? ? ? ?", Key: "lock:7f3a-11", Lives: 30 * time.Second}},
		{"delete lock:7f3a-11 noreply\r\n", turnwire.Meaning{Text: "delete lock:7f3a-11 noreply", Form: "delete lock:? noreply", Quiet: true}},
		{"version\r\n", turnwire.Meaning{Text: "version", Form: "version", Setup: true}},
		{"\r\n", turnwire.Meaning{Text: "an empty line", Setup: true}},
		{string(insert), turnwire.Meaning{Text: `insert payments documents {"key":"abc","amount":5}`, Form: "insert payments {key, amount}"}},
		{string(find), turnwire.Meaning{Text: `find payments filter {"key":"abc"}`, Form: "find payments filter {key}", Reads: true}},
		{string(mongo(t, bson.D{{Key: "hello", Value: 1}})), turnwire.Meaning{Text: "hello 1", Form: "hello", Setup: true}},
		{"\x01\x00\x00\x02UPDATE accounts\x00\x01\x9f", turnwire.Meaning{Text: "UPDATE accounts", Form: "UPDATE accounts"}},
		{"\x01\x02\xff", turnwire.Meaning{}},
	} {
		if got := turnwire.Read([]byte(c.data)); got != c.want {
			t.Errorf("%q:\n got %+v\nwant %+v", c.data, got, c.want)
		}
	}
}

func FuzzRead(f *testing.F) {
	f.Add([]byte("get a\r\n"))
	f.Add([]byte("\x1a\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00\x00\x00\x00\x00\x00\x05\x00\x00\x00\x00"))
	f.Fuzz(func(_ *testing.T, data []byte) { turnwire.Read(data) })
}
