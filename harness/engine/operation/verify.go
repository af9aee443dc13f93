package operation

import (
	"cmp"
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/engine/wait"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Verifier shows that a plain operation still does its work. A process may remember what a rewind has taken back: it
// answers "already paid" from its cache, and each later trial would pass without testing anything.
type Verifier struct {
	r     *runner
	plain func(server int) Operation

	startChecked bool
	startWipes   error // says that a start of a server removes the work of a request
}

// verifyTries is how many operations may fail, as on broken connections, before the processes are replaced.
const verifyTries = 6

// Verify shows that the trials so far had the data that they need. Under new keys that takes no operation.
func (v *Verifier) Verify(ctx context.Context) error {
	if !v.r.data.Way().Rewinds {
		return nil
	}
	return v.verify(ctx, v.plain(len(v.r.bed.Replicas)), verifyTries)
}

// Warm sends an operation that makes a process ready, and reports whether it has succeeded.
func (v *Verifier) Warm(ctx context.Context, o Operation) (served bool, err error) {
	if v.r.data.Way().Rewinds {
		err = v.Refresh(ctx, o)
		return err == nil, err
	}
	sent, _ := v.r.Run(ctx, o.As(WarmUp)) // its setup may meet a broken connection too
	return sent.Executed, cmp.Or(ctx.Err(), v.r.Limited())
}

// Refresh precedes a trial. It makes up for the warm-up after the last fault, if that would have undone the last trial.
func (v *Verifier) Refresh(ctx context.Context, o Operation) error {
	if way := v.r.data.Way(); !way.Rewinds || way.Restarts {
		return nil
	}
	return v.verify(ctx, o, verifyTries)
}

// Recover follows a refused operation. It reports whether the service is back in a state in which the same has worked.
func (v *Verifier) Recover(ctx context.Context, o Operation) (recovered bool, err error) {
	if v.r.data.Way().Why == "" {
		return false, nil
	}
	err = v.verify(ctx, o, 0)
	return err == nil, err
}

// LeavesWorkOut reports whether an operation succeeds without something that each control has done.
func (v *Verifier) LeavesWorkOut(ctx context.Context, o Operation) bool {
	ended, err := v.r.Run(ctx, o.As(Trial))
	if err != nil || !ended.Executed || !v.lacksWork(ctx) {
		return false
	}
	err = service.Pause(ctx, service.Promptly)
	return err == nil && v.lacksWork(ctx)
}

// DoesAllWork reports whether an operation succeeds with all that each control has done.
func (v *Verifier) DoesAllWork(ctx context.Context, o Operation) bool {
	if !v.r.window.Active() {
		return false
	}
	ended, err := v.r.Run(ctx, o.As(Trial))
	return err == nil && ended.Executed && !v.lacksWork(ctx)
}

func (v *Verifier) lacksWork(ctx context.Context) bool {
	return v.r.window.CompareSoFar(ctx, effect.Operations{Done: 1}).Lacks()
}

// verify sends an operation until it does all its work: some times to the running processes, and once to new ones.
func (v *Verifier) verify(ctx context.Context, o Operation, tries int) (err error) {
	var sent Result
	for try := range tries + 1 {
		v.r.data.RestartNext(try == tries)
		if err := v.r.keeper.Revive(ctx); err != nil {
			return err
		}
		sent, err = v.r.Run(ctx, o.As(WarmUp))
		if err := v.r.Await(ctx, wait.Settled()); err != nil {
			return err
		}
		if err == nil && sent.Executed && !v.lacksExecution(ctx) {
			return nil
		}
	}
	if err != nil {
		return err
	}
	return fmt.Errorf("the %s no longer does its work, although it has the same data and new processes: it was %s. "+
		"If a token or a signature has expired, test with a new one, or let an earlier --curl line log in",
		v.r.bed.Target.Words().Request, sent.Answer)
}

func (v *Verifier) lacksExecution(ctx context.Context) bool {
	lacks := v.r.window.Lacks(ctx, 1)
	if lacks {
		v.r.Await(ctx, wait.LateChanges(func(effect.Window) bool {
			lacks = v.r.window.Lacks(ctx, 1)
			return lacks
		}))
	}
	return lacks
}

// VerifyRestart is Verify before processes are replaced. It fails with target.ErrMisfit if a start removes the work
// of a request, since new processes then show nothing.
func (v *Verifier) VerifyRestart(ctx context.Context) error {
	if err := v.Verify(ctx); err != nil || !v.r.data.Way().Rewinds {
		return err
	}
	if !v.startChecked {
		v.startChecked = true
		v.startWipes = v.checkRestart(ctx, v.r.window.Model().LastingTables())
	}
	return v.startWipes
}

// checkRestart restarts a server, and fails if that undoes what the last operation has written to some tables.
func (v *Verifier) checkRestart(ctx context.Context, tables []string) error {
	return v.r.window.CheckRestart(ctx, tables, func(ctx context.Context) error {
		return v.r.data.Restart(ctx, 1)
	})
}

// CheckStart starts a server that a crash point has killed, and fails if that removes work. If the data go back and no
// VerifyRestart has come before, the kill must have followed the last effect of its request.
func (v *Verifier) CheckStart(ctx context.Context, start func(context.Context) error) error {
	if !v.r.data.Way().Rewinds || v.startChecked || v.r.bed.EvidenceDSN() == "" {
		return v.r.window.CheckStart(ctx, start)
	}
	v.startChecked = true
	v.startWipes = v.r.window.CheckRestart(ctx, v.r.window.Model().LastingTables(), start)
	return v.startWipes
}
