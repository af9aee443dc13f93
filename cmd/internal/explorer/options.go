package explorer

import (
	"errors"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// Options are the flags of `explore`.
type Options struct {
	Target      string // a target file; "" is the bundled order server
	Bundled     bool
	Setup       rig.Options
	Search      explore.Options
	Requests    string // a number, or the endpoints of requests that run together
	Keys        string
	AllPairs    bool
	Replicas    int
	NoReduction bool
	Replay      string
	CrashPoints bool
	Crash       crashes.Options
	Export      string // takes the counterexample as a test
	Out         string
	Queue       string // whose workers play the schedules
	Workers     int    // on this machine
	Strict      bool
	JSON, Quiet bool
	show        *progress.Progress
	Command     string // repeats the exploration
	Given       func(flag string) bool
}

// AsksForBundled reports whether the flags leave no room for the default target file. A saved schedule names its own.
func (f Options) AsksForBundled() bool {
	return f.Bundled || f.Replay+f.Setup.Variant+f.Setup.Strategy != ""
}

// complete sets the options that depend on other flags, and checks them.
func (f *Options) complete() error {
	if f.Replicas != 0 && f.Replicas != 1 {
		return fmt.Errorf("--replicas %d: use 1 for one server process, or 0 for one process for each request", f.Replicas)
	}
	if f.Replay != "" && f.Out != "" {
		return errors.New("--out: a replay produces no new result; remove --out")
	}
	if strings.HasSuffix(f.Export, ".go") && f.Target == "" {
		return errors.New("--export: a Go test starts the service of a target file; add the target file, or write a .json file")
	}
	if err := f.checkShared(); err != nil {
		return err
	}
	named := targetfile.Selection{File: f.Target}
	if err := named.Load(); err != nil {
		return err
	}
	f.Setup.Target, f.Setup.OneProcess = named.Target, f.Replicas == 1
	if err := f.takeRequests(); err != nil {
		return err
	}
	f.Setup.FactsDir = f.Out
	f.Search.Reduce, f.Search.Symmetry = !f.NoReduction, !f.NoReduction
	if result.AcceptsIn(f.terms().Accept, schedule.OrdersStage) && f.Replay == "" { // a new finding may follow a known one
		f.Search.KeepGoing, f.Search.PastMinor = true, true
	}
	if f.CrashPoints {
		f.Setup = f.Setup.WithCrashLimits()
	}
	return errors.Join(f.Setup.Validate(), f.Crash.Validate())
}

// terms leaves out what is accepted only at some routes, unless the search is about one of those alone.
func (f Options) terms() result.Terms {
	t := f.Setup.Target
	if main, found := t.Endpoint(contract.ServiceRoute); found && len(f.Setup.Together) == 0 && !f.Given("route") {
		return t.Terms(f.Strict).At(main.Name(), main.Scope)
	}
	return t.Terms(f.Strict).At()
}

// checkShared refuses what only one machine can do.
func (f *Options) checkShared() error {
	how := "--queue"
	switch {
	case f.Workers < 0:
		return fmt.Errorf("--workers %d: use a positive number", f.Workers)
	case f.Workers > 0 && f.Queue != "":
		return errors.New("--workers: it starts a queue of its own; remove --queue, or start idemstorm worker")
	case f.Workers > 0:
		how = "--workers"
	case f.Queue == "":
		return nil
	}
	for name, given := range map[string]bool{"--random": f.Search.Random > 0, "--replay": f.Replay != "", "--crash-points": f.CrashPoints, "--all-pairs": f.AllPairs} {
		if given {
			return fmt.Errorf("%s: it runs in one process; remove %s", name, how)
		}
	}
	return nil
}

// pairTime bounds the exploration of one pair of --all-pairs.
const pairTime = time.Minute

// takeRequests reads --requests, --keys and --all-pairs.
func (f *Options) takeRequests() error {
	number, err := strconv.Atoi(f.Requests)
	switch {
	case f.AllPairs && f.Requests != "":
		return errors.New("--all-pairs: it names the requests itself; remove --requests")
	case f.AllPairs:
		first := f.Setup.Target.AllEndpoints()[0].Name()
		f.Setup.Together = []string{first, first}
		if f.Search.Time == 0 {
			f.Search.Time = pairTime
		}
	case f.Requests == "":
	case err == nil:
		f.Setup.Requests = number
	default:
		f.Setup.Together = strings.Split(strings.ReplaceAll(f.Requests, " ", ""), ",")
	}
	if f.Setup.Keys = rig.KeyUse(f.Keys); len(f.Setup.Together) == 0 {
		if f.Keys != "" {
			return errors.New("--keys: it is for requests to named endpoints; add --requests refund,capture or --all-pairs")
		}
		return nil
	}
	for _, name := range []string{"case", "route", "crash-points"} {
		if f.Given(name) {
			return fmt.Errorf("--%s: it cannot be combined with requests to named endpoints; remove one of them", name)
		}
	}
	return nil
}
