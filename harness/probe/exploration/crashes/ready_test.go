package crashes

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/keeper"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// fakeServers are two healthy servers for a real keeper. They log their starts and warm-ups. A call of any other
// method panics.
type fakeServers struct {
	keeper.Requests
	events []string
}

func (*fakeServers) Count() (servers, companions int) { return 2, 0 }

func (f *fakeServers) At(number int) keeper.Process { return fakeServer{of: f, number: number} }

func (*fakeServers) Tell(context.Context, string) {}

func (*fakeServers) Timing() keeper.Timing { return keeper.AtOnce }

func (*fakeServers) SkippingRestarts(*time.Time) func() { return func() {} }

func (f *fakeServers) Aside(_ context.Context, warm func(keeper.Send) error) error {
	return warm(func(server int) (keeper.Answer, error) {
		f.events = append(f.events, fmt.Sprint("ask ", server))
		return keeper.Answer{Served: true}, nil
	})
}

type fakeServer struct {
	keeper.Process
	of     *fakeServers
	number int
}

func (s fakeServer) Start(context.Context) error {
	s.of.events = append(s.of.events, fmt.Sprint("start ", s.number))
	return nil
}

type plainRunner struct{ operation.Runner }

func (plainRunner) Traits() operation.Traits { return operation.Traits{} }

func TestEachFaultIsFollowedByItsWarmUp(t *testing.T) {
	const one, two, usual = "ask 1", "ask 1, ask 1", "ask 1, ask 1, ask 1"
	long, short := &rig.Series{}, &rig.Series{Short: true}
	for name, c := range map[string]struct {
		fault       string
		series      *rig.Series
		aim         rig.Aim
		connections int
		events      string
	}{
		"a cut outside a test":                 {"cut-before", nil, rig.AtRequests, 1, usual},
		"a cut of the only connection":         {"cut-before", short, rig.AtRequests, 1, one},
		"a cut of one of two connections":      {"cut-after", short, rig.AtRequests, 2, two},
		"a cut in a large pool":                {"cut-in-flight", long, rig.AtRequests, 20, usual},
		"a cut in a pool of an unknown size":   {"cut-before", short, rig.AtDuplicates, 0, usual},
		"an error of the store":                {"57014", short, rig.AtRequests, 2, two},
		"a cut of a duplicate in a short test": {"cut-before", short, rig.AtDuplicates, 20, one},
		"a cut of a duplicate in a long test":  {"cut-before", long, rig.AtDuplicates, 2, two},
		"a kill":                               {"kill-server", short, rig.AtRequests, 1, "start 1, " + usual},
		"a late kill of a duplicate":           {"kill-server-after", short, rig.AtDuplicates, 1, "start 1, " + usual},
	} {
		servers := &fakeServers{}
		s := rig.Idle()
		if c.series != nil {
			s.Opts = c.series.Join(s.Opts)
		}
		s.Ops, s.Keeper, s.Stage, s.Aim = plainRunner{}, keeper.New(servers), &explore.Stage{}, c.aim
		s.Keeper.Serve(nil, servers)
		s.Connections = c.connections
		x := &crashRun{Rig: s, damage: &damage{}, startChecked: true}
		faults, err := x.faults([]string{c.fault})
		if err == nil {
			err = faults[0].Heal(t.Context())
		}
		if got := strings.Join(servers.events, ", "); err != nil || got != c.events {
			t.Errorf("%s: %q, want %q; %v", name, got, c.events, err)
		}
	}
}
