package stages

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/habit"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// This file takes a step of the set-up that has failed. At a terminal, the user may choose a candidate and go on.

// failureListener returns what the check tells of such a step. It may be nil.
func (d *dialog) failureListener(ctx context.Context) func(preflight.Failure) (offers bool) {
	s := d.setup
	s.failure.Store(nil)
	if d.offersNothing {
		return nil
	}
	mayAsk, asked := d.mayAsk(), slices.Clone(d.asked)
	return func(f preflight.Failure) bool {
		if s.route != nil && (s.route.file != s.o.File || !f.GoesOn) { // the result of the route tells
			return false
		}
		s.failure.Store(&f)
		q := questionAbout(s.o.Target, f, "")
		offers := f.GoesOn && mayAsk && len(q.Fixes) > 0 && !slices.ContainsFunc(asked, q.Same)
		if f.GoesOn && !offers {
			s.showSummary(ctx)
		}
		return offers
	}
}

// offerWorkers follows a round that was ended for this question. The test begins again, whatever the answer is.
func (d *dialog) offerWorkers(ctx context.Context, repairs []preflight.Repair) error {
	err := d.setup.addLacks(repairs)
	if err != nil {
		return err
	}
	_, err = d.offerCandidates(ctx, "", nil)
	return err
}

// offerAfterCheck is offerCandidates after a round.
func (d *dialog) offerAfterCheck(ctx context.Context, result combined.Result, failed error) (again bool, _ error) {
	check := result.Stages[0]
	if check.Fits || check.OutOfTime {
		return false, failed
	}
	return d.offerCandidates(ctx, strings.Join(check.Open, " "), failed)
}

// offerCandidates reports whether the user has chosen a line, with which the set-up begins again. why describes the
// failure if there is no error.
func (d *dialog) offerCandidates(ctx context.Context, why string, failed error) (again bool, _ error) {
	s := d.setup
	if !d.mayAsk() || ctx.Err() != nil {
		return false, failed
	}
	before := s.o.Target
	if failed != nil {
		why = before.Redactor().Text(failed.Error())
	}
	f := cmp.Or(s.failure.Load(), &preflight.Failure{})
	q := questionAbout(s.o.Target, *f, why)
	if !d.wantsAnswer([]result.Question{q}) {
		return false, failed
	}
	s.showSummary(ctx)
	err := d.ask(ctx, []result.Question{q})
	if err != nil || s.o.Target.Digest() == before.Digest() && slices.Equal(s.o.Target.Data, before.Data) {
		if !f.GoesOn {
			s.o.Target = before // it knows the tokens of this round
		}
		return false, errors.Join(failed, err)
	}
	habit.PassPort(before, s.o.Target)
	s.summary.open()
	return true, nil
}

// questionAbout recommends none of its lines, so only the user's own choice writes one.
func questionAbout(t target.Target, f preflight.Failure, why string) result.Question {
	q := result.Question{
		Kind: result.Misfit, Text: "The set-up is not complete: " + cmp.Or(f.Step, "no request has worked") + ".",
		Example: fmt.Sprintf("%.500s", why), Fixes: slices.Clone(f.Offers),
	}
	if len(f.Offers) > 0 && unnamed.WhyNoView(t) != "" {
		q.Text += " A command that you choose can change your files, and may reach your own stores."
	}
	if stores := userdata.Offer(t); stores != "" && !f.GoesOn {
		q.Text += " The test can start from a copy of " + stores + ". It only reads there. Its reports may then show real data."
		q.Fixes = append(q.Fixes, result.Fix{If: "the request works with your data", Field: "data", Value: userdata.Dev, List: true})
	}
	return q
}
