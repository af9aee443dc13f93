package stages

import (
	"slices"
	"sync"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/target"
)

// foundFiles are the database files that the checks of recorded routes have found. Later routes begin with them, which
// saves each one a start, and lets it take the processes of the others. It is safe for concurrent use.
type foundFiles struct {
	mu    sync.Mutex
	lines []result.Fix
}

// note takes the target of a route before and after its lacks were written. The first route decides.
func (f *foundFiles) note(before, after target.Target) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.lines != nil || slices.Equal(before.DatabaseFiles(), after.DatabaseFiles()) {
		return
	}
	for _, found := range before.FoundStores() {
		f.lines = append(f.lines, result.Fix{Field: "stores", Value: found.Entry()})
	}
}

func (f *foundFiles) all() []result.Fix {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.lines
}
