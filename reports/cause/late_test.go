package cause

import (
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func TestARefusalIsExplainedByTheUpdateThatItMet(t *testing.T) {
	const confirm = " UPDATE seats SET taken = true WHERE NOT taken"
	for last, advice := range map[string]string{
		confirm + " => UPDATE 0": answerAsFirst, " SELECT taken FROM seats": answerAsFirst,
		confirm + " => UPDATE 1": "", " SELECT id FROM users": "",
	} {
		s := play("executed-not-refused", "1"+confirm, "2"+last)
		s.Steps[1].Answers = []schedule.Answer{{Actor: 1, Status: 400}}
		if got := OfSchedule(s); got.Advice != advice {
			t.Errorf("%s: %v", last, got)
		}
	}
}

func withDocuments(s *schedule.Schedule) *schedule.Schedule {
	for i := range s.Steps {
		e := &s.Steps[i].Ended[0]
		step := &e.Step
		step.Object, e.None, e.Duplicate = strings.Fields(step.SQL)[1], e.Tags[0] != "", e.Tags[0] == "duplicate"
		step.Store, step.Writes = "other", !strings.HasPrefix(step.SQL, "find") && !strings.HasPrefix(step.SQL, "aggregate")
	}
	return s
}

func TestTheCauseIsInTheDocumentsThatGuardTheWork(t *testing.T) {
	const (
		visit, leave = " find visits filter", " update visits updates"
		count, add   = " aggregate pets pipeline => none", " insert pets documents"
		find, use    = " find codes filter", " delete codes deletes"
	)
	refused := play("someone-succeeds", "1"+add, "2"+add+" => duplicate")
	refused.Steps[1].Answers = []schedule.Answer{{Actor: 1, Status: 500}}
	for advice, c := range map[string]struct {
		schedule *schedule.Schedule
		steps    []int
	}{
		insertFirst:     {play(twice, "1"+visit, "2"+visit, "1"+count, "2"+count, "1"+leave, "2"+leave, "1"+add, "2"+add), []int{3, 4}},
		deleteFirst:     {play(twice, "1"+find, "2"+find, "1"+use, "2"+use+" => none", "1"+add, "2"+add), []int{1, 2}},
		answerDuplicate: {refused, []int{1, 2}},
	} {
		if got := OfSchedule(withDocuments(c.schedule)); got.Advice != advice || !slices.Equal(got.Steps, c.steps) {
			t.Errorf("%v at %v, want %q", got, got.Steps, advice)
		}
	}
}
