package shortcut

import (
	"context"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// These waits only save work. After them, a process starts by its whole command.
const (
	lookEvery    = 50 * time.Millisecond
	beginsWithin = time.Second
	forksWithin  = 100 * time.Millisecond // of processor time
	readyWithin  = 3 * time.Second        // after its first port or store. It may be waiting for the others
)

// AwaitFirst lets the first start of a command run alone for as long as it looks like that of a launcher. Of processes
// that start together, that is number 1, which gets the first request. Learn or Fail must follow. A start that only
// learns is not the first, since its program may not fit the later ones.
func (s *Start) AwaitFirst(ctx context.Context, number int) {
	if s == nil || s.use.onlyLearns {
		return
	}
	if number != 1 && s.of.first.Load() == nil {
		soon, cancel := context.WithTimeout(ctx, beginsWithin)
		defer cancel()
		_ = process.Poll(soon, nil, func() bool { return s.of.first.Load() != nil }) // otherwise this one is the first
	}
	s.of.first.CompareAndSwap(nil, s)
	first := s.of.first.Load()
	if first == nil || first == s {
		return
	}
	for serving := time.Duration(0); serving < readyWithin && ctx.Err() == nil && first.mayBeLauncher(); {
		time.Sleep(lookEvery)
		if len(first.trace.Serving()) > 0 {
			serving += lookEvery
		}
	}
}

// mayBeLauncher is true for a script, and for a process that has children or has only just begun, until the start has ended.
func (s *Start) mayBeLauncher() bool {
	select {
	case <-s.ended:
		return false
	default:
	}
	leader := int(s.leader.Load())
	if leader != 0 && s.direct { // Run has set both
		return false
	}
	isYoung := leader == 0 || statOf(leader).CPUTime() < forksWithin.Seconds() && seal.IsBusy(leader)
	return isYoung || s.isScript() || len(s.space.Processes()) > 1 || hasHadChildren(leader)
}

func (s *Start) isScript() bool {
	path := s.spec.Path
	if filepath.Base(path) == path {
		path, _ = exec.LookPath(path) // then no file opens
	} else if !filepath.IsAbs(path) {
		path = filepath.Join(s.spec.Dir, path)
	}
	file, err := os.Open(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, 2)) // what cannot be read is no script
	return string(head) == "#!"
}
