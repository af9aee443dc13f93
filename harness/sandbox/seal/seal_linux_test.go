//go:build live

package seal

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sys/unix"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
)

// puppetVariable makes this program a process that does what its input says.
const puppetVariable = "SEAL_TEST_PUPPET"

func TestMain(m *testing.M) {
	if os.Getenv(puppetVariable) == "" {
		os.Exit(m.Run())
	}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		verb, argument, _ := strings.Cut(lines.Text(), " ")
		answer, err := obey(verb, argument)
		if errno, is := errors.AsType[syscall.Errno](err); is {
			err = errno
		}
		if err != nil {
			answer = err.Error()
		}
		fmt.Println(strings.TrimSpace(answer))
	}
}

func obey(verb, argument string) (string, error) {
	switch verb {
	case "child":
		child := exec.Command(os.Args[0])
		child.Stdin = strings.NewReader(argument + "\n")
		out, err := child.Output()
		return string(out), err
	case "background": // a process that rests before it obeys, and then stays
		child := exec.Command(os.Args[0])
		in, _ := child.StdinPipe()
		child.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
		err := child.Start()
		_, _ = io.WriteString(in, "rest 600ms\n"+argument+"\nrest 1m\n") // Go dials the next address after 300 ms
		return "runs", err
	case "rest":
		length, err := time.ParseDuration(argument)
		time.Sleep(length)
		return "", err
	case "read":
		text, err := os.ReadFile(argument)
		return string(text), err
	case "env":
		return os.Getenv(argument), nil
	case "listen":
		network, addr, _ := strings.Cut(argument, " ")
		listener, err := net.Listen(network, addr)
		if err == nil {
			go greet(listener, "the service")
		}
		return "listens", err
	case "again": // dials what a connection shows as its peer
		conn, err := net.Dial("tcp", argument)
		if err != nil {
			return "", err
		}
		conn.Close()
		return obey("tcp", conn.RemoteAddr().String())
	case "epoll":
		return dialAfterEpoll(netip.MustParseAddrPort(argument))
	}
	conn, err := net.Dial(verb, argument)
	if err != nil {
		return "", err
	}
	defer conn.Close()
	_, _ = io.WriteString(conn, "hello\n")
	return bufio.NewReader(conn).ReadString('\n')
}

// dialAfterEpoll connects as Netty does.
func dialAfterEpoll(to netip.AddrPort) (string, error) {
	family, addr := sockaddr(to)
	fd, _ := unix.Socket(family, unix.SOCK_STREAM, 0)
	set, _ := unix.EpollCreate1(0)
	err := errors.Join(unix.EpollCtl(set, unix.EPOLL_CTL_ADD, fd, &unix.EpollEvent{Events: unix.EPOLLIN}), unix.Connect(fd, addr))
	socket := os.NewFile(uintptr(fd), "")
	_, _ = io.WriteString(socket, "hello\n")
	for events := 0; err == nil && events == 0 || err == unix.EINTR; {
		if events, err = unix.EpollWait(set, make([]unix.EpollEvent, 1), 30_000); events == 0 {
			return "no event", nil
		}
	}
	return bufio.NewReader(socket).ReadString('\n')
}

func greet(listener net.Listener, name string) {
	for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
		reply(conn, name)
	}
}

func reply(conn net.Conn, name string) {
	line, _ := bufio.NewReader(conn).ReadString('\n')
	fmt.Fprintf(conn, "%s got %s", name, line)
	conn.Close()
}

func listen(t *testing.T, network, addr, name string) string {
	listener, err := net.Listen(network, addr)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go greet(listener, name)
	return listener.Addr().String()
}

func open(t *testing.T, answer func(*Dial)) *Network {
	watch := netwatch.New(nil)
	n := New(watch, answer)
	t.Cleanup(func() { n.Close(); watch.Close() })
	return n
}

// startPuppet returns a function that sends a line to a sealed process, and checks its answer.
func startPuppet(t *testing.T, n *Network, role Role) (expect func(line, want string)) {
	t.Helper()
	s, err := n.Open(Process{Role: role, Number: 1}, 3000+int(role))
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), puppetVariable+"=1", "GORACE=atexit_sleep_ms=0")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := s.Start(cmd); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _, _ = in.Close(), cmd.Wait() })
	answers := bufio.NewReader(out)
	return func(line, want string) {
		t.Helper()
		fmt.Fprintln(in, line)
		if got, _ := answers.ReadString('\n'); strings.TrimSpace(got) != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

const refused = "connection refused"

func TestNothingGetsPastTheSeal(t *testing.T) {
	tcp := listen(t, "tcp", "127.0.0.1:0", "the machine")
	socket := listen(t, "unix", filepath.Join(t.TempDir(), ".s.PGSQL.5432"), "the machine")
	abstract := listen(t, "unix", fmt.Sprint("@seal-test-", os.Getpid()), "the machine")
	udp, err := net.ListenPacket("udp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	asked := make(chan string, 10)
	expect := startPuppet(t, open(t, func(d *Dial) { asked <- d.Addr() }), Server)
	for _, who := range []string{"", "child "} {
		for _, line := range []string{"tcp " + tcp, "unix " + socket, "unix " + abstract, "udp " + udp.LocalAddr().String()} {
			expect(who+line, refused) // the machine's UDP port is open, and would refuse nothing
		}
		if len(asked) != 2 || <-asked != tcp || <-asked != socket {
			t.Errorf("%sdials: the testbed was not asked about exactly %s and %s", who, tcp, socket)
		}
	}
}

func TestTheTestbedAnswersAtEveryAddress(t *testing.T) {
	expect := startPuppet(t, open(t, func(d *Dial) {
		first := d.Peek(2, time.Minute)
		if conn, err := d.Accept(); err == nil {
			reply(conn, d.Addr()+" "+string(first))
		}
	}), Server)
	for dialled, seen := range map[string]string{
		"tcp API.shop.test:443": "api.shop.test:443", "tcp db:5432": "db:5432", "tcp localhost:6379": "127.0.0.1:6379",
		"tcp [::1]:6379": "127.0.0.1:6379", "tcp 192.0.2.7:25": "192.0.2.7:25", "tcp [2001:db8::1]:80": "[2001:db8::1]:80",
		"unix /missing/mysqld.sock": "/missing/mysqld.sock",
	} {
		expect(dialled, seen+" he got hello")
	}
	expect("listen tcp :6379", "listens") // the testbed has taken no port
	expect("tcp localhost:6379", "the service got hello")
	expect("tcp cache:6379", "cache:6379 he got hello")
}

func TestThePeerOfAConnectionLeadsToTheSameServer(t *testing.T) {
	expect := startPuppet(t, open(t, func(d *Dial) {
		if conn, err := d.Accept(); err == nil {
			reply(conn, d.Addr())
		}
	}), Server)
	for _, addr := range []string{"db:5432", "db:6379"} {
		expect("again "+addr, addr+" got hello")
	}
}

func TestTheAddressesOfTheTestKeepWorking(t *testing.T) {
	addr := listen(t, "tcp", "127.0.0.1:0", "the proxy")
	n := open(t, func(d *Dial) { d.Forward(addr) })
	n.watch.Own(addr)
	expect := startPuppet(t, n, Server)
	for _, line := range []string{"tcp " + addr, "epoll " + addr, "tcp [::1]:9", "epoll [::ffff:127.0.0.1]:9", "unix /missing/redis.sock"} {
		expect(line, "the proxy got hello")
	}
}

func TestTheProcessesOfAServiceReachEachOther(t *testing.T) {
	var n *Network
	n = open(t, func(d *Dial) { // it gets the dials to a companion
		for _, l := range n.Listeners() {
			if l.Of.Role != Companion || l.Port != d.Port {
				continue
			}
			if conn, err := l.Dial(d.Context()); err == nil {
				d.Relay(d.Context(), conn)
			}
		}
	})
	server, replica, worker := startPuppet(t, n, Server), startPuppet(t, n, Server), startPuppet(t, n, Companion)
	socket := filepath.Join(t.TempDir(), "app.sock")
	server("listen tcp 127.0.0.1:3000", "listens")
	server("listen unix "+socket, "listens")
	worker("listen tcp :9000", "listens")
	worker("tcp localhost:3000", "the service got hello")
	worker("unix "+socket, "the service got hello")
	replica("tcp localhost:9000", "the service got hello")
	replica("tcp localhost:3000", refused) // its own port is free
}

func TestAMigrationScriptReachesTheServerThatItHasStarted(t *testing.T) {
	script := startPuppet(t, open(t, func(*Dial) {}), Command)
	script("background listen tcp 127.0.0.1:3069", "runs")
	script("child tcp localhost:3069", "the service got hello")
}

func TestFilesAndVariablesChangeOnlyInside(t *testing.T) {
	t.Chdir(t.TempDir())
	t.Setenv("HTTPS_PROXY", "http://127.0.0.1:9")
	if err := os.WriteFile("ca.pem", []byte("outside"), 0o600); err != nil {
		t.Fatal(err)
	}
	path, _ := filepath.Abs("ca.pem")
	n := open(t, func(*Dial) {})
	n.Cover(path, []byte("inside"))
	n.Setenv("EXTRA", "1")
	expect := startPuppet(t, n, Command)
	expect("read ca.pem", "inside")
	expect("env EXTRA", "1")
	expect("env HTTPS_PROXY", "")
	if text, _ := os.ReadFile(path); string(text) != "outside" {
		t.Errorf("the file now holds %q", text)
	}
}

func TestADaemonEndsWithItsSpace(t *testing.T) {
	s, err := open(t, func(*Dial) {}).Open(Process{Role: Command}, 0)
	if err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command("sh", "-c", "setsid sh -c 'echo started; exec sleep 60' &")
	out, in, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer out.Close()
	cmd.Stdout = in
	// The shell ends first, so that only the daemon is left for Close.
	if err := errors.Join(s.Start(cmd), in.Close(), cmd.Wait()); err != nil {
		t.Fatal(err)
	}
	lines := bufio.NewReader(out)
	first, _ := lines.ReadString('\n')
	s.Close()
	_ = out.SetReadDeadline(time.Now().Add(30 * time.Second))
	if _, err := io.ReadAll(lines); first != "started\n" || err != nil {
		t.Errorf("the daemon printed %q, and its output has not ended: %v", first, err)
	}
}
