// Package trace records the statements that a service sends through the proxies of a testbed, and sums them up by request.
//
// A proxy knows connections, not requests. So the caller sends one request, or one group of duplicates, at a time, and a step belongs to the
// request during which it began. Only the Recorder uses a clock.
package trace

import (
	"regexp"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/store/statement"
)

// Conn identifies a connection among those of all proxies.
type Conn struct {
	Path int
	ID   uint64
}

// Step is one statement, command or call.
type Step struct {
	Store      string // its title, or the name that the target file gives it
	Conn       Conn
	Text       string // as it was sent, until normalize has removed its values
	Start, End time.Time
	Result     string // what the store answered, without the rows
	Wrote      bool   // it changed rows
	Undone     bool   // it failed, or rolled back
	InTx       bool   // a transaction is open after it
}

func (s Step) isSQL() bool { return schedule.TraitsOf(s.Store).SQL }

func (s Step) took() time.Duration { return s.End.Sub(s.Start) }

// normalize removes from the text what differs between requests.
func (s Step) normalize() Step {
	if !s.isSQL() {
		s.Text = variable.ReplaceAllString(s.Text, "?")
		return s
	}
	s.Text = closing.Replace(statement.Form(s.Text))
	s.Undone = s.Undone || s.Text == "rollback"
	return s
}

// variable matches the parts of a Redis key or a path that may be an id: those with a digit, and very long ones.
var variable = regexp.MustCompile(`[^\s:/;{}]*[0-9][^\s:/;{}]*|[^\s:/;{}]{32,}`)

// closing removes the spaces that the normal form has around punctuation.
var closing = strings.NewReplacer(" . ", ".", " , ", ", ", " ,", ",", "( ", "(", " )", ")", " :: ", "::")

// ID names a step among those of its request.
type ID struct {
	Store, Text string
	N           int // how many equal steps came before it
}

// identifier gives the steps of one request their IDs, in order.
type identifier map[ID]int

func (seen identifier) next(s Step) ID {
	form := ID{Store: s.Store, Text: s.Text}
	id := ID{s.Store, s.Text, seen[form]}
	seen[form]++
	return id
}

// writes reports whether a step may have changed rows. PostgreSQL's answer to a query does not count what its WITH clause wrote.
func (s Step) writes() bool {
	if s.Wrote || !schedule.TraitsOf(s.Store).Parsed || s.Undone || !strings.HasPrefix(s.Text, "with ") {
		return s.Wrote
	}
	return writingClause.MatchString(s.Text)
}

var writingClause = regexp.MustCompile(`\((insert into|update|delete from|merge into) `)
