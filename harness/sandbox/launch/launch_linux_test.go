//go:build live

package launch

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// listenVariable makes this program a server that listens there.
const listenVariable = "LAUNCH_TEST_LISTEN"

func TestMain(m *testing.M) {
	if addr := os.Getenv(listenVariable); addr != "" {
		openSidePort(os.Getenv(sideVariable))
		fmt.Println(http.ListenAndServe(addr, greeter(os.Getenv("NAME"))))
		os.Exit(1)
	}
	os.Exit(m.Run())
}

func greeter(name string) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) { fmt.Fprint(w, name, " at ", r.Host) }
}

// server listens at an address in which PORT is the port that it is told.
func server(t testing.TB, n int, listen string) Spec {
	log := filepath.Join(t.TempDir(), "log")
	return Spec{
		Process: seal.Process{Role: seal.Server, Number: n}, Field: "start", Ready: "/", Stop: syscall.SIGTERM,
		Command: func(port int) (process.Spec, error) {
			addr := strings.Replace(listen, "PORT", strconv.Itoa(port), 1)
			return process.Spec{Path: os.Args[0], Log: log, Env: []string{listenVariable + "=" + addr, fmt.Sprint("NAME=", n)}}, nil
		},
	}
}

func sealed(t testing.TB) *Sealed {
	watch := netwatch.New(nil)
	network := seal.New(watch, (*seal.Dial).NoteStore)
	t.Cleanup(func() { network.Close(); watch.Close() })
	return &Sealed{Network: network, Watch: watch}
}

func start(t testing.TB, l Launcher, s Spec) Process {
	t.Helper()
	p := l.Prepare(s)
	if child, is := p.(*Child); is {
		t.Cleanup(func() { _ = child.Stop(t.Context()) })
	}
	if err := p.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return p
}

func get(client *http.Client, url string) string {
	answer, err := client.Get(url)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	body, _ := io.ReadAll(answer.Body)
	return string(body)
}

// The conformance suite of launchers.
func TestEveryLauncherKeepsTheContract(t *testing.T) {
	serve := func(n int, _ string) (string, error) {
		s := httptest.NewServer(greeter(strconv.Itoa(n)))
		t.Cleanup(s.Close)
		return s.URL, nil
	}
	first, _ := serve(1, "")
	second, _ := serve(2, "")
	for name, l := range map[string]Launcher{
		"command": Command{}, "sealed": sealed(t), "running": Running{URLs: []string{first, second}}, "in process": InProcess{Serve: serve},
	} {
		t.Run(name, func(t *testing.T) {
			for n := 1; n <= 2; n++ {
				p := start(t, l, server(t, n, "127.0.0.1:PORT"))
				url := p.URL()
				if err := p.Start(t.Context()); err != nil || p.URL() != url {
					t.Errorf("a second start gave %v and %s, want no change to %s", err, p.URL(), url)
				}
				want := fmt.Sprint(n, " at ", strings.TrimPrefix(url, "http://"))
				for _, client := range []*http.Client{seal.Client, http.DefaultClient} {
					if got := get(client, url); got != want {
						t.Errorf("got %q, want %q", got, want)
					}
				}
				if child, is := p.(*Child); is && n == 1 {
					checkSignals(t, child, want)
				}
			}
			cmd := exec.CommandContext(t.Context(), "sh", "-c", "pwd -P; id -u; exit 3")
			var out strings.Builder
			cmd.Dir, cmd.Stdout = "/usr", &out
			err := l.Run(seal.Process{Role: seal.Command}, 1234, cmd)
			if want := fmt.Sprintf("/usr\n%d\n", os.Geteuid()); cmd.ProcessState.ExitCode() != 3 || out.String() != want {
				t.Errorf("a command printed %q and ended with %v, want %q and 3", out.String(), err, want)
			}
		})
	}
}

func checkSignals(t *testing.T, c *Child, answer string) {
	url := c.URL()
	for _, signal := range []func() error{c.Pause, c.Resume, c.Kill} {
		if err := signal(); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := seal.DialContext(t.Context(), "tcp", c.address()); c.Running() || err == nil || !strings.Contains(err.Error(), "refused") {
		t.Errorf("after a kill: running is %v, and a dial gives %v", c.Running(), err)
	}
	if err := c.Start(t.Context()); err != nil || !c.Restarted() || get(seal.Client, url) != answer {
		t.Errorf("after a restart: %v, and the answer %q", err, get(seal.Client, url))
	}
	err := c.Stop(t.Context())
	if status, _ := c.Current().ExitStatus(); err != nil || status.Signal != "terminated" {
		t.Errorf("stop: %v, %+v", err, status)
	}
}

func TestSealedReplicasShareAFixedPort(t *testing.T) {
	taken, err := net.Listen("tcp", "127.0.0.1:0") // by the developer's own server
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	port := taken.Addr().(*net.TCPAddr).Port
	for _, named := range []int{port, 0} {
		l, found := sealed(t), new(atomic.Int64)
		l.portWithin = time.Nanosecond
		for i, host := range []string{"127.0.0.1", "", "[::1]"} {
			s := server(t, i+1, fmt.Sprint(host, ":", port))
			s.Port, s.Found = named, found
			if got, want := get(seal.Client, start(t, l, s).URL()), fmt.Sprint(i+1, " at localhost:", port); got != want {
				t.Errorf("port %d, on %q: got %q, want %q", named, host, got, want)
			}
		}
	}
}

func TestAMissingProgramIsNamedInTheSealedNetwork(t *testing.T) {
	s := server(t, 1, "")
	s.Command = func(int) (process.Spec, error) { return process.Spec{Path: "./missing", Log: os.DevNull}, nil }
	if err := sealed(t).Prepare(s).Start(t.Context()); err == nil || !strings.Contains(err.Error(), "check the program's name") {
		t.Errorf("got %v", err)
	}
}
