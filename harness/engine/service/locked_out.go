package service

import (
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// SharedFiles are the embedded stores that several processes of a testbed write to. That is the test's choice, and
// most such services run alone. So an error for their lock fails no service.
type SharedFiles []store.Driver

// SharedFilesOf is empty for a single process.
func SharedFilesOf(bed *testbed.Testbed) SharedFiles {
	if len(bed.Replicas) < 2 {
		return nil
	}
	return bed.Attached().WrittenInFiles()
}

// Excuse returns what is not checked if such a lock explains a 5xx; otherwise "". logged is what the process of the
// attempt wrote meanwhile.
func (files SharedFiles) Excuse(a *history.Attempt, logged string) string {
	for _, driver := range files {
		if driver.Locked.Match(a.Body) || driver.Locked.MatchString(logged) {
			return "the 5xx answers for a locked " + driver.Title + " database, which the processes of the test share. " +
				"If you run several processes too, let them wait longer for the lock"
		}
	}
	return ""
}
