package testrun

import (
	"os"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// progressOf shows the phases of a stage. Without --verbose they all have one name, in the reader's words.
func (f Options) progressOf(show *progress.Progress, stage string) run.Progress {
	if stage == "routes" { // its phases count different things
		console.Pulse.Enter(stage)
		if table, redraws := show.LineWriter(os.Stderr, true).(rowSetter); redraws {
			return withTable{show, table}
		}
		return show
	}
	if f.Verbose {
		console.Pulse.Enter(stage) // it may be between two phases
		return console.NamedPhases(show, stage)
	}
	stage = model.ActivityOf(stage)
	console.Pulse.Enter(stage)
	return oneName{show, stage}
}

// rowSetter is the writer of a terminal that redraws a table above its bar.
type rowSetter interface{ SetRow(n int, row string) }

// withTable is the progress of several routes at a terminal. The test gives it a row for each route.
type withTable struct {
	*progress.Progress
	table rowSetter
}

// SetRow implements rowSetter.
func (w withTable) SetRow(n int, row string) { w.table.SetRow(n, console.Printable(row)) }

type oneName struct {
	*progress.Progress
	name string
}

// Phase implements harness.Progress.
func (n oneName) Phase(_ string, total int64) { n.Progress.Phase(n.name, total) }
