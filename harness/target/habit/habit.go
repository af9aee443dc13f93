// Package habit keeps what one start of a service shows, so that its next testbed starts faster. Probes do not use it:
// what they find out is a calibration.Calibration.
package habit

import (
	"reflect"
	"sync"
	"sync/atomic"

	"github.com/idemstorm/idemstorm/harness/base/news"
)

// Habits are safe for concurrent use.
type Habits struct {
	UsesSQL   atomic.Bool  // a consumer was seen to connect to such a database
	Port      atomic.Int64 // on which the servers listen in place of the given one; see launch.Spec.Found
	SidePorts sync.Map     // see launch.Spec
	NoOldWork atomic.Bool  // a start on the copied data has changed nothing

	StartsInTurn atomic.Bool // a server process has exited while another one started

	Found news.Signal // the service has dialled a store or a provider that its file lacks

	InPlace Flags // by the address of a found store; see target.LacksInPlace
	Listens Flags // by the name of a companion
	Stays   Flags // by the name of a companion; false for one that ends by itself
}

// Holder is a target, whose package imports this one.
type Holder interface{ Habits() *sync.Map }

// Of returns the habits of a service.
func Of(t Holder) *Habits { return Own[Habits](t) }

// PassPort tells a target that is read anew on which ports the same servers listen.
func PassPort(from, to Holder) {
	Of(to).Port.CompareAndSwap(0, Of(from).Port.Load())
	for port, is := range Of(from).SidePorts.Range {
		Of(to).SidePorts.Store(port, is)
	}
}

// Own returns the one value of a type that a package keeps for a service. It begins as the zero value.
func Own[T any](t Holder) *T {
	kept, found := t.Habits().Load(reflect.TypeFor[T]())
	if !found {
		kept, _ = t.Habits().LoadOrStore(reflect.TypeFor[T](), new(T))
	}
	return kept.(*T)
}

// Share gives a target the very value that Own returns for another one.
func Share[T any](from, to Holder) { to.Habits().Store(reflect.TypeFor[T](), Own[T](from)) }

// Flags say yes or no for each name.
type Flags struct{ byName sync.Map }

// Note sets the flag of a name, unless it is known.
func (f *Flags) Note(name string, is bool) { f.byName.LoadOrStore(name, is) }

// Load returns the flag of a name.
func (f *Flags) Load(name string) (is, known bool) {
	flag, known := f.byName.Load(name)
	return flag == true, known
}
