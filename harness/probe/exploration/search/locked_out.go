package search

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// noteLockedOut adds to the facts of a schedule the 5xx answers that service.SharedFiles excuses.
func (x *Searcher) noteLockedOut(f *invariant.ScheduleFacts) {
	files := service.SharedFilesOf(x.Bed)
	if len(files) == 0 {
		return
	}
	left := x.excuseErrors(files, f)
	if left == 0 {
		return
	}
	j := invariant.JudgeSchedule(x.Contract, nil, *f)
	if len(j.Violated)+len(j.Open) > 0 {
		wait.ForLog()
		x.excuseErrors(files, f)
	}
}

// excuseErrors returns how many 5xx answers remain.
func (x *Searcher) excuseErrors(files service.SharedFiles, f *invariant.ScheduleFacts) (left int) {
	f.Evidence.LockedOut = nil
	for _, e := range f.Events {
		a := e.Attempt
		if a == nil || a.Status/100 != 5 {
			continue
		}
		gap := files.Excuse(a, x.loggedBy(a.Replica))
		if gap == "" {
			left++
			continue
		}
		f.Evidence.LockedOut = append(f.Evidence.LockedOut, history.Ref{Op: a.Op, N: a.N})
		x.Judge.Note(invariant.Judgement{NotChecked: []string{gap}})
	}
	return left
}

// loggedBy is what a server, from 1, has written since the latest schedule began.
func (x *Searcher) loggedBy(replica int) string {
	marks := x.Logs.Load()
	if marks == nil || replica < 1 || replica > len(x.Bed.Replicas) {
		return ""
	}
	isOther := func(m service.LogMark) bool { return m.Path != x.Bed.Replicas[replica-1].Log() }
	return slices.DeleteFunc(slices.Clone(*marks), isOther).Text()
}
