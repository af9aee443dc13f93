package preflight

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

const (
	// mostSetupRepairs bounds a set-up. A service may dial its stores one by one.
	mostSetupRepairs = 16
	// mostWays bounds the commands that get a start for the tables, the rows or the jobs, and also the SQL sources.
	mostWays = 5
)

// Setup changes what the test has guessed about a service, until plain requests do their work.
type Setup struct {
	// Try starts a candidate with one server process, and sends the requests.
	Try func(Candidate) Reached
	// Migrate runs only the schema of a candidate.
	Migrate func(Candidate) Tables

	Best    Candidate
	Reached Reached // by Best

	check    *checkRemedies     // nil for a recording
	tried    map[string]Reached // by the text of a candidate
	rejected []rejection
	err      error
}

// tryOnce is Try, unless the same text has been tried.
func (s *Setup) tryOnce(c Candidate) Reached {
	if _, found := s.tried[c.text]; !found {
		s.tried[c.text] = s.Try(c)
	}
	return s.tried[c.text]
}

// prove tries a guess. The right guess may only lead to the next obstacle, such as the log-in at the mail server. So a
// guess that gets no further is tried once more with what the service has shown to lack.
func (s *Setup) prove(c Candidate) (Candidate, Reached) {
	reached := s.tryOnce(c)
	if reached.beats(s.Reached) || reached.Progress == Served {
		return c, reached
	}
	lacks, _ := Lacks(c.Target) // then the guess stays as it is
	if !slices.ContainsFunc(lacks, func(r Repair) bool { return !r.inPlace }) {
		return c, reached
	}
	completed, done := c.with(lacks...)
	if !done {
		return c, reached
	}
	return completed, s.tryOnce(completed)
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

// checkRemedies are those that only the check of one request has. Each returns nil if it does not help, and may be nil.
type checkRemedies struct {
	oneProcess func() []Repair
	request    func() ([]Repair, error)
}

// Tables is what a schema has created.
type Tables struct {
	Names []string
	Known bool // the service can have no others
	Err   error
}

// mayHave reports whether the table that the service has missed may be there. Without a name, any of its own counts.
func (t Tables) mayHave(missing string) bool {
	return !t.Known || slices.ContainsFunc(t.Names, func(name string) bool {
		return strings.EqualFold(name, missing) || missing == "" && !store.IsBookkeeping(name)
	})
}
