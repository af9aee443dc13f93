//go:build live

package pool

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
	"github.com/idemstorm/idemstorm/scenarios"
)

// noting answers each request with a success, and adds its own process id to the file that its argument names.
const noting = `import http.server, os, sys
class Handler(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.rfile.read(int(self.headers.get("Content-Length", 0)))
        with open(sys.argv[1], "a") as file:
            print(os.getpid(), file=file)
        self.send_response(202)
        self.end_headers()
http.server.HTTPServer(("127.0.0.1", int(os.environ["PORT"])), Handler).serve_forever()
`

func TestAProbeGetsATestbedThatWasOpenedAheadAndTheOthersAreClosed(t *testing.T) {
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	project, logs, notes := t.TempDir(), t.TempDir(), filepath.Join(t.TempDir(), "notes")
	t.Chdir(project)
	must(os.WriteFile("serve.py", []byte(noting), 0o600))
	const file = "version: 2\nstart: {command: [python3, serve.py, %q], replicas: 1}\nrequest: {path: /pay}\neffects_within: 100ms"
	service, err := target.Parse("idemstorm.yaml", fmt.Appendf(nil, file, notes))
	must(err)
	service, err = service.With(scenarios.Scenario{}.Subject, "")
	must(err)
	server, err := testbed.OpenPostgres(t.Context(), testbed.PostgresOptions{Fast: true})
	must(err)
	defer server.Close()
	asked := func() []string {
		text, _ := os.ReadFile(notes) // it is empty before the first request
		return strings.Fields(string(text))
	}

	p := New(server, Limits{Most: 3})
	defer func() { must(p.Empty(t.Context())) }()
	p.OpenAhead(t.Context(), service, 2)
	for until := time.Now().Add(2 * time.Minute); len(asked()) < 2; time.Sleep(10 * time.Millisecond) {
		if time.Now().After(until) {
			t.Fatalf("only the processes %v got a request", asked())
		}
	}
	known := calibration.Calibration{Check: &calibration.Check{}}
	s, err := p.Serve(t.Context(), Traffic{Target: service, Dir: logs, Plan: 1, Known: known})
	must(err)
	must(s.End(t.Context(), Quiet))
	must(p.Empty(t.Context()))

	if len(asked()) != 2 || p.lent != 0 {
		t.Errorf("the processes %v got requests, and %d testbeds are still lent", asked(), p.lent)
	}
	for _, id := range asked() {
		if pid, _ := strconv.Atoi(id); syscall.Kill(pid, 0) == nil {
			t.Errorf("process %s still runs", id)
		}
	}
	if log, err := os.ReadFile(target.LogPath(logs, 1)); !strings.Contains(string(log), "POST /pay") {
		t.Errorf("the probe's log is %q: %v", log, err)
	}
	if left, _ := os.ReadDir(project); len(left) != 1 {
		t.Errorf("the project has the files %v", left)
	}
}
