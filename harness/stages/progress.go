package stages

import (
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/probe/run"
)

// interrupted is why a stage has no result in a test that has not ended by itself.
const interrupted = string(result.Interrupted)

// heldProgress keeps the progress of a stage until it is that stage's turn on the screen.
type heldProgress struct {
	mu           sync.Mutex
	shown        run.Progress // nil until its turn
	phase        string       // "" between phases
	total, count int64
}

func (p *heldProgress) showOn(shown run.Progress) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.shown = shown; p.phase != "" {
		shown.Phase(p.phase, p.total)
		shown.Add(p.count)
	}
}

func (p *heldProgress) Phase(name string, total int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase, p.total, p.count = name, total, 0; p.shown != nil {
		p.shown.Phase(name, total)
	}
}

func (p *heldProgress) Add(n int64) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.count += n; p.shown != nil {
		p.shown.Add(n)
	}
}

func (p *heldProgress) Done() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.phase = ""; p.shown != nil {
		p.shown.Done()
	}
}
