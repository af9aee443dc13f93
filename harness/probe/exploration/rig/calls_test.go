package rig

import (
	"strings"
	"testing"
	"time"

	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestTheLateCallOfAnotherKeyIsNoSecondCall(t *testing.T) {
	keys := madeKeys{at: map[string]time.Time{"old": time.Unix(1, 0), "own": time.Unix(2, 0), "warm": time.Unix(3, 0)}}
	for names, want := range map[string]int{"own warm": 1, "old old own": 1, "own own warm": 2, "own none": 2, "own warm warm": 2} {
		var calls []httpwire.ExecutedCall
		for name := range strings.FieldsSeq(names) {
			calls = append(calls, httpwire.ExecutedCall{Kind: "POST /pay", Name: name})
		}
		if got := keys.mostOfOne(calls, keys.at["own"], func(string) bool { return false }); len(got) != want {
			t.Errorf("%s: %d calls, want %d", names, len(got), want)
		}
	}
}
