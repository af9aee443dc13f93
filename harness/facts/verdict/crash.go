package verdict

import (
	"fmt"
	"time"
)

// Crash says how a server process ended that neither a fault nor the harness had ended.
type Crash struct {
	Process   string   `json:"process"`          // such as "server 1"
	AtNS      int64    `json:"at_ns"`            // of the first time, since the run's zero
	Code      int      `json:"code"`             // exit code of the first time; -1 after a signal
	Signal    string   `json:"signal,omitempty"` // such as "segmentation fault"
	Times     int      `json:"times"`            // how often the process ended by itself
	Restarted int      `json:"restarted"`        // how often it was started again
	Log       string   `json:"log"`              // name of its log file
	Lines     []string `json:"lines,omitempty"`  // last lines of the log at the first time

	LastError string `json:"last_error,omitempty"` // the last of those lines that reports an error
}

// ExitStatus is the exit code or the signal.
func (c Crash) ExitStatus() string {
	if c.Signal != "" {
		return "signal: " + c.Signal
	}
	if c.Code < 0 {
		return "below a watcher that lived on"
	}
	return fmt.Sprintf("exit code %d", c.Code)
}

// Sentence says what happened.
func (c Crash) Sentence() string {
	s := fmt.Sprintf("The process %s crashed %s into the run (%s)", c.Process, time.Duration(c.AtNS).Round(time.Millisecond), c.ExitStatus())
	if c.Times > 1 {
		s += fmt.Sprintf(", and %d more times", c.Times-1)
	}
	switch c.Restarted {
	case 0:
		return s + "; it was not started again"
	case 1:
		return s + "; it was started again"
	}
	return s + fmt.Sprintf("; it was started again %d times", c.Restarted)
}
