package run

import (
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/probe/service"
	"github.com/idemstorm/idemstorm/harness/verdict"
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
