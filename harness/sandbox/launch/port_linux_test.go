//go:build live

package launch

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// sideVariable has the answer of a port that the server opens long before its own.
const sideVariable = "LAUNCH_TEST_SIDE"

func openSidePort(answer string) {
	if answer == "" {
		return
	}
	side := func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, answer) }
	go func() { fmt.Println(http.ListenAndServe("127.0.0.1:9229", http.HandlerFunc(side))) }()
	time.Sleep(6 * lookForPortEvery)
}

func withSidePort(s Spec, answer string) Spec {
	plain := s.Command
	s.Command = func(port int) (process.Spec, error) {
		program, err := plain(port)
		program.Env = append(program.Env, sideVariable+"="+answer)
		return program, err
	}
	return s
}

func checkReachesServer(t *testing.T, wait time.Duration, s Spec) {
	t.Helper()
	l := sealed(t)
	l.portWithin = wait
	if got := get(seal.Client, start(t, l, s).URL()); !strings.HasPrefix(got, "1 at ") {
		t.Errorf("got %q", got)
	}
}

func TestADebuggerOrAnExporterIsNotTakenForTheServer(t *testing.T) {
	for _, answer := range []string{`{"Protocol-Version": "1.1"}`, "# TYPE jobs counter\njobs 0"} {
		for _, listen := range []string{"127.0.0.1:PORT", "127.0.0.1:8080"} {
			s := withSidePort(server(t, 1, listen), answer)
			s.NamedPort = 9229
			checkReachesServer(t, time.Nanosecond, s)
		}
	}
}

func TestASlowStartDoesNotTakeTheSidePortOfAnEarlierOne(t *testing.T) {
	s := withSidePort(server(t, 1, "127.0.0.1:PORT"), "a helper")
	s.SidePorts = new(sync.Map)
	checkReachesServer(t, time.Hour, s)
	checkReachesServer(t, time.Nanosecond, s)
}

func TestTheNamedPortIsTakenAmongSeveral(t *testing.T) {
	s := withSidePort(server(t, 1, "127.0.0.1:8080"), "a helper")
	s.NamedPort = 8080
	checkReachesServer(t, portWithin, s)
}
