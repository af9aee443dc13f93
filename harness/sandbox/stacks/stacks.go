// Package stacks finds the line of a project's code that has sent a step. It knows no database library: it reads the
// call stacks of a process while the step is held, and again after the answer. The call that has returned is the sender.
//
// Node, Python and Ruby report their stacks through a preload, which does nothing until it gets a signal. The stacks of
// a Go program are read from its memory, as a debugger does.
package stacks

import (
	"context"
	"slices"
	"sync"
)

// Frame is one line of a call stack.
type Frame struct {
	File string `json:"file"` // absolute
	Line int    `json:"line"`
}

// call is a thread, a task or a goroutine that waits. In Node it is a write to a socket that has no answer yet.
type call struct {
	ID     string  `json:"id"`     // unique among all processes
	Frames []Frame `json:"frames"` // the innermost first, without those of libraries
}

// runtime reads the stacks of one process.
type runtime interface {
	calls(context.Context) ([]call, error)
	close()
}

// runtimes lists the processes of a process group whose stacks can be read. It does not disturb them yet.
func (p *Preloads) runtimes(group int, project *Project) []runtime {
	return append(p.preloadedIn(group), goProgramsIn(group, project)...)
}

// CanWatch reports whether Watch could read any process of a process group.
func (p *Preloads) CanWatch(group int, project *Project) bool {
	w := Watch{runtimes: p.runtimes(group, project)}
	defer w.Close()
	return len(w.runtimes) > 0
}

// Watch follows the calls of one process group, such as npm with its server.
type Watch struct {
	project  *Project
	runtimes []runtime
	senders  *senders
}

// Watch begins to follow a process group, which must be idle. The caller must Close the watch.
func (p *Preloads) Watch(ctx context.Context, group int, project *Project) *Watch {
	w := &Watch{project: project, runtimes: p.runtimes(group, project)}
	idle, _ := w.read(ctx) // a launcher that is blocked sends no steps either
	w.senders = newSenders(idle)
	return w
}

// Look reads the stacks at a moment at which each request of the group is held or done. ended are the steps of the
// group that have ended since the last look.
func (w *Watch) Look(ctx context.Context, ended []Step) {
	first, hasFirst := w.read(ctx)
	second, hasSecond := w.read(ctx)
	if hasSecond && w.senders.leavesBetween(first, second) { // a slow process may have read its answer only now
		first = second
		second, hasSecond = w.read(ctx)
	}
	if !hasFirst || !hasSecond { // the calls of a silent process would seem to have returned
		ended = nil
	}
	w.senders.observe(first, second, ended)
}

// Stacks returns the frames of the project for each step whose sender is known, by Step.Name.
func (w *Watch) Stacks() map[string][]Frame { return w.senders.found }

// Close lets the processes rest again.
func (w *Watch) Close() {
	for _, r := range w.runtimes {
		r.close()
	}
}

// read returns the calls with their frames in the project. A process that does not answer is not asked again.
func (w *Watch) read(ctx context.Context) (all []call, complete bool) {
	answers := make([][]call, len(w.runtimes))
	var asking sync.WaitGroup
	for i, r := range w.runtimes {
		asking.Go(func() {
			calls, err := r.calls(ctx)
			if err != nil {
				r.close()
				w.runtimes[i] = nil
				return
			}
			answers[i] = calls
		})
	}
	asking.Wait()
	w.runtimes = slices.DeleteFunc(w.runtimes, func(r runtime) bool { return r == nil })
	for _, c := range slices.Concat(answers...) {
		c.Frames = slices.DeleteFunc(c.Frames, func(f Frame) bool { return !w.project.has(f) })
		all = append(all, c)
	}
	return all, len(w.runtimes) == len(answers)
}
