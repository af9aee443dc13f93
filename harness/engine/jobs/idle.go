package jobs

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file is about a request that leaves no work, in a service with workers or queues for other requests.

// Idle is what is known of the workers beside such a request.
type Idle struct {
	Queued      []string // they wait for the jobs of a library, and the request has queued none
	Unexplained []string // nothing shows how they get their work, so they may only be slow
}

// asksWithin is longer than a worker of any known library waits for a job before it asks again.
const asksWithin = 11 * time.Second

// FindIdle follows FindJobs for a request whose controls have queued nothing. prompt says that they have seen all its
// work at its answer. With timers, any worker may be slow, however it gets its work.
func (c *Control) FindIdle(ctx context.Context, prompt, hasTimers bool) {
	leavesNothing := (prompt || c.found.doneAtAnswer) && !c.paused() && c.found.unordered == ""
	seesAll := service.CalledCompanions(c.bed) == 0 && len(c.bed.Attached().Unordered()) == 0
	if c.found.idle != nil || !leavesNothing || !seesAll || !c.work.Profile().DeclaresWork() {
		return
	}
	idle := &Idle{}
	for _, kind := range c.kindsOfWorkers() {
		if !hasTimers && c.takesJobs(ctx, kind) {
			idle.Queued = append(idle.Queued, kind)
		} else {
			idle.Unexplained = append(idle.Unexplained, kind)
		}
	}
	c.found.idle = idle
}

// Idle is nil unless the request was seen to leave no work.
func (f Found) Idle() *Idle { return f.idle }

func (c *Control) kindsOfWorkers() (kinds []string) {
	for _, companion := range c.bed.Companions {
		if kind := target.KindOf(companion); !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return kinds
}

// takesJobs waits for a kind of process to ask a job library for work. Only the first route of a service has to wait.
func (c *Control) takesJobs(ctx context.Context, kind string) bool {
	libraries := c.bed.Attached().Jobs
	if libraries.Names() == "" {
		return false
	}
	isOpen := func() bool {
		_, known := libraries.IsClient(kind)
		return !known
	}
	c.work.Await(ctx, wait.While(isOpen, asksWithin))
	libraries.NoteClient(kind, false)
	is, _ := libraries.IsClient(kind)
	return is
}
