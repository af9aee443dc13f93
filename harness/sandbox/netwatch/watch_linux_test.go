//go:build live

package netwatch

import (
	"bufio"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

const puppetVariable = "NETWATCH_PUPPET"

func TestMain(m *testing.M) {
	if os.Getenv(puppetVariable) != "" {
		obey()
		return
	}
	os.Exit(m.Run())
}

// obey is a service that does what its input says, and answers each line with an address, "ok" or an error.
func obey() {
	var conn net.Conn
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		words := strings.Fields(lines.Text())
		var err error
		answer := "ok"
		switch words[0] {
		case "dial":
			conn, err = net.Dial(words[1], words[2])
		case "send": // waits for the echo
			if _, err = conn.Write([]byte("x")); err == nil {
				_, err = conn.Read(make([]byte, 1))
			}
		case "close":
			err = conn.Close()
		case "listen":
			var l net.Listener
			if l, err = net.Listen(words[1], words[2]); err == nil {
				defer l.Close()
				answer = l.Addr().String()
			}
		}
		if err != nil {
			answer = err.Error()
		}
		fmt.Println(answer)
	}
}

// startPuppet returns a watch, and a function that sends a line to its process and returns the answer.
func startPuppet(t *testing.T, refuse bool) (*Watch, func(words ...string) string) {
	t.Helper()
	w := New(func(Peer) Decision { return map[bool]Decision{false: Pass, true: Stop}[refuse] })
	t.Cleanup(w.Close)
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), puppetVariable+"=1", "GORACE=atexit_sleep_ms=0")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := w.Start(cmd, func() error { return nil }); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = in.Close(), cmd.Wait() })
	answers := bufio.NewScanner(out)
	return w, func(words ...string) string {
		fmt.Fprintln(in, strings.Join(words, " "))
		answers.Scan()
		return answers.Text()
	}
}

func echoServer(t *testing.T, network, addr string) net.Listener {
	t.Helper()
	l, err := net.Listen(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.Close() })
	go func() {
		for conn, err := l.Accept(); err == nil; conn, err = l.Accept() {
			go func() { _, _ = io.Copy(conn, conn); _ = conn.Close() }()
		}
	}()
	return l
}

func only(t *testing.T, w *Watch) Peer {
	t.Helper()
	peers := w.Peers()
	if len(peers) != 1 {
		t.Fatalf("want one peer: %+v; blind: %q", peers, w.Blind())
	}
	return peers[0]
}

func TestAConnectionIsSeenAfterItWasClosed(t *testing.T) {
	for network, addr := range map[string]string{"tcp": "127.0.0.1:0", "unix": filepath.Join(t.TempDir(), "s")} {
		addr = echoServer(t, network, addr).Addr().String()
		w, do := startPuppet(t, false)
		do("dial", network, addr)
		do("close")
		if p := only(t, w); p.Addr != addr || p.Uses != 1 || p.Open || p.Down || p.Program != "netwatch.test" {
			t.Errorf("%+v", p)
		}
	}
}

func TestAPeerThatIsDownIsSeen(t *testing.T) {
	l := echoServer(t, "tcp", "127.0.0.1:0")
	_ = l.Close()
	w, do := startPuppet(t, false)
	do("dial", "tcp", l.Addr().String())
	if p := only(t, w); !p.Down || p.Uses != 1 {
		t.Errorf("%+v", p)
	}
	if do("listen", "tcp", l.Addr().String()); len(w.Peers()) > 0 {
		t.Errorf("the service listens there by now: %+v", w.Peers())
	}
}

func TestEachUseOfAnOpenConnectionCounts(t *testing.T) {
	for _, off := range []string{"", "1"} {
		t.Setenv(offVariable, off)
		w, do := startPuppet(t, false)
		do("dial", "tcp", echoServer(t, "tcp", "127.0.0.1:0").Addr().String())
		do("send")
		first, idle := only(t, w), only(t, w)
		do("send")
		if used := only(t, w); first.Uses == 0 || idle != first || used.Uses <= idle.Uses || !used.Open || used.Uncounted {
			t.Errorf("first %+v, idle %+v, used %+v", first, idle, used)
		}
		if blind := w.Blind() != ""; blind != (off != "") {
			t.Errorf("%s=%s: blind: %q", offVariable, off, w.Blind())
		}
	}
}

func TestTheUseOfAnOpenUnixSocketIsUncounted(t *testing.T) {
	w, do := startPuppet(t, false)
	do("dial", "unix", echoServer(t, "unix", filepath.Join(t.TempDir(), "s")).Addr().String())
	if p := only(t, w); !p.Open || !p.Uncounted {
		t.Errorf("%+v", p)
	}
}

func TestOwnConnectionsAndThoseOfOthersAreNoPeers(t *testing.T) {
	w, do := startPuppet(t, true)
	proxy, foreign := echoServer(t, "tcp", "127.0.0.1:0").Addr().String(), echoServer(t, "tcp", "127.0.0.1:0").Addr().String()
	w.Own(strings.Replace(proxy, "127.0.0.1", "localhost", 1))
	itself := do("listen", "tcp", "127.0.0.1:0")
	w.Expect(itself)
	socket := do("listen", "unix", filepath.Join(t.TempDir(), "s"))
	for _, to := range [][2]string{{"tcp", proxy}, {"tcp", itself}, {"unix", socket}, {"udp", foreign}} {
		if answer := do("dial", to[0], to[1]); answer != "ok" {
			t.Errorf("%v: %s", to, answer)
		}
	}
	_, neighbour := startPuppet(t, false)
	if neighbour("dial", "tcp", foreign); len(w.Peers()) > 0 || w.Blind() != "" {
		t.Errorf("%+v; blind: %q", w.Peers(), w.Blind())
	}
	if w.Expect(foreign); w.Blind() == "" {
		t.Error("a server that the watch has not started counts as watched")
	}
}

func TestARefusalFailsTheCallAndEndsTheWait(t *testing.T) {
	w, do := startPuppet(t, true)
	ctx, cancel := w.UntilRefused(t.Context())
	defer cancel()
	if answer := do("dial", "tcp", echoServer(t, "tcp", "127.0.0.1:0").Addr().String()); !strings.Contains(answer, "refused") {
		t.Fatal(answer)
	}
	if p := only(t, w); !p.Refused || p.Open {
		t.Fatalf("%+v", p)
	}
	<-ctx.Done()
}

func TestADaemonCanConnectAfterTheWatchHasEnded(t *testing.T) {
	w, do := startPuppet(t, true)
	do("listen", "tcp", "127.0.0.1:0")
	w.Close()
	if answer := do("dial", "tcp", echoServer(t, "tcp", "127.0.0.1:0").Addr().String()); answer != "ok" {
		t.Error(answer)
	}
}
