// Package keeper keeps the processes of a service at work. Apart from faults and the opening of a testbed, nothing
// else kills or starts them.
//
// A probe says what has happened: a fault has struck, the connections have broken, or a server is suspected. Ready then
// restarts, warms and proves what that needs. A warm-up is work too, so Ready runs only between two trials. Inside a
// trial, Revive starts processes without a request, and Heal warms them only if the trial can count those requests.
//
// Servers have the numbers 1, 2 and so on, and companions -1, -2 and so on, as their paths have.
package keeper

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/process"
)

// Process is a server or a companion. target.Replica explains the methods.
type Process interface {
	Name() string
	Log() string
	IsChild() bool
	Running() bool
	HeldDown() bool
	KeepDown(bool)
	Exited() <-chan struct{}
	ExitStatus() (_ process.ExitStatus, ended bool)

	Start(context.Context) error
	Stop(context.Context) error
	Kill() error
}

// Processes are those that a testbed has now.
type Processes interface {
	Count() (servers, companions int)
	At(number int) Process
	// Tell shows a line to the user.
	Tell(ctx context.Context, line string)
}

// Listener is a probe that holds the steps of the processes.
type Listener interface {
	// Forget drops the connections and the transactions of a process that has ended.
	Forget(number int)
	// NoteRestart says how long a process that had exited took to start again.
	NoteRestart(took time.Duration)
}

// Record is what a keeper had to repair.
type Record struct {
	Restarts     int      // of processes that had exited by themselves
	Companions   []string // the names of the companions among those
	BelowWatcher bool     // a server has crashed, and its watcher lived on
	Hung         bool     // a server has served no more
	Unsubscribed bool     // a process has stopped consuming
}

// Keeper owns the processes of one testbed while a probe has it.
type Keeper struct {
	processes Processes
	listener  Listener // nil before Serve
	requests  Requests // the same

	restarting sync.Mutex // keys may settle side by side, and each wait watches the companions

	mu         sync.Mutex // guards the following
	owed       owed
	record     Record
	supervised bool // a supervisor restarts all processes, and counts their crashes
}

// New returns a keeper that can restart processes. It can warm them only after Serve.
func New(p Processes) *Keeper { return &Keeper{processes: p} }

// Serve gives the keeper the probe that it works for.
func (k *Keeper) Serve(l Listener, r Requests) { k.listener, k.requests = l, r }

// Record returns the repairs so far.
func (k *Keeper) Record() (r Record) {
	k.locked(func() { r = k.record })
	r.Companions = slices.Clone(r.Companions)
	return r
}

// Servers lists the numbers of the servers.
func (k *Keeper) Servers() []int {
	servers, _ := k.processes.Count()
	return numbers(servers, 1)
}

// Companions lists the numbers of the companions, without those that are kept down.
func (k *Keeper) Companions() []int {
	_, companions := k.processes.Count()
	return slices.DeleteFunc(numbers(companions, -1), func(n int) bool { return k.processes.At(n).HeldDown() })
}

// All lists the servers, and then the companions.
func (k *Keeper) All() []int { return slices.Concat(k.Servers(), k.Companions()) }

func numbers(count, sign int) (all []int) {
	for n := 1; n <= count; n++ {
		all = append(all, sign*n)
	}
	return all
}

func (k *Keeper) locked(do func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	do()
}
