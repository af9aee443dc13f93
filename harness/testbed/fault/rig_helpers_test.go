package fault

import (
	"os"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// serverEnv makes the test binary a server: what replicas run.
const serverEnv = "FAULT_TEST_SERVER"

const testToken = "open sesame"

// served describes this test binary as a server.
func served(t *testing.T) target.Target {
	t.Helper()
	described, err := target.Target{
		Name: "switches", Request: target.Request{Path: "/"}, Evidence: target.Evidence{Counted: []string{"none"}},
		Start:    target.Start{Command: []string{os.Args[0], "127.0.0.1:{{port}}"}, Ready: "/readyz", Env: map[string]string{serverEnv: "1"}},
		Admin:    target.Admin{Flags: "/admin/flags", Clock: "/admin/clock", Headers: map[string]string{"Authorization": "Bearer " + testToken}},
		Commands: map[string][]string{"cleanup": {"true"}, "erase": {"true"}},
	}.Complete("test")
	if err != nil {
		t.Fatal(err)
	}
	return described
}

// struck injects a fault, lets during look at it, heals it, and gives the last event.
func struck(t *testing.T, s Spec, w System, during func()) history.Fault {
	t.Helper()
	s.For = time.Hour // healed by the end of during
	if err := ValidateAll([]Spec{s}); err != nil {
		t.Fatal(err)
	}
	timeline, err := NewTimeline([]Spec{s}, w)
	if err != nil {
		t.Fatal(err)
	}
	f := timeline.faults[0]
	if err := f.injector.Inject(t.Context()); err != nil {
		t.Fatal(err)
	}
	during()
	if err := f.injector.Heal(t.Context()); err != nil {
		t.Fatal(err)
	}
	healed := f.event(history.FaultHealed, 0)
	if healed.Hits == 0 {
		t.Errorf("%s struck nothing", s.Kind)
	}
	return healed
}

// notes keeps what a fault told the checks.
type notes struct {
	mu   sync.Mutex
	list []string
}

func (n *notes) add(note history.Note) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.list = append(n.list, note.Kind+" "+note.Text)
}
