package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/target/project"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// Failure describes the first step of a set-up that has no proof. It states only what was seen, and holds no secret.
type Failure struct {
	Step      string        // such as "the server did not start"; "" if only the error tells
	LastError string        // see Reached
	Logs      string        // their folder
	Tried     []string      // each candidate that did not help, and why
	Next      string        // the flag or the line that helps; "" if only the error can tell
	Offers    []verdict.Fix // commands that only the user may choose
	GoesOn    bool          // the requests work, so that all but their jobs can be tested
}

// rejection is a command or a file that did not help.
type rejection struct{ name, why string }

// reject notes what a candidate has reached.
func (s *Setup) reject(name string, c Candidate, r Reached) {
	why := r.obstacle()
	broken, isBroken := errors.AsType[testbed.BrokenError](r.Err)
	switch {
	case isBroken:
		why = broken.How
	case r.Err != nil && !errors.Is(r.Err, process.ErrNotReady):
		_, ofField, _ := strings.Cut(r.Err.Error(), c.Target.File()+": ")
		why = cmp.Or(ofField, r.Err.Error())
	case r.lastError() != "":
		why += ": " + r.lastError()
	}
	why = fmt.Sprintf("%.240s", c.Target.Redactor().Text(why))
	if !strings.Contains(why, r.Logs) {
		why += " (logs: " + r.Logs + ")"
	}
	s.rejected = append(s.rejected, rejection{name, why})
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

// Failure describes where the best candidate has stopped.
func (s *Setup) Failure() Failure {
	t, r := s.Best.Target, s.Reached
	f := Failure{Step: r.obstacle(), Logs: r.Logs}
	f.LastError = fmt.Sprintf("%.300s", t.Redactor().Text(r.lastError()))
	for _, one := range s.rejected {
		f.Tried = append(f.Tried, one.name+": "+one.why)
	}
	p := t.Project()
	if p.Dir == "" { // the target has declined the seal
		p = project.Read(t.WorkDir(), nil)
	}
	switch {
	case r.Progress == LacksTables || errors.As(r.Err, new(target.SchemaError)):
		s.adviseOnTables(&f, p)
	case errors.As(r.Err, new(testbed.FurtherProcessError)):
		f.LastError, f.Next = "", "If only one process ever runs, write start: {replicas: 1} into "+t.PathArgument()
	case errors.Is(r.Err, process.ErrNotReady):
		f.Next = "If the service needs a variable, add --env NAME=value. If it needs its tables first, add --migrate COMMAND"
	case r.Progress >= Refused && len(r.Untaken) > 0:
		s.adviseOnWorkers(&f, p)
	case r.Progress == Refused && !r.NoGuesses:
		s.adviseOnRows(&f, p)
	}
	return service.Redact(t, f)
}

// untried drops the commands that have not helped or that run already. One key chooses among the rest.
func (s *Setup) untried(commands []string) (left []string) {
	const most = 8
	for _, command := range commands {
		isRejected := slices.ContainsFunc(s.rejected, func(r rejection) bool { return r.name == command })
		if command != "" && !isRejected && !isRunning(s.Best.Target, command) && !slices.Contains(left, command) {
			left = append(left, command)
		}
	}
	return left[:min(len(left), most)]
}
