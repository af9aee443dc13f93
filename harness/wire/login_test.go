package wire_test

import (
	"errors"
	"io"
	"net"
	"os"
	"runtime"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

const (
	// largestInput bounds what each side sends in one try (bytes).
	largestInput = 4 << 10
	// mostMemory is what a proxy may allocate for it, whatever sizes the input announces.
	mostMemory = 8 << 20

	tlsRecord = "\x16\x03\x01\x00\x04\x01\xff\xff\xff"
)

type proxy interface {
	Addr() string
	Close() error
}

func FuzzMySQLLogIn(f *testing.F) {
	packet := func(sequence byte, payload string) string {
		return string([]byte{byte(len(payload)), 0, 0, sequence}) + payload
	}
	greeting := packet(0, "\x0a9.6.0\x00"+strings.Repeat("\xff", 44))
	reply := packet(1, "\x01\x82\x08\x00user")
	f.Add(reply+packet(3, "\x12proof"), greeting+packet(2, "\xfeplugin\x00")+packet(4, "\x00\x00\x00"))
	f.Add(packet(1, "\x01\x8a\x08\x00")+tlsRecord, greeting)
	f.Add("\xff\xff\xff\x01", greeting)
	f.Add(reply+"\xff\xff\xff\x03", greeting+"\xff\xff\xff\x02")
	f.Add("", packet(0, "\xff\x10\x04Too many connections"))
	f.Add(packet(1, ""), packet(0, ""))
	fuzzLogIn(f, func(o wire.FollowOptions) (proxy, error) { return mysqlwire.Listen(o) })
}

func FuzzPostgresLogIn(f *testing.F) {
	const startup = "\x00\x00\x00\x10\x00\x03\x00\x00user\x00a\x00\x00"
	f.Add(startup+"p\x00\x00\x00\x06x\x00", "R\x00\x00\x00\x08\x00\x00\x00\x00Z\x00\x00\x00\x05I")
	f.Add(startup+"p\x03\xff\xff\xff", "R\x03\xff\xff\xff")
	f.Add("\x00\x00\x00\x08\x04\xd2\x16\x2f"+tlsRecord, "")
	f.Add("\x00\x00\x00\x10\x04\xd2\x16\x2e12345678", "")
	f.Add("\x7f\xff\xff\xff", "")
	fuzzLogIn(f, func(o wire.FollowOptions) (proxy, error) {
		return pgwire.Listen(pgwire.Options{Upstream: o.Upstream, Follow: true})
	})
}

func FuzzRedisLogIn(f *testing.F) {
	f.Add("*2\r\n$5\r\nHELLO\r\n$1\r\n3\r\nAUTH a b\r\n", "%1\r\n+proto\r\n:3\r\n+OK\r\n")
	f.Add("*1048576\r\n$200000000\r\n", "*1000000000\r\n$1000000000\r\n")
	f.Add(tlsRecord, "-DENIED\r\n")
	fuzzLogIn(f, func(o wire.FollowOptions) (proxy, error) { return rediswire.Listen(o) })
}

func FuzzOtherStoreLogIn(f *testing.F) {
	f.Add("version\r\nset a 0 0 2000000000\r\n", "VERSION 1.6\r\n")
	f.Add("\xff\xff\xff\x7f\x01\x00\x00\x00\x00\x00\x00\x00\xdd\x07\x00\x00\x00\x00\x00\x00\x00\xff\xff\xff\x7f", "\xff\xff\xff\x7f")
	fuzzLogIn(f, func(o wire.FollowOptions) (proxy, error) { return turnwire.Listen(o) })
}

// fuzzLogIn lets a client and a server send any first bytes and then hang up. The proxy must end the connection, and stay small.
func fuzzLogIn(f *testing.F, listen func(wire.FollowOptions) (proxy, error)) {
	f.Fuzz(func(t *testing.T, fromClient, fromServer string) {
		var serving sync.WaitGroup
		defer serving.Wait()
		server, err := net.Listen("tcp", "127.0.0.1:0")
		if err != nil {
			t.Fatal(err)
		}
		defer server.Close()
		serving.Go(func() {
			if conn, err := server.Accept(); err == nil {
				sendAndHangUp(t, conn, fromServer)
			}
		})
		p, err := listen(wire.FollowOptions{Upstream: server.Addr().String(), Follow: true})
		if err != nil {
			t.Fatal(err)
		}
		var before, after runtime.MemStats
		runtime.ReadMemStats(&before)
		client, err := net.Dial("tcp", p.Addr())
		if err == nil {
			sendAndHangUp(t, client, fromClient)
		}
		if errors.Is(err, syscall.ECONNRESET) { // the proxy has ended the connection already
			err = nil
		}
		if err := errors.Join(err, p.Close()); err != nil {
			t.Error(err)
		}
		runtime.ReadMemStats(&after)
		if used := after.TotalAlloc - before.TotalAlloc; used > mostMemory {
			t.Errorf("the proxy allocated %d bytes", used)
		}
	})
}

func sendAndHangUp(t *testing.T, conn net.Conn, text string) {
	defer conn.Close()
	_ = conn.SetDeadline(time.Now().Add(time.Minute))
	_, _ = io.WriteString(conn, text[:min(len(text), largestInput)]) // the proxy may have hung up first
	_ = conn.(*net.TCPConn).CloseWrite()
	if _, err := io.Copy(io.Discard, conn); errors.Is(err, os.ErrDeadlineExceeded) {
		t.Error("both sides have hung up, and the proxy keeps the connection")
	}
}
