package stages

import (
	"context"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports"
)

// Options say what to test. Target, File, Out and Seed are required.
type Options struct {
	Target     target.Target
	File       string            // of the target, for the commands that repeat a finding
	Out        string            // directory of the reports
	Seed       uint64            // of the scenarios
	Time       time.Duration     // limit for the whole test; 0 gives each route RouteTime
	All        bool              // go on after a stage has found doubled or lost work
	Thorough   bool              // run all stages and crash points
	Strict     bool              // a warning fails the test
	Parallel   int               // testbeds at a time; 0 is one, and more where that saves time
	Only, Skip []string          // names of stages
	KnownSetup bool              // the target file is not new, so the set-up is shown only if it has news
	explains   bool              // see Explain
	heard      *record.Recording // takes the place of a new one
	BinDir     string            // of PostgreSQL; "" detects it

	Routes        []string // names of the routes to test; nil is all
	Shard, Shards int      // test only the Shard-th of so many parts of the routes, from 1; 0 is all

	// Describe writes the fields request and key for a recorded request. A target that records needs it.
	Describe func(method, path string, header http.Header, body []byte) (fields string, err error)

	// Listen lets a person click anew for a target that listens, until a line comes. nil plays the saved clicks.
	Listen io.Reader
	// Export names a target file. Run then tests nothing, and writes the clicks beside that file, without their secrets.
	Export string

	// These may be nil.
	Progress func(stage string) run.Progress
	Tell     func(line string)            // shows a message about PostgreSQL, or about a line that was written into File
	Ended    func(reports.Combined) error // is called when a stage has its result, which comes last
	Asked    func([]result.Question)      // shows the questions of the check, as soon as its controls are done

	// Confirm asks the user before a missing server is installed outside the cache.
	Confirm func(ctx context.Context, question string) bool
	// Password asks the user for that of a database which is to be copied.
	Password func(ctx context.Context, question string) string

	// Answer lets the user answer those questions instead. It returns the target as its file is then, and the test begins again.
	Answer func(context.Context, []result.Question) (target.Target, error)
}

// RouteTime bounds each route, and the recording, of a test without a time of its own.
const RouteTime = 15 * time.Minute

func (o Options) tell(line string) {
	if o.Tell != nil {
		o.Tell(line)
	}
}

// mayShortenSleeps needs the search, which ends with the race at the real speed.
func (o Options) mayShortenSleeps() bool {
	explores := !slices.Contains(o.Skip, "explore") && (len(o.Only) == 0 || slices.Contains(o.Only, "explore"))
	return explores && !o.Thorough && !o.Target.Running()
}

// depth is short only if the orders and the crash points are there to do the work of the longer scenarios.
func (o Options) depth() combined.Depth {
	switch {
	case o.explains:
		return combined.Short
	case len(o.Only) > 0, slices.Contains(o.Skip, "explore"), slices.Contains(o.Skip, probe.CrashPoints), o.Target.Running():
		return ""
	case o.Thorough:
		return combined.Thorough
	}
	return combined.Short
}

func hasRoutes(t target.Target) bool { return t.Records() || t.RouteNames() != nil }
