package launch

import (
	"context"
	"io"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// A watcher such as nodemon lives on when its server fails to start, and waits for a file to change. This file tells
// that from a server that starts slowly.

// Django's reloader serves from a thread, so no process ends. Only Python's report of the thread shows the failure.
const endOfServingThread = "Exception in thread django-main-thread"

const (
	lookAtStartEvery = 250 * time.Millisecond
	// reportedWithin is the rest after which a crash has been reported in full.
	reportedWithin = 2 * time.Second
	// retriesWithin is the rest after which a server is unlikely to be in the pause between two attempts to connect.
	retriesWithin = 12 * time.Second
)

// startState is what a command shows whose server is not ready yet.
type startState struct {
	process.Tree
	log        string        // of this start
	silent     time.Duration // since the log last grew
	unchanged  time.Duration // since a process last began or ended
	idle       time.Duration // since a process last computed
	isAwaiting func() bool   // a process has a connection, and may wait for an answer on it

	besideOthers bool // see BesideOthers
}

type besideOthersKey struct{}

// BesideOthers marks the starts of servers that start together, and of which each gets another start alone if it fails.
// Two of them may meet in a migration. The loser then often logs the error, and lives on without ever listening.
func BesideOthers(ctx context.Context) context.Context {
	return context.WithValue(ctx, besideOthersKey{}, true)
}

// hasFailed reports whether the server has ended. The fewer signs agree, the longer the command must have rested.
func (s startState) hasFailed() bool {
	if s.silent >= reportedWithin && strings.Contains(s.log, endOfServingThread) {
		return true
	}
	rest := min(s.silent, s.unchanged, s.idle)
	if rest < reportedWithin {
		return false
	}
	hasError := process.LastError(process.Tail(s.log, 4)) >= 0
	if s.besideOthers && hasError {
		return true
	}
	if !s.LostChild {
		return false
	}
	if rest < retriesWithin {
		return s.WatchesFiles && hasError && !s.isAwaiting()
	}
	endedWithError := hasError && (s.silent-s.unchanged).Abs() < time.Second
	if s.WatchesFiles {
		return endedWithError || !s.isAwaiting() // a worker of the same command may have connections
	}
	return endedWithError && !s.isAwaiting() // some watchers poll their files
}

// startWatch follows one start.
type startWatch struct {
	log     string
	read    int64 // bytes of the log, with those of earlier starts
	state   startState
	wasBusy bool

	looked, wrote, changed, computed time.Time
}

// watchStart precedes a start.
func watchStart(ctx context.Context, log string) *startWatch {
	now := time.Now()
	w := &startWatch{log: log, looked: now, wrote: now, changed: now, computed: now}
	w.state.besideOthers = ctx.Value(besideOthersKey{}) != nil
	earlier, err := os.Stat(log)
	if err == nil {
		w.read = earlier.Size()
	}
	return w
}

// hasFailed reports whether the server of a process group has ended, although the group lives on.
func (w *startWatch) hasFailed(group int) bool {
	now := time.Now()
	if now.Sub(w.looked) < lookAtStartEvery {
		return false
	}
	tree, isBusy, added := process.TreeOf(group), seal.IsBusy(group), w.readLog()
	if !slices.Equal(tree.PIDs, w.state.PIDs) {
		w.changed = now
	}
	if isBusy && w.wasBusy { // a watcher that polls is busy now and then
		w.computed = now
	}
	if added != "" {
		w.wrote = now
	}
	const keptBytes = 64 << 10
	log := w.state.log + added
	w.looked, w.wasBusy = now, isBusy
	w.state = startState{
		Tree: tree, log: log[max(0, len(log)-keptBytes):],
		silent: now.Sub(w.wrote), unchanged: now.Sub(w.changed), idle: now.Sub(w.computed),
		isAwaiting: func() bool { return process.HasConnection(group) },

		besideOthers: w.state.besideOthers,
	}
	return w.state.hasFailed()
}

// readLog returns what the log has gained. A log that cannot be read shows no failure.
func (w *startWatch) readLog() string {
	const mostBytes = 1 << 20
	file, err := os.Open(w.log)
	if err != nil {
		return ""
	}
	defer file.Close()
	added, _ := io.ReadAll(io.NewSectionReader(file, w.read, mostBytes))
	w.read += int64(len(added))
	return string(added)
}
