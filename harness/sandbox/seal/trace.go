package seal

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"sync"
)

// Actor is one program in one process. After an exec call, that process is another actor.
type Actor struct {
	PID     int
	Command string // its words, each with a zero byte at the end
}

// ActorOf returns what a process runs now.
func ActorOf(pid int) Actor {
	command, _ := os.ReadFile(fmt.Sprintf("/proc/%d/cmdline", pid)) // it may have ended
	return Actor{pid, string(command)}
}

// Write is a file or a folder that an actor has tried to create, change or remove.
type Write struct {
	By   Actor
	Path string
}

// mostWrites bounds the memory of a trace.
const mostWrites = 20_000

// Trace is what the processes of one start do. It is safe for concurrent use, and a nil one notes nothing.
type Trace struct {
	mu      sync.Mutex
	serving map[Actor]bool
	writes  map[Write]bool
}

// NewTrace returns an empty one.
func NewTrace() *Trace { return &Trace{serving: map[Actor]bool{}, writes: map[Write]bool{}} }

// Serving lists the actors that have listened on a socket, or have connected to a store.
func (t *Trace) Serving() []Actor {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Keys(t.serving))
}

// Writes lists those in the view. complete is false if there were too many.
func (t *Trace) Writes() (_ []Write, complete bool) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Keys(t.writes)), len(t.writes) < mostWrites
}

// actor must be called while the process waits for its call.
func (t *Trace) actor(pid int) Actor {
	if t == nil {
		return Actor{}
	}
	return ActorOf(pid)
}

func (t *Trace) noteServing(a Actor) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.serving[a] = true
}

func (t *Trace) noteWrite(pid int, path string) {
	if t == nil {
		return
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.writes) < mostWrites {
		t.writes[Write{ActorOf(pid), path}] = true
	}
}
