package crashes

import (
	"bytes"
	"context"
	"slices"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/measure"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// This file tells an error that the service has saved as the answer from a claim that may still expire.

// askForStored retries a key whose failure seems to be stored, and reports whether it is. That takes a request that has
// written after its fault, and the same error from another process at each age of the key and after all timers.
func (x *crashRun) askForStored(ctx context.Context, c explore.Case, plays []explore.Play) (_ []explore.Play, stored bool) {
	status := plays[0].Sent[0].Status
	hasAged := x.Outlasted || slices.Contains(x.storedErrors, status) // the replay of a finding ages nothing
	work := x.Known.Snapshot().Work
	if !hasAged || work == nil || work.Scheduler || status/100 != 5 || !explore.WroteAfterFault(x.Stage) {
		return plays, false
	}
	if !testbed.SeesAllTimers(x.Bed) || len(measure.FireTimers(ctx, x.Ops)) > 0 { // such a timer may open the key again
		return plays, false
	}
	plays = x.AskUntilFinal(ctx, c, plays, rig.LongEnough)
	if stored = repeatsOneError(plays[0].Sent) && ctx.Err() == nil; stored {
		x.storedErrors = append(x.storedErrors, status)
	}
	return plays, stored
}

// repeatsOneError reports whether two processes have given the same answer to each attempt.
func repeatsOneError(sent []explore.Attempt) bool {
	first := sent[0]
	differs := func(a explore.Attempt) bool { return a.Status != first.Status || !bytes.Equal(a.Answer, first.Answer) }
	isElsewhere := func(a explore.Attempt) bool { return a.Replica != first.Replica }
	return !slices.ContainsFunc(sent, differs) && slices.ContainsFunc(sent, isElsewhere)
}
