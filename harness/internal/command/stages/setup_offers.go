package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/internal/target/habit"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/userdata"
)

// This file takes a step of the set-up that has failed. At a terminal, the user may choose a candidate and go on.

// failureListener returns what the check tells of such a step. It is nil for a route whose worker the set-up of the whole
// test has not found.
func (t *Test) failureListener(ctx context.Context) func(preflight.Failure) (offers bool) {
	t.failure.Store(nil)
	if t.route != nil && t.route.parent.failure.Load() != nil {
		return nil
	}
	mayAsk, asked := t.o.Answer != nil, slices.Clone(t.asked)
	return func(f preflight.Failure) bool {
		if t.route != nil && (t.route.file != t.o.File || !f.GoesOn) { // the result of the route tells
			return false
		}
		t.failure.Store(&f)
		q := t.questionAbout(f, "")
		offers := f.GoesOn && mayAsk && len(q.Fixes) > 0 && !slices.ContainsFunc(asked, q.Same)
		if f.GoesOn && !offers {
			t.showSetup(ctx)
		}
		return offers
	}
}

// offerWorkers follows a round that was ended for this question. The test begins again, whatever the answer is.
func (t *Test) offerWorkers(ctx context.Context, s setback) error {
	err := t.addLacks(s)
	if err != nil {
		return err
	}
	_, err = t.offerCandidates(ctx, "", nil)
	return err
}

// offerAfterCheck is offerCandidates after a round.
func (t *Test) offerAfterCheck(ctx context.Context, result combined.Result, failed error) (again bool, _ error) {
	check := result.Stages[0]
	if check.Fits || check.OutOfTime {
		return false, failed
	}
	return t.offerCandidates(ctx, strings.Join(check.Open, " "), failed)
}

// offerCandidates reports whether the user has chosen a line, with which the set-up begins again. why describes the
// failure if there is no error.
func (t *Test) offerCandidates(ctx context.Context, why string, failed error) (again bool, _ error) {
	if t.o.Answer == nil || ctx.Err() != nil {
		return false, failed
	}
	before := t.o.Target
	if failed != nil {
		why = before.Redactor().Text(failed.Error())
	}
	f := cmp.Or(t.failure.Load(), &preflight.Failure{})
	q := t.questionAbout(*f, why)
	if !t.wantsAnswer([]verdict.Question{q}) {
		return false, failed
	}
	t.showSetup(ctx)
	err := t.ask(ctx, []verdict.Question{q})
	if err != nil || t.o.Target.Digest() == before.Digest() && slices.Equal(t.o.Target.Data, before.Data) {
		if !f.GoesOn {
			t.o.Target = before // it knows the tokens of this round
		}
		return false, errors.Join(failed, err)
	}
	habit.PassPort(before, t.o.Target)
	t.summary().open()
	return true, nil
}

// questionAbout recommends none of its lines, so only the user's own choice writes one.
func (t *Test) questionAbout(f preflight.Failure, why string) verdict.Question {
	q := verdict.Question{
		Kind: verdict.Misfit, Text: "The set-up is not complete: " + cmp.Or(f.Step, "no request has worked") + ".",
		Example: fmt.Sprintf("%.500s", why), Fixes: slices.Clone(f.Offers),
	}
	if len(f.Offers) > 0 && unnamed.WhyNoView(t.o.Target) != "" {
		q.Text += " A command that you choose can change your files, and may reach your own stores."
	}
	if stores := userdata.Offer(t.o.Target); stores != "" && !f.GoesOn {
		q.Text += " The test can start from a copy of " + stores + ". It only reads there. Its reports may then show real data."
		q.Fixes = append(q.Fixes, verdict.Fix{If: "the request works with your data", Field: "data", Value: userdata.Dev, List: true})
	}
	return q
}
