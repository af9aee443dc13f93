package testbed

import (
	"context"
	"errors"
	"testing"

	"github.com/idemstorm/idemstorm/harness/provider/joblib"
)

// oneJob is a store in which a job waits until it is postponed.
type oneJob struct{ postponed bool }

func (*oneJob) EndScripts(context.Context) {}

func (s *oneJob) RunScript(_ context.Context, script string, _ ...string) ([][]string, error) {
	s.postponed = s.postponed || script == "postpone"
	switch {
	case script == "find":
		return [][]string{{"mails"}}, nil
	case script == "count" && !s.postponed:
		return [][]string{{"mails", "1", "0", "0", "0"}}, nil
	}
	return nil, nil
}

func TestARunningServiceTakesRecordedJobsOnlyIfNoWorkerHasSeenThem(t *testing.T) {
	library := joblib.Library{Name: "Jobs", Find: "find", Count: "count", Postpone: "postpone"}
	for _, c := range []struct {
		isRecorded, isUnseen bool
		want                 error
	}{{true, true, nil}, {true, false, errJobs}, {false, true, errJobs}} {
		b, queue := &Testbed{}, &oneJob{}
		stores := func(string) []joblib.Scripter { return []joblib.Scripter{queue} }
		b.attached.Jobs = joblib.NewTracker([]joblib.Library{library}, "", stores, new(joblib.Memory))
		err := b.inheritJobs(t.Context(), c.isRecorded, func() bool { return c.isUnseen })
		if !errors.Is(err, c.want) || queue.postponed != c.isRecorded {
			t.Errorf("%+v: %v, postponed = %v", c, err, queue.postponed)
		}
	}
}
