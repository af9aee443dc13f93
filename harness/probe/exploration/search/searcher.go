package search

import (
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
)

// Searcher plays the orders of the steps of some requests, and confirms what it finds.
type Searcher struct {
	*rig.Rig
	subject Subject // nil for the duplicates of the case

	searching bool               // only the order of the steps varies
	compared  int                // schedules whose effects were compared
	confirmed *schedule.Schedule // by the search so far; see confirmAtOnce
	crashes   []verdict.Crash    // of the server processes, without a fault
	jobsTried bool               // their schedules were played
	erased    int                // users that were erased so far
	gaps      []duty.Gap
}

// New returns the searches on a rig.
func New(x *rig.Rig) *Searcher { return &Searcher{Rig: x} }

// Subject is a group of requests that a Searcher plays in place of duplicates. It judges its own schedules.
type Subject interface {
	Scenario() explore.Scenario
	// OddEnd is the harm of the last schedule, if that has only ended like no serial order.
	OddEnd() (harm string, isOdd bool)
	// Withdraw takes such a harm that has not come again.
	Withdraw(harm string)
	// SaveWithdrawn follows each search.
	SaveWithdrawn(schedule.Result)
	// Doubts and notChecked say what the searches so far leave open.
	Doubts() verdict.Doubts
	NotChecked() []string
}

// Use lets the next searches play a subject.
func (x *Searcher) Use(s Subject) { x.subject = s }

// IgnoreCrashes keeps the crashes out of the result that come until the returned function is called.
func (x *Searcher) IgnoreCrashes() (until func()) {
	before := x.crashes
	return func() { x.crashes = before }
}

// slowerBy divides the budget of a search whose schedules each wait for a job or a start.
const slowerBy = 5

// Fitted returns the options of a search for this service and a scenario.
func (x *Searcher) Fitted(o explore.Options, scenario explore.Scenario) explore.Options {
	allowed, _ := x.Reducible()
	o.Reduce, o.Classes = o.Reduce && allowed, scenario.Classes()
	if x.Ops.Traits().Slow {
		o = explore.WithBudget(o, explore.Budget(o)/slowerBy)
	}
	o.Began = time.Now() // each repetition of the search has only the time that is left
	return o
}

func isInTime(o explore.Options) bool {
	return o.Time == 0 || time.Since(o.Began) < o.Time || time.Now().Before(o.Latest)
}
