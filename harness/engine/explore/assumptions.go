package explore

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// mostAssumptions bounds the list: the text of an answer may differ for each key.
const mostAssumptions = 32

// assumptions are the guesses that were used, each once. Its methods are safe for concurrent use.
type assumptions struct {
	mu    sync.Mutex
	lines []string
}

func (a *assumptions) add(lines ...string) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if len(a.lines) < mostAssumptions {
		a.lines = schedule.AddNew(a.lines, lines...)
	}
}

func (a *assumptions) list() []string {
	a.mu.Lock()
	defer a.mu.Unlock()
	return slices.Clone(a.lines)
}

// Assumed lists the guesses that the verdicts so far rest on.
func (j *Judge) Assumed() []string { return j.assumed.list() }
