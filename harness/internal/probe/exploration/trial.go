package exploration

import (
	"bytes"
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file describes the operations of an exploration to their runner.

// prepareCase returns the function that makes a new key for the first user, and sends its setup requests.
func (x *rig) prepareCase(c *explore.Case) func(context.Context) error {
	return func(ctx context.Context) error {
		user := x.bed.Accounts.Users[0]
		*c = explore.Case{Began: time.Now(), Key: x.bed.Target.Key.NewKey(), User: user.ID, Token: user.Token, Turn: int(x.keys.Add(1))}
		_, _, err := x.limit.State()
		if err == nil && len(x.bed.Target.Setup) > 0 {
			err = x.bed.SetUp(ctx, []target.Sender{{Key: c.Key, User: c.User}}, nil, nil)
		}
		if err == nil && x.judge != nil {
			err = x.judge.JudgeAgain(ctx) // the setup may have put right what an earlier schedule broke
		}
		c.Made = x.made.begin(c.Key)
		return err
	}
}

// newCase begins an operation that is not judged.
func (x *rig) newCase(ctx context.Context) (c explore.Case, err error) {
	err = x.ops.Begin(ctx, operation.WarmUp, x.prepareCase(&c))
	return c, err
}

// plain is the usual request under a new key. answered gets its attempt, and may be nil.
func (x *rig) plain(client *explore.Client, answered func(explore.Case, explore.Attempt)) operation.Operation {
	var c explore.Case
	return operation.Operation{Prepare: x.prepareCase(&c), Send: func(ctx context.Context) (operation.Sent, error) {
		a := x.ask(ctx, client, c)
		if answered != nil {
			answered(c, a)
		}
		return operation.Sent{Executed: contract.Success(a.Status), Answer: describeAnswer(a)}, nil
	}}
}

func describeAnswer(a explore.Attempt) string {
	return fmt.Sprintf("%s %.200s", contract.Answered(a.Shown()), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
}

// beginTrial begins the operation of a schedule, a round or a crash point.
func (x *rig) beginTrial(ctx context.Context) (c explore.Case, err error) {
	if x.observer.Active() { // otherwise earlier trials may still be judged
		x.window, x.aged, x.didAllWork = nil, false, false
	}
	if err := x.renewLimits(ctx); err != nil {
		return c, err
	}
	if err := x.keeper.Ready(ctx); err != nil {
		return c, err
	}
	if err := x.checkStillExecutes(ctx); err != nil {
		return c, err
	}
	if err := x.ops.Begin(ctx, operation.Trial, x.prepareCase(&c)); err != nil {
		return c, err
	}
	x.logs.Store(new(service.MarkLogs(x.bed)))
	if x.observer.Active() {
		x.window = &window{began: time.Now(), compareDelayed: x.observer.WatchDelayedJobs(ctx)}
	}
	return c, nil
}

// sentBy describes the requests of a trial. Their work must come if a request has succeeded.
func (x *rig) sentBy(plays []explore.Play) operation.Sent {
	return operation.Sent{Executed: slices.ContainsFunc(plays, x.succeeded)}
}

// awaitWork waits for the work of some requests in the middle of a trial, such as that of a last retry.
func (x *rig) awaitWork(ctx context.Context, plays []explore.Play) (operation.Result, error) {
	return x.ops.End(ctx, operation.Trial, x.sentBy(plays))
}
