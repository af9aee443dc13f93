package stages

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports"
)

// restPerSave is how many times as long as a save took the next one waits. So the reports of many routes cost little.
const restPerSave = 30

// interim saves the results of a test while it runs, so that it leaves a report however it ends.
type interim struct {
	changed chan struct{} // with room for one
	stop    func()        // nothing is written after it

	mu     sync.Mutex
	latest combined.Saved
}

// saveInterim begins to save. Once ctx has ended, it does not rest.
func saveInterim(ctx context.Context, save func(combined.Saved) error) *interim {
	i := &interim{changed: make(chan struct{}, 1)}
	stopped := make(chan struct{})
	var saving sync.WaitGroup
	i.stop = func() {
		close(stopped)
		saving.Wait()
	}
	saving.Go(func() {
		for {
			select {
			case <-stopped:
				return
			case <-i.changed:
			}
			began := time.Now()
			_ = save(i.get()) // the save at the end of the test reports what is wrong
			select {
			case <-stopped:
				return
			case <-ctx.Done():
			case <-time.After(restPerSave * time.Since(began)):
			}
		}
	})
	return i
}

// signal wakes the reader of a channel with room for one.
func signal(c chan<- struct{}) {
	select {
	case c <- struct{}{}:
	default: // it is about to look
	}
}

// set takes a result that nobody changes afterwards.
func (i *interim) set(s combined.Saved) {
	i.mu.Lock()
	defer i.mu.Unlock()
	i.latest = s
	signal(i.changed)
}

func (i *interim) get() combined.Saved {
	i.mu.Lock()
	defer i.mu.Unlock()
	return i.latest
}

// clearResult makes the folder of a test. It removes test.json, which would describe the files of an earlier test.
func clearResult(dir string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	if err := os.Remove(filepath.Join(dir, combined.File)); !errors.Is(err, os.ErrNotExist) {
		return err
	}
	return nil
}

// resultFolder takes the results of one test, one after the other.
type resultFolder struct {
	dir   string
	pages reports.StagePages
}

// save writes test.json, the reports of the whole test, and the pages of the stages that have ended since.
func (f *resultFolder) save(saved combined.Saved) error {
	saved.Verdict = saved.Judge()
	all := reports.Combined(saved.Result)
	return errors.Join(saved.Save(f.dir), all.Save(f.dir), f.pages.SaveNew(f.dir, all))
}
