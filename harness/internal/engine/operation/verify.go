package operation

import (
	"cmp"
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// A process remembers what a rewind has taken back. This file shows that an operation still does its work.

// verifyTries is how many operations may fail, as on broken connections, before the processes are replaced.
const verifyTries = 6

// Verify shows that the trials so far had the data that they need. Under new keys that takes no operation.
func (r *Runner) Verify(ctx context.Context) error {
	if !r.way().Rewinds {
		return nil
	}
	return r.verify(ctx, r.Plain(), verifyTries)
}

// Warm sends an operation that makes a process ready, and reports whether it has succeeded.
func (r *Runner) Warm(ctx context.Context, o Operation) (served bool, err error) {
	if r.way().Rewinds {
		err = r.Refresh(ctx, o)
		return err == nil, err
	}
	sent, _ := r.sendPlain(ctx, o) // its setup may meet a broken connection too
	return sent.Executed, cmp.Or(ctx.Err(), r.Limited())
}

// Refresh precedes a trial. It makes up for the warm-up after the last fault, if that would have undone the last trial.
func (r *Runner) Refresh(ctx context.Context, o Operation) error {
	if way := r.way(); !way.Rewinds || way.Restarts {
		return nil
	}
	return r.verify(ctx, o, verifyTries)
}

// Recover follows a refused operation. It reports whether the service is back in a state in which the same has worked.
func (r *Runner) Recover(ctx context.Context, o Operation) (recovered bool, err error) {
	if r.way().Why == "" {
		return false, nil
	}
	err = r.verify(ctx, o, 0)
	return err == nil, err
}

// LeavesWorkOut reports whether an operation succeeds without something that each control has done.
func (r *Runner) LeavesWorkOut(ctx context.Context, o Operation) bool {
	return r.succeeds(ctx, o) && r.lacksWork(ctx) && service.Pause(ctx, service.Promptly) == nil && r.lacksWork(ctx)
}

// DoesAllWork reports whether an operation succeeds with all that each control has done.
func (r *Runner) DoesAllWork(ctx context.Context, o Operation) bool {
	return r.observer.Active() && r.succeeds(ctx, o) && !r.lacksWork(ctx)
}

func (r *Runner) succeeds(ctx context.Context, o Operation) bool {
	var sent Sent
	_, err := r.Run(ctx, Operation{Purpose: Trial, Prepare: o.Prepare, Send: func(ctx context.Context) (_ Sent, err error) {
		sent, err = o.Send(ctx)
		return sent, err
	}})
	return err == nil && sent.Executed
}

func (r *Runner) lacksWork(ctx context.Context) bool {
	return r.CompareSoFar(ctx, effect.Operations{Done: 1}).Lacks()
}

func (r *Runner) sendPlain(ctx context.Context, o Operation) (sent Sent, err error) {
	_, err = r.Run(ctx, Operation{Purpose: WarmUp, Prepare: o.Prepare, Send: func(ctx context.Context) (_ Sent, err error) {
		sent, err = o.Send(ctx)
		return sent, err
	}})
	return sent, err
}

// verify sends an operation until it does all its work: some times to the running processes, and once to new ones.
func (r *Runner) verify(ctx context.Context, o Operation, tries int) (err error) {
	var sent Sent
	for try := range tries + 1 {
		r.restartNext = try == tries
		if r.Revive != nil {
			if err := r.Revive(ctx); err != nil {
				return err
			}
		}
		sent, err = r.sendPlain(ctx, o)
		if err := r.Settle(ctx); err != nil {
			return err
		}
		if err == nil && sent.Executed && !r.lacksExecution(ctx) {
			return nil
		}
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("the %s no longer does its work, although it has the same data and new processes: it was %s. "+
		"If a token or a signature has expired, test with a new one, or let an earlier --curl line log in",
		r.bed.Target.Words().Request, sent.Answer)
}

func (r *Runner) lacksExecution(ctx context.Context) bool {
	lacks := r.observer.Lacks(ctx, 1)
	if lacks {
		r.LookAgain(ctx, func(effect.Window) bool {
			lacks = r.observer.Lacks(ctx, 1)
			return lacks
		})
	}
	return lacks
}

// VerifyRestart is Verify before processes are replaced. It fails with target.ErrMisfit if a start removes the work
// of a request, since new processes then show nothing.
func (r *Runner) VerifyRestart(ctx context.Context) error {
	if err := r.Verify(ctx); err != nil || !r.way().Rewinds {
		return err
	}
	if !r.startChecked {
		r.startChecked = true
		r.startWipes = r.CheckRestart(ctx, r.observer.Model().LastingTables())
	}
	return r.startWipes
}

// CheckRestart restarts a server, and fails if that undoes what the last operation has written to some tables.
func (r *Runner) CheckRestart(ctx context.Context, tables []string) error {
	return r.observer.CheckRestart(ctx, tables, func(ctx context.Context) error {
		return rewinder.Restart(ctx, r.bed, r.Killed, r.bed.Replicas[0])
	})
}

// CheckStart starts a server that a crash point has killed, and fails if that removes work. If the data go back and no
// VerifyRestart has come before, the kill must have followed the last effect of its request.
func (r *Runner) CheckStart(ctx context.Context, start func(context.Context) error) error {
	if !r.way().Rewinds || r.startChecked || r.bed.EvidenceDSN() == "" {
		return r.observer.CheckStart(ctx, start)
	}
	r.startChecked = true
	r.startWipes = r.observer.CheckRestart(ctx, r.observer.Model().LastingTables(), start)
	return r.startWipes
}
