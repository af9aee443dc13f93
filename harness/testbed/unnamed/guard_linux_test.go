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
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/sandbox/netwatch"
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

func parse(t *testing.T, start, lines string) target.Target {
	t.Helper()
	file := filepath.Join(t.TempDir(), "idemstorm.yaml")
	parsed, err := target.Parse(file, []byte("version: 6\nrequest: {path: /}\nstart: "+start+"\n"+lines))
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

func TestADownloadNeverLeadsBackToThisMachine(t *testing.T) {
	for addr, want := range map[string]bool{
		"127.0.0.1:80": false, "[::1]:80": false, "0.0.0.0:80": false, "169.254.1.1:80": false, "[fe80::1]:80": false, "198.51.100.9:80": true,
	} {
		if err := otherMachines.Control("tcp", addr, nil); (err == nil) != want {
			t.Errorf("%s: %v", addr, err)
		}
	}
}

func TestWithoutNamespacesAnUnknownAddressMayBeAStore(t *testing.T) {
	const warning, downloads = "If that is a store, let the service read", "start.downloads: true"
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

func TestNothingAdvisesAllowForAnUnknownPortOfThisMachine(t *testing.T) {
	for _, sealed := range []bool{false, true} {
		g := New(parse(t, "{command: [serve]}", ""))
		defer g.Close()
		g.sealed = sealed
		g.recording.Store(true)
		g.watch.Note("127.0.0.1:21307", g.refuse)
		got := g.Refusals() + g.RefusedServers() + g.refused()[0].Question().String()
		if strings.Contains(got, "allow") || strings.Contains(got, `stores: {"localhost:21307": mysql}`) != sealed {
			t.Error(got)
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

func TestARegistryGetsNoInventedPackage(t *testing.T) {
	g := New(parse(t, "{command: [serve], downloads: false}", ""))
	defer g.Close()
	got := httptest.NewRecorder()
	answered := g.Download(got, httptest.NewRequest("GET", "/a/@v/v1.0.0.zip", nil), &url.URL{Scheme: "https", Host: registries[0]})
	if !answered || got.Code != http.StatusForbidden || !strings.Contains(got.Body.String(), "install your packages first") {
		t.Errorf("answered is %v: %d %s", answered, got.Code, got.Body)
	}
}
