package preflight

import (
	"cmp"
	"errors"
	"regexp"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/target"
)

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
	Progress    Progress
	Routes      int           // of a recording, that have succeeded
	Untaken     []string      // queues whose jobs no worker has taken
	QueuedAfter time.Duration // those jobs were waiting so long after the start, at the latest
	UsesServer  bool          // the service has used an SQL server
	UsesFile    bool          // it has opened a database in a file
	Wipes       bool          // it has dropped or emptied a table while it started
	PortClash   bool          // a process of its command has found its port taken

	Err       error  // of a testbed that did not open
	LastError string // in the words of the service or its database; "" for none
	Missing   string // the table that an error has named; "" for none
	Logs      string // the folder with the logs of this start

	NoGuesses bool // another database, schema, seed or worker cannot help, or must not be tried
	Usable    bool // it is a recording that need not be made again for a store which the target file lacks
}

func (r Reached) beats(other Reached) bool {
	return cmp.Or(r.Routes-other.Routes, int(r.Progress-other.Progress), len(other.Untaken)-len(r.Untaken)) > 0
}

// Unopened is what a testbed has reached that did not open. Guesses may help if its schema has failed, its service did
// not start, or a seed has missed a table.
func Unopened(err error) Reached {
	if NamesMissingTable(err.Error()) {
		return Reached{Progress: LacksTables, Err: err, Missing: MissingTable(err.Error())}
	}
	mayLackTables := errors.Is(err, process.ErrNotReady) || errors.As(err, new(target.SchemaError))
	return Reached{Progress: NotStarted, Err: err, NoGuesses: !mayLackTables, PortClash: NamesPortClash(err.Error())}
}

var (
	// namesMissingTable matches the words of the databases and of Prisma for a missing table or column.
	namesMissingTable = regexp.MustCompile(`(?i)\b(relation|table|column) \S+ (does not|doesn't) exist|no such (table|column)|` +
		`unknown column|has no column named`)
	missingTable = regexp.MustCompile(`(?i)\b(?:relation|table) \S*?(\w+)[^\w\s]* (?:does not|doesn't) exist`)
)

// NamesMissingTable reports whether an error or a log says that a table or a column is missing.
func NamesMissingTable(text string) bool { return namesMissingTable.MatchString(text) }

// MissingTable returns gifts for a text with `relation "public.gifts" does not exist`; "" if it names no table.
func MissingTable(text string) string {
	if m := missingTable.FindStringSubmatch(text); m != nil {
		return m[1]
	}
	return ""
}
