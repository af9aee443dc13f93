package explore

import (
	"context"
	"strconv"
	"testing"
	"testing/synctest"
	"time"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

// silentJob is a store whose library shows one job at work until some time.
type silentJob struct{ until time.Time }

func (silentJob) EndScripts(context.Context) {}

func (s silentJob) RunScript(_ context.Context, script string, _ ...string) ([][]string, error) {
	if script == "find" {
		return [][]string{{"jobs"}}, nil
	}
	running := 0
	if time.Now().Before(s.until) {
		running = 1
	}
	return [][]string{{"mail", "0", strconv.Itoa(running), "0", "0"}}, nil
}

func TestASilentJobLastsUntilItsLibrarySaysThatItHasEnded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		records := silentJob{until: time.Now().Add(3 * afterUnknown)}
		library := joblib.Library{Name: "Jobs", Store: "redis", Find: "find", Count: "count", Records: []joblib.Record{{Name: "jobs:.*"}}}
		tracker := joblib.NewTracker([]joblib.Library{library}, "", func(string) []joblib.Scripter { return []joblib.Scripter{records} }, new(joblib.Memory))
		tracker.Find(t.Context())
		c := &cycle{job: &Job{Kind: "worker", Queue: library.Name}, watched: true, at: time.Now()}
		worker := &Process{kind: "worker", cycle: c}
		j := jobs{processes: []*Process{worker}}
		j.init()
		j.libraries.Store(tracker)

		j.finish(t.Context(), worker, c)
		if late := time.Since(records.until); late < 0 || late > afterUnknown {
			t.Errorf("the cycle has ended %v after its job", late)
		}
	})
}
