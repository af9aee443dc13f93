package unnamed

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/testbed/netwatch"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/seal"
	"github.com/idemstorm/idemstorm/harness/target"
)

// puppetVariable makes this program a process that sends each line of its input to the address at its beginning.
const puppetVariable = "UNNAMED_TEST_PUPPET"

func TestMain(m *testing.M) {
	if os.Getenv(puppetVariable) == "" {
		registries = []string{"packages.test"}
		os.Exit(m.Run())
	}
	open := map[string]net.Conn{}
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		addr, first, _ := strings.Cut(lines.Text(), " ")
		fmt.Println(ask(open, addr, first))
	}
}

const failed = "failed"

// ask keeps a connection for as long as it works.
func ask(open map[string]net.Conn, addr, first string) string {
	conn, err := open[addr], error(nil)
	if conn == nil {
		if conn, err = net.Dial("tcp", addr); err != nil {
			return failed
		}
	}
	delete(open, addr)
	fmt.Fprintf(conn, "%s HTTP/1.1\r\nHost: %s\r\n\r\n", first, addr)
	answer, err := http.ReadResponse(bufio.NewReader(conn), nil)
	if err != nil {
		return failed
	}
	body, _ := io.ReadAll(answer.Body)
	open[addr] = conn
	return string(body)
}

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

func parse(t *testing.T, start, lines string) target.Target {
	t.Helper()
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	parsed, err := target.Parse(file, []byte("version: 3\nrequest: {path: /}\nstart: "+start+"\n"+lines))
	if err != nil {
		t.Fatal(err)
	}
	return parsed
}

// useProxy leads every host name to a server of the test.
func useProxy(t *testing.T, url string) {
	for name, value := range map[string]string{"HTTP_PROXY": url, "HTTPS_PROXY": url, "NO_PROXY": ""} {
		t.Setenv(name, value)
		t.Setenv(strings.ToLower(name), value)
	}
}

// startPuppet returns a function that checks the answer to a line.
func startPuppet(t *testing.T, g *Guard) (expect func(line, want string)) {
	useProxy(t, "http://"+serve(t, "proxy"))
	t.Cleanup(g.Close)
	start := g.watch.Start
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

func TestOnlyAReadWithoutCredentialsIsADownload(t *testing.T) {
	got := make(chan *http.Request, 1)
	proxy := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) { got <- r }))
	defer proxy.Close()
	useProxy(t, proxy.URL)
	g := New(parse(t, "{command: [serve]}", ""))
	defer g.Close()
	passes := func(method, header string) bool {
		r := httptest.NewRequest(method, "/a", nil)
		name, value, _ := strings.Cut(header, ": ")
		r.Header.Set(name, value)
		answered := g.Download(httptest.NewRecorder(), r, &url.URL{Scheme: "http", Host: "files.test"})
		if answered != (len(got) == 1) {
			t.Fatalf("%s with %s: answered is %v, but the server got %d calls", method, header, answered, len(got))
		}
		if answered {
			if sent := <-got; sent.RequestURI != "http://files.test/a" || sent.Header.Get("Cookie") != "" {
				t.Errorf("the server got %s with %v", sent.RequestURI, sent.Header)
			}
		}
		return answered
	}
	for call, want := range map[[2]string]bool{
		{"GET", "Cookie: a=1"}: true, {"POST", "Content-Type: application/x-git-upload-pack-request"}: true,
		{"POST", "Accept: */*"}: false, {"DELETE", "Accept: */*"}: false, {"GET", "Upgrade: websocket"}: false,
		{"GET", "Authorization: Bearer a"}: false, {"GET", "apikey: a"}: false,
	} {
		if passes(call[0], call[1]) != want {
			t.Errorf("%v: want %v", call, want)
		}
	}
	if err := g.Explain(errors.New("exit 1")); !strings.Contains(err.Error(), `allow: ["files.test:80"]`) {
		t.Errorf("a start that fails does not name the host: %v", err)
	}
	if g.EndDownloads(); passes("GET", "Accept: */*") {
		t.Error("a download passed after the start")
	}
}

func TestWithoutNamespacesOnlyRegistriesPassUnlessTheFileAsks(t *testing.T) {
	const registry, other = "198.51.100.1:443", "198.51.100.2:443"
	for start, want := range map[string][2]bool{"": {true, false}, ", downloads: true": {true, true}, ", downloads: false": {}} {
		g := New(parse(t, "{command: [serve]"+start+"}", ""))
		g.registries = func() []string { return []string{registry} }
		passes := func(addr string) bool { return g.decide(netwatch.Peer{Addr: addr}) == netwatch.Pass }
		if got := [2]bool{passes(registry), passes(other)}; got != want || passes("/var/run/docker.sock") {
			t.Errorf("%q: got %v, want %v and no socket", start, got, want)
		}
		g.Close()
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

func TestADownloadNeverLeadsBackToThisMachine(t *testing.T) {
	for addr, want := range map[string]bool{
		"127.0.0.1:80": false, "[::1]:80": false, "0.0.0.0:80": false, "169.254.1.1:80": false, "[fe80::1]:80": false, "198.51.100.9:80": true,
	} {
		if err := otherMachines.Control("tcp", addr, nil); (err == nil) != want {
			t.Errorf("%s: %v", addr, err)
		}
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

func TestWithoutNamespacesAnUnknownAddressMayBeAStore(t *testing.T) {
	const warning, downloads = "If that is a store, do not allow it", "start.downloads: true"
	for addr, isRemote := range map[string]bool{"127.0.0.1:5433": false, "files.test:8443": true} {
		g := New(parse(t, "{command: [serve]}", ""))
		defer g.Close()
		g.sealed = false
		g.watch.Note(addr, g.refuse)
		got := g.Explain(errors.New("the migration failed")).Error()
		if before, _, _ := strings.Cut(got, "allow:"); !strings.Contains(before, warning) || strings.Contains(got, downloads) != isRemote {
			t.Errorf("%s: %s", addr, got)
		}
	}
}

func TestOnlyAVariableThatPreventsTheSealIsToBeUnset(t *testing.T) {
	t.Setenv("IDEMSTORM_NO_SECCOMP", "1")
	for cause, want := range map[error]bool{netwatch.ErrTurnedOff: true, errors.New("no user namespace"): false} {
		if advice, _ := howToSeal(cause); (advice == "unset it") != want {
			t.Errorf("%v; %s", cause, advice)
		}
	}
}

func TestProgramsThatCannotBeSealedAreNamed(t *testing.T) {
	const want = "Network: not sealed: docker starts its programs outside"
	if got := Network(parse(t, "{command: [docker, compose, up]}", "")).String(); !strings.HasPrefix(got, want) {
		t.Errorf("got %q", got)
	}
	g := New(parse(t, "{command: [./start]}", ""))
	if err := g.Explain(errors.New(`log ends with: sudo: The "no new privileges" flag is set`)); !strings.Contains(err.Error(), "sealed: false") {
		t.Errorf("got %v", err)
	}
}
