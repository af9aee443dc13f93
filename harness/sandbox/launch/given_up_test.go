package launch

import (
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

func TestAStartHasFailedOnlyIfItsServerHasEnded(t *testing.T) {
	const crash, thread = "Error: no secret\nwaiting for changes\n", "Exception in thread django-main-thread:\n"
	const moment, short, long = time.Second, reportedWithin, retriesWithin
	watcher, parent := process.Tree{LostChild: true, WatchesFiles: true}, process.Tree{LostChild: true}
	for name, c := range map[string]struct {
		tree                    process.Tree
		log                     string
		silent, unchanged, idle time.Duration
		connected, want         bool
	}{
		"a crash below a watcher":           {watcher, crash, short, short, short, false, true},
		"the watcher may start another one": {watcher, crash, short, moment, short, false, false},
		"a compiler is still at work":       {watcher, crash, long, long, 0, false, false},
		"a crash beside a worker":           {watcher, crash, long, long, long, true, true},
		"an end without a word":             {watcher, "", long, long, long, false, true},
		"a wait for the database":           {watcher, "", long, long, long, true, false},
		"a watcher that polls":              {parent, crash, long, long, long, false, true},
		"a pause before the next attempt":   {parent, crash, short, short, short, false, false},
		"an error long after a helper":      {parent, crash, long, 2 * long, long, false, false},
		"a sleep after a helper":            {parent, "", long, long, long, false, false},
		"no process has ended":              {process.Tree{}, crash, long, long, long, false, false},
		"the serving thread has ended":      {process.Tree{}, thread, short, 0, 0, true, true},
		"its report is not whole":           {process.Tree{}, thread, moment, long, long, true, false},
		"another thread has ended":          {process.Tree{}, "Exception in thread mailer:\n", long, long, long, true, false},
	} {
		s := startState{c.tree, c.log, c.silent, c.unchanged, c.idle, func() bool { return c.connected }, false}
		if s.hasFailed() != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

func TestAStartBesideOthersHasFailedIfItRestsAfterAnError(t *testing.T) {
	const refused = "Unhandled rejection DatabaseError: type users exists\n    at query (db.js:3:1)\n"
	for name, c := range map[string]struct {
		log  string
		idle time.Duration
		want bool
	}{
		"it has lost a race":  {refused, reportedWithin, true},
		"it is still at work": {refused, 0, false},
		"it waits for a lock": {"migrating\n", retriesWithin, false},
	} {
		s := startState{log: c.log, silent: retriesWithin, unchanged: retriesWithin, idle: c.idle, besideOthers: true}
		if s.hasFailed() != c.want {
			t.Errorf("%s: want %v", name, c.want)
		}
	}
}

func TestAStartReadsOnlyItsOwnPartOfTheLog(t *testing.T) {
	log := filepath.Join(t.TempDir(), "log")
	err := os.WriteFile(log, []byte("earlier\n"), 0o600)
	w := watchStart(t.Context(), log)
	err = errors.Join(err, os.WriteFile(log, []byte("earlier\nnow\n"), 0o600))
	got := w.readLog() + w.readLog()
	if err != nil || got != "now\n" {
		t.Errorf("it read %q: %v", got, err)
	}
}
