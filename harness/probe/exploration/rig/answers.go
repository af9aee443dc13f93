package rig

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// AnswerRoute is the route whose answers are compared with controls. Requests that run together have none: their state
// must stay untouched, and their serial orders are their controls.
func (x *sender) AnswerRoute() string {
	if len(x.Opts.Together) > 0 {
		return ""
	}
	return x.Endpoint.Name()
}

// learnAnswers adds to the contract what a success looks like. It runs before the proxies are controlled.
func (x *sender) learnAnswers(ctx context.Context) error {
	if x.AnswerRoute() == "" {
		return nil
	}
	if known := x.Opts.explored; known != nil {
		x.Contract.Meanings = known.Meanings
		return nil
	}
	if c := x.Check(); c != nil {
		x.Contract.Meanings = c.Meanings
		return nil
	}
	client := x.Ops.Client(operation.WarmUp)
	err := client.LearnAnswers(ctx, x.Endpoint)
	x.Contract.Meanings = client.Contract.Meanings
	return err
}

// staysUnclear reports whether the judge could not tell what an answer means, however long the service repeats it.
func (x *Rig) staysUnclear(client *explore.Client, a explore.Attempt) bool {
	switch contract.Answer(client.Class(a)) {
	case contract.AnswerUnclear:
		return true
	case contract.AnswerRefused:
		return x.Bed.Target.StaleAfter() == 0 && (!x.ExpectsExpiry() || x.outlastsSuccess(a))
	}
	return false
}

// lastingRefusal names an answer that a key has kept after its success. The test asks
// what it means, so waiting for it to expire would decide nothing.
func lastingRefusal(a explore.Attempt) string {
	return fmt.Sprintf("%d %s", a.Status, a.Answer)
}

func (x *Rig) outlastsSuccess(a explore.Attempt) bool {
	return slices.Contains(x.Known.Snapshot().LastingRefusals, lastingRefusal(a))
}

// ExpectsExpiry reports whether waiting may end a claim whose lifetime the target file does not state.
func (x *Rig) ExpectsExpiry() bool {
	return x.Judge.Patience > x.Judge.Recovery && !x.Known.Snapshot().WaitedInVain
}

// Patience is how long the next key gets for its final answer after a fault.
func (x *Rig) Patience() time.Duration {
	if x.ExpectsExpiry() {
		return x.Judge.Patience
	}
	return x.Judge.Recovery
}

// assumedOfAnswers lists what the verdicts so far take for granted.
func (x *Rig) assumedOfAnswers() []string {
	lines := slices.Concat(service.Assumed(x.Bed), x.Known.Snapshot().Assumed, x.Judge.Assumed())
	if x.hasAged {
		lines = append(lines, assumedOfAgeing)
	}
	return lines
}

func ReceivedAt(route string, a explore.Attempt) contract.Received {
	return contract.Received{Route: route, Status: a.Shown(), Marked: a.Marked, Headers: a.Headers, Body: a.Answer}
}

// IsLikeRepetition reports whether an attempt got the refusal or the error that the retries of the controls got.
func (x *Rig) IsLikeRepetition(a explore.Attempt) bool {
	return x.Observer.Active() && invariant.AnswersLikeRepetition(x.Observer.Facts().Controls, x.controls.NameOf(a.Key), a.Status, a.Answer)
}
