package run

import (
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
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

// noteLockedOut finds the 5xx answers that service.SharedFiles excuses.
func (r *run) noteLockedOut(logs *service.LogIndex) {
	const mostAttempts = 200 // more are a fault of the service
	files := service.SharedFilesOf(r.bed)
	if len(r.Scenario.Faults) > 0 || len(files) == 0 {
		return
	}
	tried := 0
	for e, err := range history.Scan(filepath.Join(r.Dir, FileHistory)) {
		if err != nil || tried == mostAttempts { // the judge reports a damaged history
			break
		}
		a := e.Attempt
		if a == nil || a.Status/100 != 5 {
			continue
		}
		tried++
		gap := files.Excuse(a, logs.TextDuring(a.Replica, time.Duration(a.SentNS), time.Duration(a.DoneNS)))
		if gap != "" {
			r.live.LockedOut = append(r.live.LockedOut, history.Ref{Op: a.Op, N: a.N})
			r.observer.NotChecked(gap)
		}
	}
}
