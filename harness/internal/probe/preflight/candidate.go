package preflight

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/specfile"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// Candidate is a target with some repairs that its file does not have yet.
type Candidate struct {
	Target  target.Target
	Repairs []Repair
	text    string
}

// AsWritten is the candidate without repairs.
func AsWritten(t target.Target) Candidate {
	text, _ := specfile.Read(t.File()) // without a file, no repair can be made
	return Candidate{Target: t, text: string(text)}
}

// with adds a repair, if the file can take it.
func (c Candidate) with(r Repair) (_ Candidate, done bool) {
	text, done := r.edit(c.Target.File(), c.text)
	if !done {
		return c, false
	}
	t, err := target.ParseEdited(c.Target, []byte(text))
	if err != nil {
		return c, false
	}
	return Candidate{t, append(slices.Clone(c.Repairs), r), text}, true
}

// Progress is how far plain requests have got.
type Progress int

// The steps of progress.
const (
	NotStarted Progress = iota
	LacksTables
	Unanswered
	Refused
	Served
)

// Reached is what plain requests have shown of a candidate.
type Reached struct {
	Progress   Progress
	Routes     int  // of a recording, that have succeeded
	UsesServer bool // the service has used an SQL server
	UsesFile   bool // it has opened a database in a file
}

func (r Reached) beats(other Reached) bool {
	return r.Routes > other.Routes || r.Routes == other.Routes && r.Progress > other.Progress
}

// Search changes what the test has guessed about the start of a service, until plain requests work.
type Search struct {
	// Try starts a candidate with one process, and sends the requests.
	Try func(Candidate) Reached

	Best    Candidate
	Reached Reached // by Best
	Hint    string  // a further sentence about migrations that were not taken; "" for none
}

// FindDatabase looks for the database of the service, and for its tables if it may lack some.
func (s *Search) FindDatabase(mayLackTables bool) {
	if s.findOwnLogin() {
		return
	}
	if !mayLackTables {
		s.takeBackVariable()
		return
	}
	ways := []func() bool{s.findMigration, s.takeBackVariable}
	if mayPreferFile(s.Best) {
		slices.Reverse(ways)
	}
	for _, helps := range ways {
		if helps() {
			return
		}
	}
}
