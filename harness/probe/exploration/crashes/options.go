package crashes

import (
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

// Options say which faults strike which request.
type Options struct {
	Faults   []string // names of the faults, in this order; default all but hang, which is slow
	First    bool     // see explore.CrashPlan
	Replayed bool     // strikes the duplicate of a completed request, instead of a first request
	Cross    bool     // a duplicate runs at the same time
	Every    bool     // see explore.CrashPlan
	ByClass  bool     // see explore.CrashPlan; ignored if effects may lie outside the steps
	Progress func(done, of int)
	Fill     time.Duration // see explore.CrashPlan

	short  bool // see Shortened
	first  bool // set by FirstPart
	goesOn bool // see PastFindings
	// choose replaces the faults, which then strike only the request. It may be nil.
	choose func(*crashRun, []explore.Fault) []explore.Fault
}

// PastFindings returns options with which no violation ends the crash points.
func PastFindings(o Options) Options {
	o.First, o.goesOn = false, true
	return o
}

// Validate refuses unknown faults.
func (o Options) Validate() error {
	_, err := idleCrashRun().faults(o.Faults)
	return err
}

// NeedsOwnPostgres reports whether the exploration needs a PostgreSQL server of its own.
func (o Options) NeedsOwnPostgres() bool {
	return len(o.Faults) == 0 || slices.Contains(o.Faults, killPostgres)
}

const killPostgres = "kill-postgres"
