package console

import (
	"cmp"
	"io"
	"os"

	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// Waits names the programs for which this process has waited long.
var Waits = &progress.Waits{To: os.Stderr, Clean: Printable}

// Pulse is nil unless stderr is a log. A terminal has bars instead.
var Pulse *progress.Pulse

// StartPulse keeps a log from falling silent, until stop is called.
func StartPulse() (stop func()) {
	if term.IsTerminal(int(os.Stderr.Fd())) {
		return func() {}
	}
	Pulse, stop = progress.StartPulse(os.Stderr)
	Waits.To = Pulse.Follow(os.Stderr)
	return stop
}

// NewProgress shows progress on stderr: bars on a terminal that can redraw, plain lines elsewhere.
func NewProgress(quiet bool) *progress.Progress {
	if quiet {
		return progress.New(os.Stderr, progress.Options{Quiet: true})
	}
	redraws := term.IsTerminal(int(os.Stderr.Fd())) && os.Getenv("TERM") != "dumb"
	return progress.New(Pulse.Follow(os.Stderr), progress.Options{Terminal: redraws, Waits: Waits, Pulse: Pulse})
}

// ProgressWriter returns a writer to stdout that keeps the progress bars below its lines.
func ProgressWriter(show *progress.Progress, stdout io.Writer) io.Writer {
	_, standard := stdout.(screen)
	return show.LineWriter(stdout, standard && term.IsTerminal(int(os.Stdout.Fd())))
}

// NamedPhases returns a progress that shows a name before each phase, as in "race: start the server".
func NamedPhases(show *progress.Progress, name string) run.Progress { return named{show, name} }

// named adds the scenario's name to the phase.
type named struct {
	*progress.Progress
	scenario string
}

// phaseTitles are the phases of a run that are not in the scenario.
var phaseTitles = map[string]string{
	"start": "start the server", "controls": "try single operations", "settle": "repeat open operations", "check": "check the results",
}

// Phase implements harness.Progress.
func (n named) Phase(phase string, total int64) {
	n.Progress.Phase(n.scenario+": "+cmp.Or(phaseTitles[phase], phase), total)
}
