//go:build live

package quick

import "testing"

// These rows need only Go too, but they take minutes.
func TestVerdictsOfCallsAndLaterWork(t *testing.T) {
	t.Parallel()
	runTable(t, table(byLateRow, byJob, byCall))
}

func TestLimitsOfJobs(t *testing.T) {
	t.Parallel()
	runLimits(t, "jobs", checksOnce, kindsOfLimits)
}
