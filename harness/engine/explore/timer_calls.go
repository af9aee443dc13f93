package explore

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// CallingTimers lists the kinds of processes with a job that runs without a request, and calls another service.
func CallingTimers(s *Stage) (kinds []string) {
	s.jobs.locked(func() {
		for _, job := range s.jobs.all {
			if job.Polls && slices.ContainsFunc(job.forms, isCallForm) {
				kinds = schedule.AddNew(kinds, job.Kind)
			}
		}
	})
	return kinds
}
