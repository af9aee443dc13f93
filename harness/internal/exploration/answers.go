package exploration

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/explore"
	"github.com/idemstorm/idemstorm/harness/internal/service"
)

// answerRoute is the route whose answers are compared with controls. Requests that run together have none: their state
// must stay untouched, and their serial orders are their controls.
func (x *Exploration) answerRoute() string {
	if len(x.opts.Together) > 0 {
		return ""
	}
	return x.endpoint.Name()
}

// learnAnswers adds to the contract what a success looks like. It runs before the proxies are controlled.
func (x *Exploration) learnAnswers(ctx context.Context) {
	if x.answerRoute() == "" {
		return
	}
	client := service.NewClient(x.bed)
	client.LearnAnswers(ctx, x.endpoint)
	x.contract.Meanings = client.Contract.Meanings
}

// staysUnclear reports whether the judge could not tell what an answer means, however long the service repeats it.
func (x *Exploration) staysUnclear(client *explore.Client, a explore.Attempt) bool {
	switch contract.Answer(client.Class(a)) {
	case contract.AnswerUnclear:
		return true
	case contract.AnswerRefused:
		inProgress := x.contract.Meanings.Undeclared == contract.ByWords && contract.IsInProgress(a.Answer)
		return x.bed.Target.StaleAfter() == 0 && !inProgress
	}
	return false
}

// assumedOfAnswers lists the guesses about answers that were used so far.
func (x *Exploration) assumedOfAnswers() []string {
	lines := append(x.bed.Ledger.Assumed(), x.judge.Assumed()...)
	for _, client := range x.clients {
		lines = append(lines, client.Assumed()...)
	}
	return lines
}
