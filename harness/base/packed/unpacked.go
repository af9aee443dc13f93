package packed

import (
	"sync"
	"unsafe"
	"weak"
)

// Unpacked is a list that stays in memory only while something points into it. So pointers to its values can be compared
// as if it were always there, but a change to a value may be lost. It is safe for concurrent use.
type Unpacked[T any] struct {
	mu    sync.Mutex
	first weak.Pointer[T]
	n     int
}

// Get returns the list. It calls unpack unless the last one is still in memory.
func (u *Unpacked[T]) Get(unpack func() []T) []T {
	u.mu.Lock()
	defer u.mu.Unlock()
	if first := u.first.Value(); first != nil {
		return unsafe.Slice(first, u.n) // a pointer to any value keeps the whole array
	}
	list := unpack()
	if len(list) > 0 {
		u.first, u.n = weak.Make(&list[0]), len(list)
	}
	return list
}
