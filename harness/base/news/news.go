// Package news tells goroutines of a change, so that none has to poll for it.
package news

import "sync/atomic"

// Signal wakes those who wait for a change. The zero value is ready.
type Signal struct{ next atomic.Pointer[chan struct{}] }

// Next is closed at the next Announce.
func (s *Signal) Next() <-chan struct{} {
	next := make(chan struct{})
	for {
		if waiting := s.next.Load(); waiting != nil {
			return *waiting
		}
		if s.next.CompareAndSwap(nil, &next) {
			return next
		}
	}
}

// Announce follows a change.
func (s *Signal) Announce() {
	if waiting := s.next.Swap(nil); waiting != nil {
		close(*waiting)
	}
}
