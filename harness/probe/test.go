package probe

import (
	"cmp"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/pool"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
	"github.com/idemstorm/idemstorm/harness/probe/compete"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/probe/timers"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Test is what the stages of one test share. Plan may use only the first group of fields.
type Test struct {
	Target target.Target // as its file has it; a stage runs Turn.Target
	File   string        // of the target, for the commands that repeat a finding
	BinDir string        // of PostgreSQL
	Seed   uint64        // of the scenarios
	All    bool          // a stage goes on after a finding
	Time   time.Duration // the user's limit for all stages; 0 without one
	Short  bool          // the stages do only what finds most faults; see short.go

	Thorough       bool   // the user has asked for all stages
	KeepsContract  bool   // no profile is looked for
	Scheduler      bool   // the project shows one, or the user has named the stage timers
	NamesScheduler bool   // the first of these
	WhyNoWait      string // why no stage can wait on testbeds of its own; "" if one can
	Route          Route  // zero unless the test has several

	Pool      *pool.Pool
	Explores  bool // a stage that explores is a part of the test
	Searches  bool // so is the stage Explore
	Deadline  time.Time
	MayRepair func([]preflight.Repair) bool
	Tell      func(line string) // shows a line at once, without secrets and with the name of its route

	// The check calls these while it runs.
	WantsAnswer func([]result.Question) bool // then the check ends, and the test begins again
	Show        func([]result.Question)
	SetupFailed func(preflight.Failure) (offers bool) // reports whether the user can choose a worker; may be nil

	told       sync.Map      // see TellOnce
	offered    *timers.Route // see OfferTimers; nil for none
	hasOffered bool
	start      preflight.Start // of the next check
	limited    sync.Map        // by stage, how often a rate limit has stopped it
}

// Route is what the stages know of their place in a test of several routes.
type Route struct {
	Title     string
	Again     string // the command that tests it again; "" if the commands of the stages do
	MayRepeat bool   // nothing says that a repetition must leave the work alone
	Stocks    Stocks
	Rivals    []compete.Rival
	Another   *compete.Rival    // other recorded requests of the route itself; nil for none
	Twice     []flow.Twice      // what it has done again after an earlier step
	Timers    *timers.Place     // nil if time passes in the turn of its stage
	Idle      func(does string) // see preflight.Listener
	Replay    *preflight.Replay // the same

	OwesRestart func() bool                 // see rig.Series
	Own         func(result.Fix) result.Fix // see combined.Route
}

// Stocks is what the other routes and the target file say about the numbers that a route moves.
type Stocks struct {
	Counted []string // the places that were seen to be no flags
	Covered []string // those at which another request of the route leaves enough for its retry

	MayRepeat, MustNotRepeat bool // the target file says so
}

// again is the command that repeats a finding.
func (t *Test) again(usual string) string { return cmp.Or(t.Route.Again, usual) }

// OneLine is the message of an error, without secrets.
func (t *Test) OneLine(err error) string {
	return strings.Join(strings.Fields(service.Redact(t.Target, err.Error())), " ")
}

// whyNotStarted says why stages that must start the service are left out; "" if they are not.
func (t *Test) whyNotStarted() string {
	if t.Target.Running() {
		return "the service runs already; write start instead of url"
	}
	return ""
}

// expectsFindings says that a stage must not stop at its first violation: an accepted one would hide the others.
func (t *Test) expectsFindings(stage string) bool {
	return result.AcceptsIn(t.Target.Accept, stage)
}

// TellOnce shows the first line about something, of whichever stage.
func (t *Test) TellOnce(about, line string) {
	_, told := t.told.LoadOrStore(about, true)
	if !told && t.Tell != nil {
		t.Tell(line)
	}
}

func (t *Test) request() target.FilledRequest {
	e, _ := t.Target.Endpoint(contract.ServiceRoute)
	return e.Render(target.Usual, target.Values{})
}
