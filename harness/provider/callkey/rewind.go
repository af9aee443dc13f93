package callkey

import (
	"maps"
	"sync"
)

// Lives tells a key from its uses before a rewind, so that the ledger of calls counts it as new. The handler of a
// simulated service embeds it. The zero value is ready.
type Lives struct {
	mu      sync.Mutex
	rewinds int
	used    map[string]int // the life of each key
}

// LifeOf is equal for two calls under a key unless a rewind has freed the key between them.
func (l *Lives) LifeOf(key string, carriedOut bool) int {
	l.mu.Lock()
	defer l.mu.Unlock()
	if life, known := l.used[key]; known {
		return life
	}
	if l.used == nil {
		l.used = map[string]int{}
	}
	if carriedOut {
		l.used[key] = l.rewinds
	}
	return l.rewinds
}

// Checkpoint returns a function that frees the keys which are first used from now on.
func (l *Lives) Checkpoint() (rewind func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	kept := maps.Clone(l.used)
	return func() {
		l.mu.Lock()
		defer l.mu.Unlock()
		l.rewinds, l.used = l.rewinds+1, maps.Clone(kept)
	}
}

// Checkpoint returns a function that brings back the keys that are done now, and frees all others.
func (s *Store[Params, Result]) Checkpoint() (rewind func()) {
	s.mu.Lock()
	defer s.mu.Unlock()
	kept := maps.Clone(s.claims)
	maps.DeleteFunc(kept, func(_ string, c claim[Params, Result]) bool { return c.result == nil })
	return func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.claims = maps.Clone(kept)
	}
}

// Checkpoint returns a function that brings back the present keys, and the present state of Next.
func (s *Replayer) Checkpoint() (rewind func()) {
	keys, lives, objects := s.keys.Checkpoint(), s.Lives.Checkpoint(), func() {}
	if next, can := s.Next.(interface{ Checkpoint() func() }); can {
		objects = next.Checkpoint()
	}
	return func() {
		keys()
		lives()
		objects()
	}
}
