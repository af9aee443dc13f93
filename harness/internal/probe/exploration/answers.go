package exploration

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/internal/engine/calibration"
	"github.com/idemstorm/idemstorm/harness/internal/engine/explore"
	"github.com/idemstorm/idemstorm/harness/internal/engine/operation"
	"github.com/idemstorm/idemstorm/harness/internal/engine/service"
	"github.com/idemstorm/idemstorm/harness/internal/facts/contract"
)

// answerRoute is the route whose answers are compared with controls. Requests that run together have none: their state
// must stay untouched, and their serial orders are their controls.
func (x *sender) answerRoute() string {
	if len(x.opts.Together) > 0 {
		return ""
	}
	return x.endpoint.Name()
}

// learnAnswers adds to the contract what a success looks like. It runs before the proxies are controlled.
func (x *sender) learnAnswers(ctx context.Context) error {
	if x.answerRoute() == "" {
		return nil
	}
	if known := x.opts.explored; known != nil {
		x.contract.Meanings = known.Meanings
		return nil
	}
	if c := x.check(); c != nil {
		x.contract.Meanings = c.Meanings
		return nil
	}
	client := x.ops.Client(operation.WarmUp)
	err := client.LearnAnswers(ctx, x.endpoint)
	x.contract.Meanings = client.Contract.Meanings
	return err
}

// staysUnclear reports whether the judge could not tell what an answer means, however long the service repeats it.
func (x *rig) staysUnclear(client *explore.Client, a explore.Attempt) bool {
	switch contract.Answer(client.Class(a)) {
	case contract.AnswerUnclear:
		return true
	case contract.AnswerRefused:
		inProgress := x.contract.Meanings.Undeclared == contract.ByWords && contract.IsInProgress(a.Answer)
		return x.bed.Target.StaleAfter() == 0 && !inProgress && (!x.expectsExpiry() || x.outlastsSuccess(a))
	}
	return false
}

// lastingRefusal names an answer that a key has kept after its success. The test asks
// what it means, so waiting for it to expire would decide nothing.
func lastingRefusal(a explore.Attempt) string {
	return fmt.Sprintf("%d %s", a.Status, a.Answer)
}

func (x *rig) outlastsSuccess(a explore.Attempt) bool {
	return slices.Contains(x.known.Snapshot().LastingRefusals, lastingRefusal(a))
}

// noteInProgress tells the crash points which refusals only mean that a key is in progress: they came while another
// request of the schedule was at work, and both requests have succeeded.
func (x *Exploration) noteInProgress(plays []explore.Play) {
	for _, p := range plays {
		if len(p.Sent) > 0 && p.Sent[0].Status/100 == 4 && !x.retryClient().Final(p.Sent[0]) && x.succeeded(p) {
			x.learn(calibration.Calibration{KeepsWaiting: true})
		}
		if len(p.Sent) == 0 || !x.succeeded(p) || x.retryClient().Class(p.Sent[0]) != string(contract.AnswerRefused) {
			continue
		}
		refusal := p.Sent[0]
		wasAtWork := func(other explore.Play) bool {
			return slices.ContainsFunc(other.Sent, func(a explore.Attempt) bool {
				return x.isSuccess(a) && a.Request == refusal.Request && a.SentNS < refusal.DoneNS && refusal.DoneNS < a.DoneNS
			})
		}
		if slices.ContainsFunc(plays, wasAtWork) && len(x.known.Snapshot().InProgress) < mostInProgress {
			x.learn(calibration.Calibration{InProgress: []string{string(refusal.Answer)}})
		}
	}
}

// mostInProgress bounds those refusals, whose text may differ for each key.
const mostInProgress = 8

// expectsExpiry reports whether waiting may end a claim whose lifetime the target file does not state.
func (x *rig) expectsExpiry() bool {
	return x.judge.Patience > x.judge.Recovery && !x.known.Snapshot().WaitedInVain
}

// patience is how long the next key gets for its final answer after a fault.
func (x *rig) patience() time.Duration {
	if x.expectsExpiry() {
		return x.judge.Patience
	}
	return x.judge.Recovery
}

// assumedOfAnswers lists the guesses about answers and addresses that were used so far.
func (x *rig) assumedOfAnswers() []string {
	lines := slices.Concat(service.Assumed(x.bed), x.known.Snapshot().Assumed, x.judge.Assumed())
	if x.hasAged {
		lines = append(lines, assumedOfAgeing)
	}
	for _, client := range x.clients {
		lines = append(lines, client.Assumed()...)
	}
	return lines
}
