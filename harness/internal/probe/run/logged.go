package run

import (
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/history"
	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
)

// loggedAtFailures finds what the service wrote during its first 5xx answers. With faults these are no findings.
func (r *run) loggedAtFailures(logs *service.LogIndex) (list []verdict.Logged) {
	const mostAttempts, mostBytes = 200, 256 << 10
	if len(r.Scenario.Faults) > 0 || !logs.Grew() {
		return nil
	}
	tried, size := 0, 0
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		if err != nil || tried == mostAttempts || size > mostBytes { // the judge reports a damaged history
			break
		}
		a := e.Attempt
		if a == nil || a.Status/100 != 5 {
			continue
		}
		tried++
		lines := logs.During(a.Replica, time.Duration(a.SentNS), time.Duration(a.DoneNS))
		for _, line := range lines {
			size += len(line)
		}
		if len(lines) > 0 {
			list = append(list, verdict.Logged{Attempt: history.Ref{Op: a.Op, N: a.N}, Lines: lines})
		}
	}
	return list
}

// noteLockedOut finds the 5xx answers that a locked database file explains, if several processes share one. That is the
// test's choice, and most such services run alone.
func (r *run) noteLockedOut(logs *service.LogIndex) {
	const mostAttempts = 200 // more are a fault of the service
	if len(r.Scenario.Faults) > 0 || len(r.bed.Replicas) < 2 {
		return
	}
	for _, driver := range r.bed.Attached().WrittenInFiles() {
		tried, before := 0, len(r.live.LockedOut)
		for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
			if err != nil || tried == mostAttempts { // the judge reports a damaged history
				break
			}
			if a := e.Attempt; a != nil && a.Status/100 == 5 {
				tried++
				if driver.Locked.Match(a.Body) || driver.Locked.MatchString(logs.TextDuring(a.Replica, time.Duration(a.SentNS), time.Duration(a.DoneNS))) {
					r.live.LockedOut = append(r.live.LockedOut, history.Ref{Op: a.Op, N: a.N})
				}
			}
		}
		if len(r.live.LockedOut) > before {
			r.observer.NotChecked("the 5xx answers for a locked " + driver.Title + " database, which the processes of the test share. " +
				"If you run several processes too, let them wait longer for the lock")
		}
	}
}
