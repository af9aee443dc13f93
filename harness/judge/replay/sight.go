package replay

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Sight says what a recording could see of the data of a request. A server inside a test suite may use mocks or a
// database in memory, or roll back. The replay then lacks the rows on which the request has worked.
type Sight int

// The sights.
const (
	AllData    Sight = iota // the test has started the server
	SomeData                // the suite has started the server, and has used the test's database
	NoDatabase              // the suite has started the server, and nothing shows that it uses the test's database
)

// ShareStores is the advice for such a suite.
const ShareStores = "Let the tests commit to the database that the service uses, or test with --curl or --listen"

func isRow(c effect.Change) bool { return isData(c) && !c.Store.HoldsKeys() }

func isData(c effect.Change) bool {
	return !c.Leaves() && !slices.Contains([]effect.Store{effect.Files, effect.Unnamed, Unread}, c.Store)
}

// HasRows reports whether one of some changes is in a database.
func HasRows(changes []effect.Change) bool { return slices.ContainsFunc(changes, isRow) }

// UnseenTable names a table in the work of a replay, if the recording has seen none of the request's data; otherwise "".
// isLate says that the work follows the answer, where no recording looks.
func (then Recorded) UnseenTable(work []effect.Change, isLate bool) string {
	at := -1
	switch {
	case then.Sight == AllData, HasRows(then.Changes):
	case !isLate && !slices.ContainsFunc(then.Changes, isData):
		at = slices.IndexFunc(work, isData)
	case then.Sight == NoDatabase:
		at = slices.IndexFunc(work, isRow)
	}
	if at < 0 {
		return ""
	}
	return work[at].TableName()
}
