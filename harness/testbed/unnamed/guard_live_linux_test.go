//go:build live

package unnamed

import (
	"bufio"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"strings"
	"syscall"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target"
)

// serve starts a server that answers with its name and what it was asked for.
func serve(t *testing.T, name string) (addr string) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodConnect {
			fmt.Fprint(w, name, " ", r.RequestURI)
			return
		}
		conn, client, _ := http.NewResponseController(w).Hijack()
		defer conn.Close()
		fmt.Fprint(conn, "HTTP/1.1 200 OK\r\n\r\n")
		if _, err := http.ReadRequest(client.Reader); err == nil {
			fmt.Fprintf(conn, "HTTP/1.1 200 OK\r\nContent-Length: %d\r\n\r\n%s", len(r.Host), r.Host)
		}
	}))
	t.Cleanup(s.Close)
	return s.Listener.Addr().String()
}

// startPuppet returns a function that checks the answer to a line.
func startPuppet(t *testing.T, g *Guard) (expect func(line, want string)) {
	useProxy(t, "http://"+serve(t, "proxy"))
	t.Cleanup(g.Close)
	start := func(cmd *exec.Cmd) error { return g.watch.Start(cmd, func() error { return nil }) }
	if g.Sealed() {
		n := seal.New(g.watch, func(d *seal.Dial) {
			if !g.PassAllowed(d) && !g.PassRegistry(d) {
				g.Refuse(d)
			}
		})
		t.Cleanup(func() { g.EndDownloads(); n.Close() })
		space, err := n.Open(seal.Process{}, 0)
		if err != nil {
			t.Fatal(err)
		}
		start = space.Start
	}
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), puppetVariable+"=1", "GORACE=atexit_sleep_ms=0")
	cmd.SysProcAttr = &syscall.SysProcAttr{Setpgid: true, Pdeathsig: syscall.SIGKILL}
	in, _ := cmd.StdinPipe()
	out, _ := cmd.StdoutPipe()
	if err := start(cmd); err != nil {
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

func TestDownloadsPassUntilTheServiceIsReady(t *testing.T) {
	mirror, own, search := serve(t, "mirror"), serve(t, "own"), serve(t, "search")
	t.Setenv("npm_config_registry", "http://"+mirror)
	t.Setenv("PIP_INDEX_URL", "http://packages.test")
	file := parse(t, "{command: [serve]}", "allow: ['"+search+"']")
	g := New(file)
	expect := startPuppet(t, g)
	expect(mirror+" CONNECT pay.test:443", failed)
	expect(mirror+" GET /a", "mirror /a")
	expect("packages.test:80 GET /a", "proxy http://packages.test/a")
	expect("packages.test:443 GET /a", "packages.test:443")
	expect(own+" GET /a", failed)
	want := "Network: sealed, except for " + search + "; before it was ready, the service reached " + mirror + ", packages.test:443, packages.test:80"
	if got := Network(file).String(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}

	g.EndDownloads()
	for _, addr := range []string{mirror, "packages.test:80"} { // the open connection, and then a new one
		expect(addr+" GET /b", failed)
		expect(addr+" GET /b", failed)
	}
	expect(search+" GET /b", "search /b")
	if err := g.Explain(errors.New("500")); !strings.Contains(err.Error(), own) || !strings.Contains(err.Error(), "packages.test:80") {
		t.Errorf("the refused addresses are not named: %v", err)
	}
}

func TestOneSettingClosesTheNetworkFromTheStart(t *testing.T) {
	mirror := serve(t, "mirror")
	t.Setenv("GOPROXY", "http://"+mirror+",direct")
	expect := startPuppet(t, New(parse(t, "{command: [serve], downloads: false}", "")))
	expect(mirror+" GET /a", failed)
	expect("packages.test:80 GET /a", failed)
}

func TestOtherHostsThanRegistriesDoNotPassUnread(t *testing.T) {
	startPuppet(t, New(parse(t, "{command: [serve]}", "")))("other.test:443 GET /a", failed)
}

func TestAStoreIsNoDownload(t *testing.T) {
	t.Setenv("SEARCH_URL", "elasticsearch://search.test:80")
	g := New(parse(t, "{command: [serve]}", ""))
	startPuppet(t, g)("search.test:80 GET /", failed)
	if err := g.Check(); !errors.Is(err, target.ErrMisfit) || !strings.Contains(err.Error(), "SEARCH_URL") {
		t.Errorf("got %v", err)
	}
}

func TestWithoutNamespacesUnnamedConnectionsAreStillRefused(t *testing.T) {
	mirror, own, search := serve(t, "mirror"), serve(t, "own"), serve(t, "search")
	t.Setenv("GOPROXY", "http://"+mirror)
	t.Setenv("PIP_INDEX_URL", "http://"+own)
	g := New(parse(t, "{command: [serve]}", "allow: ['"+search+"']"))
	g.sealed = false
	expect := startPuppet(t, g)
	expect(mirror+" GET /a", "mirror /a")
	expect(serve(t, "other")+" GET /a", failed)
	g.EndDownloads()
	expect(own+" GET /a", failed)
	expect(search+" GET /a", "search /a")
	if err := g.Explain(errors.New("500")); !strings.Contains(err.Error(), own+" (probably from PIP_INDEX_URL") {
		t.Errorf("the refused address is not named: %v", err)
	}
}
