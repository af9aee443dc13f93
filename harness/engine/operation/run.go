package operation

import (
	"context"
	"errors"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
)

// mostRuns bounds the runs of an operation whose findings never agree.
const mostRuns = 8

// UntilJudged plays a trial that ends in Conclude as often as that asks for.
func UntilJudged[T any](play func() (T, error)) (none T, _ error) {
	for range mostRuns {
		ended, err := play()
		if !errors.Is(err, explore.ErrRepeat) {
			return ended, err
		}
	}
	return none, errors.New("the operation had another finding each time that it was repeated")
}

func (r *runner) Run(ctx context.Context, o Operation) (Result, error) {
	return UntilJudged(func() (Result, error) { return r.runOnce(ctx, o) })
}

func (r *runner) runOnce(ctx context.Context, o Operation) (ended Result, _ error) {
	if err := r.Begin(ctx, o.Purpose, o.Prepare); err != nil {
		return ended, err
	}
	sent, err := o.Send(ctx)
	if err == nil {
		ended, err = r.Conclude(ctx, o.Purpose, sent, o.Judge)
	}
	ended.Executed, ended.Answer = sent.Executed, sent.Answer
	return ended, err
}

func (r *runner) Conclude(ctx context.Context, p Purpose, sent Sent, judge Judge) (Result, error) {
	// Wait for jobs, consumers and late writes, and read what has changed.
	ended, err := r.End(ctx, p, sent)
	if err != nil || judge == nil {
		return ended, err
	}
	found, err := judge(ctx, ended)
	if err != nil {
		return ended, err
	}
	// A finding that may have another cause must come again.
	if r.findings.Confirm(ctx, found) {
		return ended, explore.ErrRepeat
	}
	return ended, nil
}
