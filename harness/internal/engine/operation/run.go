package operation

import (
	"context"
	"errors"
)

// mostRuns bounds the runs of an operation whose findings never agree.
const mostRuns = 8

func (r *runner) Run(ctx context.Context, o Operation) (Result, error) {
	for range mostRuns {
		ended, err := r.runOnce(ctx, o)
		if !errors.Is(err, ErrRepeat) {
			return ended, err
		}
	}
	return Result{}, errors.New("the operation had another finding each time that it was repeated")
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
		return ended, ErrRepeat
	}
	return ended, nil
}
