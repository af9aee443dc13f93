package compete

import (
	"context"
	"net/http"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Runner plays trials on a running service, and keeps the results of the races. Package exploration implements it.
type Runner interface {
	// Service describes the service and the prepared requests.
	Service() Service
	// Prepare makes an opponent the second request. With nil, that is the main request under a new key, as at first.
	Prepare(context.Context, *Opponent) error
	// Keep plays a trial without a rewind, so that all later trials begin with the data that it leaves.
	Keep(context.Context, Trial) error
	// Rows gives access to the stores between two trials.
	Rows(context.Context) (Rows, error)
	// Assume adds an assumption to the results of the later races.
	Assume(text string)

	// Run sends the requests of a trial in turn, and judges nothing.
	Run(context.Context, Trial) (Result, error)
	// Trace is Run for one request, with its steps. before is called while each step is held, and may be nil.
	Trace(_ context.Context, _ Trial, before func(_ Rows, done []schedule.Step)) (Result, error)
	// TraceJobs sends the main request, and calls before when its work has reached each of Service.Jobs.
	TraceJobs(_ context.Context, before func(Rows, *explore.Job)) error

	// Race tries the orders of the steps of both requests. Each order must end as if the requests had run in turn.
	// goOn is false after a finding that ends the stage.
	Race(context.Context, Trial) (goOn bool, _ error)
	// RaceJobs sends both requests in turn, and races their jobs.
	RaceJobs(context.Context, Trial, JobRace) (goOn bool, _ error)
	// RaceFor is Race without findings. It returns duty.Raced if shows is true for some order.
	RaceFor(_ context.Context, _ Trial, shows func(Result) bool) (duty.Raised, error)
}

// Rows reads and edits single rows.
type Rows interface {
	Apply(context.Context, ...capture.Edit) error
	Number(_ context.Context, row store.RowChange, path string) (value float64, known bool)
	Similar(_ context.Context, row store.RowChange, column string) ([]string, error)
	UniqueColumns(_ context.Context, table string) ([]string, error)
}

// Service has the facts that decide which trials are possible.
type Service struct {
	Target      target.Target
	Requests    [2]request.Request
	Header      http.Header    // of the main request
	Users       int            // who can send a request
	NotCompared []string       // the places that are no work, by the target file or by the check
	Jobs        []*explore.Job // that save the work of a request, in the order of that work
	Allowance   int            // how many requests a process takes before its rate limit; 0 if none is known

	NewValues         bool // Prepare gives the main request other values or other rows
	Slow              bool // each operation waits for a job or a start
	Stepless          bool // the statements pass no proxy
	WorksAfterAnswer  bool
	RefusesDuplicates bool // its contract allows that
}

// mayEditTotals is false if a rule under "always" may tie a number to other rows, as a balance to its ledger.
func (s Service) mayEditTotals() bool { return len(s.Target.AlwaysQueries()) == 0 }

// Opponent is a rival, in the way in which it meets the main request.
type Opponent struct {
	Rival
	Way target.Target
}

// JobRace says what two runs of a job must leave. Jobs may rightly run in another order than their requests, so other
// differences from the requests in turn are no findings.
type JobRace struct {
	Job    *explore.Job
	Places []string                     // the totals, such as "shelves.books"
	Wrong  func(Changes) (place string) // names a total with a wrong value; "" if all are right
}
