package rig

import (
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

// HasLibrary reports whether a job gets its work from a job library. Its Queue then names the library.
func HasLibrary(job *explore.Job) bool { return job.Queue != "" && !job.Consumes }

func ShortEntry(job *explore.Job) string {
	const most = 60
	if text := []rune(job.Entry); len(text) > most {
		return string(text[:most]) + "…"
	}
	return job.Entry
}

func JobActor(job *explore.Job, n int) explore.Actor {
	name := job.Kind
	if name == ServerKind {
		name = "job"
	}
	if job.Kind == ServerKind && job.Consumes {
		name = "consumer"
	}
	if n > 0 {
		name = fmt.Sprintf("%s %d", name, n)
	}
	return explore.Actor{Name: name, Class: "job", Job: job}
}

// LeaveWork begins a case whose request is answered before the schedule, and whose work waits for a job.
func (x *Rig) LeaveWork(ctx context.Context, job *explore.Job, into *SetupRequests) (explore.Case, error) {
	c, err := x.BeginTrial(ctx)
	if err != nil {
		return c, err
	}
	into.Put(x.RetryClient().Play(x.Ask(ctx, x.RetryClient(), c)))
	x.Stage.PrepareJob(ctx, job)
	return c, ctx.Err()
}
