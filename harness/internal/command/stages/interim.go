package stages

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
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
