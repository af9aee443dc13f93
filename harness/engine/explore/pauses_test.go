package explore

import (
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

func TestARequestIsOverSoonOnlyAfterAStepThatNoPauseHasFollowed(t *testing.T) {
	const pause = 3 * time.Second
	const longest = 2*pause + actsWithin
	var j jobs
	j.init()
	p, began := &Process{}, time.Now()
	j.finding, j.probed, j.lastRequest = true, p, began
	j.notePause(p, sighting{form: "note"}, step.Ending{}, began)
	j.answered = true
	j.notePause(p, sighting{form: "finish"}, step.Ending{}, began.Add(pause))
	j.finding, j.tail = false, pause
	for form, want := range map[string]time.Duration{"note": longest, "finish": afterInner, "new": longest} {
		if got, failed := j.silenceAfter(form, false), j.silenceAfter(form, true); got != want || failed != longest {
			t.Errorf("after %s: %v, and %v if it fails", form, got, failed)
		}
	}
}

// Work may take 4 seconds, and has taken 3. All steps came some time ago.
func TestTheMarginOfAPauseEndsWithTheStepThatFollowsIt(t *testing.T) {
	const s = time.Second
	for name, c := range map[string]struct {
		steps string
		ago   time.Duration
		over  bool
	}{
		"it has come":                 {"note finish", 5 * s, true},
		"the stated time is not over": {"note finish", 2 * s, false},
		"it is late":                  {"note", 5 * s, false},
		"it never comes":              {"note", 7 * s, true},
		"one of two has come":         {"note note finish", 5 * s, false},
		"it has failed":               {"note finish!", 5 * s, false},
		"in another process":          {"note finish@2", 5 * s, false},
	} {
		var j jobs
		j.init()
		j.tail, j.within, j.pauses, j.afterPause = 3*s, 4*s, pauses{"note": 3 * s, "finish": 0}, map[string]string{"note": "finish"}
		j.lastRequest = time.Now().Add(-c.ago)
		processes := map[string]*Process{"": {}, "2": {}}
		for text := range strings.FieldsSeq(c.steps) {
			text, process, _ := strings.Cut(text, "@")
			form, failed := strings.CutSuffix(text, "!")
			j.notePause(processes[process], sighting{form: form}, step.Ending{Failed: failed}, j.lastRequest)
		}
		if got := j.requestsAreOver(); got != c.over {
			t.Errorf("%s: over is %v", name, got)
		}
	}
}
