package rig

import (
	"bytes"
	"context"
	"fmt"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file describes the operations of an exploration to their runner.

// prepareCase returns the function that makes a new key for the first user, and sends its setup requests.
func (x *Rig) prepareCase(c *explore.Case) func(context.Context) error {
	return func(ctx context.Context) error {
		user := x.Bed.Accounts.Users[0]
		*c = explore.Case{Began: time.Now(), Key: x.Bed.Target.Key.NewKey(), User: user.ID, Token: user.Token, Turn: int(x.keys.Add(1))}
		_, _, err := x.Limit.State()
		if err == nil {
			err = x.Bed.SetUp(ctx, []target.Sender{{Key: c.Key, User: c.User}}, nil, nil)
		}
		if err == nil && x.Judge != nil {
			err = x.Judge.JudgeAgain(ctx) // the setup may have put right what an earlier schedule broke
		}
		c.Made = x.Made.Begin(c.Key)
		return err
	}
}

// NewCase begins an operation that is not judged.
func (x *Rig) NewCase(ctx context.Context) (c explore.Case, err error) {
	err = x.Ops.Begin(ctx, operation.WarmUp, x.prepareCase(&c))
	return c, err
}

// Plain is the usual request under a new key. answered gets its attempt, and may be nil.
func (x *Rig) Plain(client *explore.Client, answered func(explore.Case, explore.Attempt)) operation.Operation {
	var c explore.Case
	return operation.Operation{Prepare: x.prepareCase(&c), Send: func(ctx context.Context) (operation.Sent, error) {
		a := x.Ask(ctx, client, c)
		if answered != nil {
			answered(c, a)
		}
		return operation.Sent{Executed: contract.Success(a.Status), Answer: describeAnswer(a)}, nil
	}}
}

func describeAnswer(a explore.Attempt) string {
	return fmt.Sprintf("%s %.200s", contract.Answered(a.Shown()), bytes.Join(bytes.Fields(a.Answer), []byte(" ")))
}

// SavedAtOnce returns the function that tells whether the work of a key is saved; nil if it may be saved later than the answer.
func (x *Rig) SavedAtOnce() func(context.Context, explore.Case) bool {
	if t := x.Bed.Target; t.Evidence.Executions == "" && len(t.Evidence.Sources()) > 0 || x.Judge.NoExecutions || x.Ops.Traits().AwaitsEffects {
		return nil
	}
	return x.Judge.Saved
}

// SetupRequests holds the requests that were sent before a schedule, by their key. Schedules may be judged concurrently.
type SetupRequests struct{ byKey sync.Map }

func (f *SetupRequests) Put(p explore.Play) {
	a := p.Sent[0]
	a.SentNS, a.DoneNS = a.SentNS-a.DoneNS-1, -1 // the schedule's zero comes later
	p.Sent[0] = a
	f.byKey.Store(a.Key, []explore.Play{p})
}

func (f *SetupRequests) Get(key string) []explore.Play {
	plays, _ := f.byKey.Load(key)
	list, _ := plays.([]explore.Play)
	return list
}
