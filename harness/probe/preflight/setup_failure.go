package preflight

import (
	"errors"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Failure describes the first step of a set-up that has no proof. It states only what was seen, and holds no secret.
type Failure struct {
	Step      string       // such as "the server did not start"; "" if only the error tells
	LastError string       // see Reached
	Logs      string       // their folder
	Tried     []string     // each candidate that did not help, and why
	Next      string       // the flag or the line that helps; "" if only the error can tell
	Offers    []result.Fix // commands that only the user may choose
	GoesOn    bool         // the requests work, so that all but their jobs can be tested
}

// lastError is LastError, or else the last error in the log of the first server; "" for none.
func (r Reached) lastError() string {
	if r.LastError != "" || r.Logs == "" {
		return r.LastError
	}
	const searched = 200
	lines, _ := process.LastLines(target.LogPath(r.Logs, 1), searched) // a server that never ran has no log
	at := slices.IndexFunc(lines, NamesMissingTable)
	if at < 0 || r.Progress != LacksTables {
		at = process.LastError(lines)
	}
	if at < 0 {
		return ""
	}
	return strings.TrimSpace(lines[at])
}

// obstacle names the step that has failed. Other errors of a start name their own field, and get "".
func (r Reached) obstacle() string {
	switch {
	case errors.As(r.Err, new(target.SchemaError)):
		return "the tables were not created"
	case r.Progress == LacksTables:
		return "a table or a column is missing"
	case errors.As(r.Err, new(testbed.FurtherProcessError)):
		return "a further server process did not start beside the first"
	case errors.Is(r.Err, process.ErrNotReady):
		return "the server did not start"
	case r.Progress == NotStarted:
		return ""
	case r.Progress == Unanswered:
		return "the server did not answer"
	case len(r.Untaken) > 0:
		return "no worker took the jobs of the " + strings.Join(r.Untaken, " and the ")
	}
	return "the request did not do its work"
}
