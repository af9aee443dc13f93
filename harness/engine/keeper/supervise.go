package keeper

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const (
	superviseEvery = 50 * time.Millisecond
	crashLines     = 10 // of the log of a process that has crashed
)

// supervisor finds processes that have ended by themselves, and restarts them as a supervisor in production does.
type supervisor struct {
	watched []Process
	stopped bool // nothing is started any more
	zero    time.Time
	seen    []<-chan struct{} // of the starts that have crashed
	crashes []verdict.Crash
}

// Supervise watches all processes during load until stop is called, which returns their crashes.
func (k *Keeper) Supervise(ctx context.Context, zero time.Time) (stop func() []verdict.Crash) {
	s := supervisor{zero: zero}
	for _, n := range k.All() {
		s.watched = append(s.watched, k.processes.At(n))
	}
	k.locked(func() { k.supervised = true })
	starting := context.WithoutCancel(ctx) // a start is bounded, and a process that is killed later must run until the end
	ctx, cancel := context.WithCancel(starting)
	var wg sync.WaitGroup
	wg.Go(func() {
		tick := time.NewTicker(superviseEvery)
		defer tick.Stop()
		for {
			select {
			case <-ctx.Done():
				return
			case <-tick.C:
				s.poll(starting)
			}
		}
	})
	return func() []verdict.Crash {
		cancel()
		wg.Wait()
		s.stopped = true
		s.poll(starting)
		k.locked(func() { k.supervised = false })
		return s.crashes
	}
}

func (s *supervisor) poll(ctx context.Context) {
	for _, replica := range s.watched {
		life := replica.Exited()
		ending, ended := replica.ExitStatus()
		if !ended {
			continue
		}
		at := slices.IndexFunc(s.crashes, func(c verdict.Crash) bool { return c.Process == replica.Name() })
		// A worker may end with 0 after some jobs, to be started again.
		finished := ending.Code == 0 && !strings.HasPrefix(replica.Name(), "server ")
		if ending.ByItself && !finished && !slices.Contains(s.seen, life) {
			if at < 0 {
				at = len(s.crashes)
				s.crashes = append(s.crashes, NewCrash(replica, ending, time.Since(s.zero)))
			}
			s.seen = append(s.seen, life)
			s.crashes[at].Times++
		}
		// A process that does not come up is started again at the next look.
		if !s.stopped && !replica.HeldDown() && replica.Start(ctx) == nil && at >= 0 {
			s.crashes[at].Restarted++
		}
	}
}

// NewCrash describes the end of a process, with the last lines of its log.
func NewCrash(replica Process, ending process.ExitStatus, at time.Duration) verdict.Crash {
	lines, _ := process.LastLines(replica.Log(), crashLines) // a log that cannot be read has none
	crash := verdict.Crash{
		Process: replica.Name(), AtNS: int64(at), Code: ending.Code, Signal: ending.Signal, Log: filepath.Base(replica.Log()), Lines: lines,
	}
	if at := process.LastError(lines); at >= 0 {
		crash.LastError = strings.TrimSpace(lines[at])
	}
	return crash
}
