package store

import "sync/atomic"

// Faults counts the faults that a test causes in one testbed. The zero value is ready.
type Faults struct{ begun, healed atomic.Int64 }

// Begin precedes a fault.
func (f *Faults) Begin() { f.begun.Add(1) }

// End follows the healing of a fault.
func (f *Faults) End() { f.healed.Add(1) }

// InForce reports whether a fault has begun and not healed.
func (f *Faults) InForce() bool { return f.Watch()() }

// Ever reports whether a fault has begun.
func (f *Faults) Ever() bool { return f.begun.Load() > 0 }

// Watch returns a function that reports whether a fault was in force at some time since.
func (f *Faults) Watch() (struck func() bool) {
	healed := f.healed.Load()
	return func() bool { return f.begun.Load() > healed }
}
