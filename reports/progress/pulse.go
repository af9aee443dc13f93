package progress

import (
	"fmt"
	"io"
	"sync"
	"time"
)

// A Pulse writes after a first silence. Each further line waits twice as long, up to the longest. A line without news
// always waits that long.
const (
	firstPulse   = 9 * time.Second
	longestPulse = time.Minute
)

// Pulse keeps a log from falling silent: it names the last phase whenever nothing was written for a while. It is safe
// for concurrent use, and a nil Pulse does nothing.
type Pulse struct {
	mu          sync.Mutex
	phase       string // "" until the first one
	said        string // by the last line
	began, last time.Time
	silence     time.Duration
	done, total int64 // of the phase; total is 0 if it is not known
}

// StartPulse writes to w until stop is called. It writes nothing before the first phase.
func StartPulse(w io.Writer) (p *Pulse, stop func()) {
	p = &Pulse{began: time.Now(), last: time.Now(), silence: firstPulse}
	stopped := make(chan struct{})
	var running sync.WaitGroup
	running.Go(func() {
		tick := time.NewTicker(time.Second)
		defer tick.Stop()
		for {
			select {
			case <-stopped:
				return
			case <-tick.C:
				p.beat(w)
			}
		}
	})
	return p, func() {
		close(stopped)
		running.Wait()
	}
}

func (p *Pulse) beat(w io.Writer) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase == "" || time.Since(p.last) < p.silence {
		return
	}
	state := p.phase
	if p.total > 0 && p.done > 0 {
		state += fmt.Sprintf(", %d of %d", min(p.done, p.total), p.total)
	}
	if state == p.said && time.Since(p.last) < longestPulse {
		return
	}
	p.said, p.last, p.silence = state, time.Now(), min(2*p.silence, longestPulse)
	fmt.Fprintf(w, "Still at %s (%s in all)\n", state, time.Since(p.began).Round(time.Second))
}

// count says how far the phase has come.
func (p *Pulse) count(done, total int64) {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.done, p.total = done, total
	}
}

// Enter names the phase from now on.
func (p *Pulse) Enter(phase string) {
	if p != nil {
		p.mu.Lock()
		defer p.mu.Unlock()
		p.phase, p.total = phase, 0
	}
}

// Follow returns a writer to w whose output ends a silence.
func (p *Pulse) Follow(w io.Writer) io.Writer {
	if p == nil {
		return w
	}
	return followed{p, w}
}

type followed struct {
	pulse *Pulse
	w     io.Writer
}

func (f followed) Write(text []byte) (int, error) {
	f.pulse.mu.Lock()
	f.pulse.last = time.Now()
	f.pulse.mu.Unlock()
	return f.w.Write(text)
}
