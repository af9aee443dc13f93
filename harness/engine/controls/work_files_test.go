package controls

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

func TestAFileIsWorkIfEachExecutionAndNoRepetitionMakesItLonger(t *testing.T) {
	l := Learner{logs: map[string]bool{"log": true}}
	control := func(kind effect.Kind, grown ...string) {
		written := []capture.FileChange{{Table: "touched"}}
		for _, table := range grown {
			written = append(written, capture.FileChange{Table: table, Grew: true})
		}
		l.sent = append(l.sent, kind)
		l.keepWorkFiles(kind, written)
	}
	control(effect.Fresh, "labels", "labels", "cache", "attempts", "log")
	control(effect.Repetition, "attempts")
	control(effect.Fresh, "labels", "attempts", "log", "tick")
	if !slices.Equal(l.workFiles, []string{"labels"}) {
		t.Errorf("got %q", l.workFiles)
	}
}
