package run

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/engine/loadgen"
	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	"github.com/idemstorm/idemstorm/scenarios"
)

// Names of the files in a run directory, beside the logs of the servers.
const (
	FileScenario = "scenario.yaml"
	FileContract = "contract.json" // what the target promises, so that a run can be judged again without its target file
	FilePlan     = "plan.jsonl.gz"
	FileHistory  = "history.jsonl.gz"
	FileEvidence = "evidence.json"
	FileLatency  = "latency.hlog"
)

// ErrOtherPlan means that a seed no longer gives the plan that Options.Plan asks for.
var ErrOtherPlan = errors.New("the plan has changed since: scenario, version or overrides differ")

// Options describe one run of one scenario.
type Options struct {
	Scenario scenarios.Scenario
	Ref      string // how the scenario was named, for the command that reproduces the run; "" is its own name
	Target   target.Target
	Program  string            // path of idemstorm, for targets that are part of it; "" is this program
	Counters []service.Counter // sources of evidence that the caller reads, in the order of the target's Evidence.Counted
	Salt     target.KeyBytes   // mixed into the keys that a running service gets, which must be new to it; zero draws one
	Send     Send              // sends the load, from other machines; nil sends it from here
	Share    *verdict.Share    // sends only this part of the plan, for Merge
	Again    string            // command that runs the same plan again; "" is that of idemstorm run
	Limits   loadgen.Limits    // limits on what is sent; zero has none
	Variant  string            // broken variant of the target; "" is the target itself
	Strategy string            // claim strategy; overrides the scenario's; "" keeps it
	Replicas int               // overrides the scenario's and the target's; 0 keeps them
	Seed     uint64
	Duration time.Duration   // length of open-loop phases, if not 0
	Rate     float64         // arrivals per second of open-loop phases, if not 0
	Pace     *scenarios.Pace // that the scenario is fitted to; nil measures it, unless Plan is set
	Plan     string          // beginning of the digest that the plan must have; "" accepts any plan
	Dir      string          // run directory, created by Run; files of an earlier run are removed
	Among    bool            // one of several scenarios: if this machine cannot run it, it is inconclusive, and no error
	Facts    []verdict.Fact  // what the caller knows about the run, for the report
	Doubts   []string        // why the caller doubts the verdict; with any, it is never held
	Progress Progress        // nil shows nothing

	State      *userdata.State // with which the stores begin; nil for the data of the target file
	Routes     []string        // as --route names them, in the command that repeats the run; nil for all
	Spread     bool            // the harness has chosen its routes and its number of keys, and not the user
	HasFailed  bool            // an earlier scenario has, so no claim is worth a long wait
	GateRoutes bool            // P99 holds for each protected route

	// NoteUnused is told to which parts the traffic and its jobs have sent nothing. isSure is false if some of that is missing. It may be nil.
	NoteUnused func(parts []fault.Target, isSure bool)

	Terms     result.Terms
	Strict    bool          // the command that repeats the run must say so
	Bundled   bool          // the command that repeats the run must ask for the bundled server
	P99       time.Duration // adds a gate on the service time of undisturbed requests, if not 0
	MaxErrors *float64      // overrides the scenario's limit on errors; nil keeps it

	lender         *Lender         // nil when shares are merged
	waitsForClaims bool            // see claimAgeing
	renewsFirst    bool            // see mayBeOfExpiry
	bearsRefusals  bool            // see errOnlySuspected
	raises         []capture.Scale // before the first request
	follows        *handover       // nil unless it takes the controls of an earlier scenario
	handsOn        bool            // nothing so far keeps the next scenario from taking its testbed
}

// Send is loadgen.Run for a plan that can be shared out.
type Send func(context.Context, loadgen.Config, *workload.Plan) (loadgen.Result, error)

// Progress shows how far a run is.
type Progress interface {
	Phase(name string, total int64) // a phase of total operations begins; 0 if the number is not known
	Add(n int64)                    // n more operations have ended
	Done()                          // the phase has ended
}

// noProgress shows nothing.
type noProgress struct{}

func (noProgress) Phase(string, int64) {}
func (noProgress) Add(int64)           {}
func (noProgress) Done()               {}

// Lender says where a run gets its testbed.
type Lender struct {
	Pool  *pool.Pool
	Known calibration.Calibration
	// Shares lets it use one that others use too. Known must have a Check, and no other run of the pool may have the same
	// seed. Rows and work of earlier probes may cause a violation or a doubt, so the caller must confirm those.
	Shares bool
	// Last reports whether no other probe needs a testbed any more. Only Shares needs it.
	Last func() bool
	// AllKeys keeps the number of keys at any pace, for a run that no search backs up.
	AllKeys bool

	run *run // nil until it has its testbed
}

// saveInputs saves the scenario and the contract.
func (o Options) saveInputs() error {
	return errors.Join(o.saveScenario(), atomicfile.WriteJSON(filepath.Join(o.Dir, FileContract), o.Target.StatedContract(), "  "))
}

func (o Options) saveScenario() error {
	data, err := yaml.Dump(o.Scenario, yaml.WithLineWidth(-1))
	if err != nil {
		return fmt.Errorf("encode the scenario: %w", err)
	}
	return os.WriteFile(filepath.Join(o.Dir, FileScenario), data, 0o644)
}
