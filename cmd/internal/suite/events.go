package suite

import (
	"encoding/json"
	"io"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/progress"
)

// eventLines writes one JSON event per line. It is safe for concurrent use, and keeps the first write error in err.
type eventLines struct {
	mu  sync.Mutex
	w   io.Writer
	err error
}

func (l *eventLines) write(e reports.RunEvent) {
	e.Schema, e.At = reports.EventSchema, time.Now().UTC()
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err == nil {
		l.err = json.NewEncoder(l.w).Encode(e)
	}
}

func (l *eventLines) phase(scenario string) func(progress.Event) {
	return func(e progress.Event) {
		rate := 0.0
		if e.Took > 0 {
			rate = float64(e.Done) / e.Took.Seconds()
		}
		l.write(reports.RunEvent{
			Event: string(e.Kind), Scenario: scenario, Phase: e.Name, Done: e.Done, Total: e.Total, TookNS: int64(e.Took), PerSecond: rate,
		})
	}
}

func (l *eventLines) verdict(run verdict.Run, dir string) {
	exit := run.Verdict.Exit()
	l.write(reports.RunEvent{Event: reports.EventVerdict, Scenario: run.Scenario, Sentence: run.Verdict.Sentence(), Dir: dir, Exit: &exit, Run: &run})
}

// end writes the last event with the exit code, after an error event if the run failed without a verdict.
func (l *eventLines) end(dir string, err error) {
	code := exitcode.Of(err)
	if err != nil && !exitcode.IsShown(err) {
		l.write(reports.RunEvent{Event: reports.EventError, Error: console.OneLine(err), Exit: &code})
	}
	l.write(reports.RunEvent{Event: reports.EventEnd, Dir: dir, Exit: &code})
}
