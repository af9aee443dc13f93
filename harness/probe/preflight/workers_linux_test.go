//go:build live

package preflight

import (
	"errors"
	"slices"
	"testing"
)

func TestOnlyTheWorkersThatTakeJobsAreKept(t *testing.T) {
	files := map[string]string{"package.json": `{"scripts": {"worker": "a", "queue:board": "a", "worker:mail": "a", "worker:ship": "a"}}`}
	s := searchIn(t, "", files, nil)
	s.Try = func(c Candidate) Reached {
		if isRunning(c.Target, "npm run worker") {
			return Unopened(errors.New("no module"))
		}
		isTaken := func(queue string) bool { return isRunning(c.Target, "npm run worker:"+queue) }
		return Reached{Progress: Served, Untaken: slices.DeleteFunc([]string{"mail", "ship"}, isTaken)}
	}
	s.Reached = s.Try(s.Best)
	run(t, s)
	if kept := s.Best.Target.Companions; len(s.Reached.Untaken) > 0 || len(kept) != 2 || !kept[0].Found || !kept[1].Found {
		t.Errorf("%q are left by %+v", s.Reached.Untaken, kept)
	}
}
