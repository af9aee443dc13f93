package loadgen

import (
	"sync/atomic"
	"time"
)

// Progress is informed about the progress of a run, by one goroutine at a time, about ten times a second.
type Progress interface {
	Phase(name string, total int64) // a phase of total operations begins
	Add(n int64)                    // n more have ended
	Done()                          // the phase has ended
}

const progressEvery = 100 * time.Millisecond

// progress counts for Progress, so that senders never wait for the display.
type progress struct {
	to    Progress
	count atomic.Int64
}

func (p *progress) add(n int64) { p.count.Add(n) }

// phase reports the progress of a phase until the returned function is called.
func (p *progress) phase(name string, total int64) (end func()) {
	if p.to == nil {
		return func() {}
	}
	p.count.Store(0)
	p.to.Phase(name, total)
	stop, stopped := make(chan struct{}), make(chan struct{})
	go func() {
		defer close(stopped)
		tick := time.NewTicker(progressEvery)
		defer tick.Stop()
		for reported, last := int64(0), false; !last; {
			select {
			case <-tick.C:
			case <-stop:
				last = true
			}
			if n := p.count.Load(); n > reported {
				p.to.Add(n - reported)
				reported = n
			}
		}
	}()
	return func() {
		close(stop)
		<-stopped
		p.to.Done()
	}
}
