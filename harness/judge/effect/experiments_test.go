package effect_test

import (
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// experiments are what Observer.Experiment sends: two requests that reach only the parts before the handler, and one
// with another quantity.
func (c composition) experiments() (list []effect.Window) {
	s, _ := c.controls(c.started, c.seed)
	for n := range 2 {
		s.op, s.trace = c.operation(5+n), s.token()
		s.each(func(p part) func(*service) { return p.anyPage })
		list = append(list, s.take(effect.NoWork))
	}
	op := c.operation(7)
	op.quantity++
	s.send(op)
	return append(list, s.take(effect.Varied))
}

// outcome is "failed", "passed", the first recommended line, or the place of the first question.
func outcome(j invariant.Judgement) string {
	switch {
	case len(j.Violated) > 0:
		return "failed"
	case len(j.Open) == 0:
		return "passed"
	}
	for _, q := range j.Questions {
		for _, fix := range q.Fixes {
			if fix.Recommended {
				return fix.Line()
			}
		}
	}
	return "asks about " + j.Questions[0].Place
}

func TestExperimentsDecideWhatAFixedRequestLeavesOpen(t *testing.T) {
	noteAttempt := func(s *service) { s.insert("tries", columns{"key": s.op.key, "attempt": 1}) }
	logRequest := func(s *service) { s.insert("lines", columns{"trace": s.trace}) }
	ship := func(s *service) { s.insert("lines", columns{"order": s.op.order}) }
	for name, c := range map[string]struct {
		part          part
		without, with string
	}{
		"the first attempt is no quantity": {part{with: noteAttempt, struck: noteAttempt}, "failed", "asks about tries"},
		"a step of one is the quantity": {
			twice(seedRow("shelf", columns{"hits": 0}), func(s *service) { s.add("shelf", "hits", s.op.quantity) }, true),
			"asks about shelf.hits", "failed",
		},
		"every page counts": {
			part{seed: seedRow("usage", columns{"hits": 0}), anyPage: func(s *service) { s.add("usage", "hits", 1) }},
			"asks about usage.hits", "passed",
		},
		"every page is logged":                         {part{anyPage: logRequest}, "asks about lines", "passed"},
		"each retry ships, beside a log of every page": {part{anyPage: logRequest, after: ship}, "asks about lines", "asks about lines"},
	} {
		service := plain(0, c.part)
		service.seed = 0 // the quantity is 1
		f := service.record()
		if got := outcome(service.judge(f)); got != c.without {
			t.Errorf("%s: %q without experiments, want %q", name, got, c.without)
		}
		f.Controls = append(f.Controls, service.experiments()...)
		if got := outcome(service.judge(f)); got != c.with {
			t.Errorf("%s: %q, want %q", name, got, c.with)
		}
	}
}

// By chance, each request of a stage asks for one piece. Those of the check did not.
func TestAStageCannotProveWhatTheCheckHasContradicted(t *testing.T) {
	noteAttempt := func(s *service) { s.insert("tries", columns{"key": s.op.key, "attempt": 1}) }
	stage := plain(0, part{with: noteAttempt, struck: noteAttempt})
	_, check := stage.controls(stage.started, stage.seed)
	stage.seed = 0
	f := stage.record()
	if f.Reference = check; outcome(stage.judge(f)) != "asks about tries" {
		t.Errorf("%+v", stage.judge(f))
	}
}

func TestNothingProposesToIgnoreAClaimOrAReservation(t *testing.T) {
	claim := plain(0, twice(nil, func(s *service) { s.insert("request_log", columns{"of": "ann/" + s.op.key}) }, false))
	if got := outcome(claim.judge(claim.record())); got != "once: [request_log]" {
		t.Errorf("a key that is claimed twice: %s", got)
	}
	for name, planted := range map[string]part{
		"a number": twice(seedRow("stock", columns{"reserved": 0}), func(s *service) { s.add("stock", "reserved", s.op.quantity) }, true),
		"a row":    twice(nil, func(s *service) { s.insert("reservations", columns{"item": "book", "pieces": s.op.quantity}) }, true),
	} {
		c := plain(0, planted)
		if j := c.judge(c.record()); len(j.Violated) != 1 || j.Violated[0].Offer.Value != "" {
			t.Errorf("%s: %+v", name, j.Violated)
		}
	}
}

func TestExperimentsAccuseNoHabitAndHideNoMistake(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*more * 30) {
		c, chosen := compose(seed, 0.3)
		f := c.answered(c.record())
		if f.Controls = slices.Concat(f.Controls, c.experiments()); outcome(c.judge(f)) != "passed" {
			t.Errorf("seed %d, %q: %+v %q", seed, chosen, c.judge(f).Violated, c.judge(f).Open)
		}
	}
	for name, planted := range mistakes {
		c := plain(0, planted)
		if planted.runOnly {
			c.keys = 12
		}
		f := c.record()
		before := outcome(c.judge(f))
		f.Controls = slices.Concat(f.Controls, c.experiments())
		if got := outcome(c.judge(f)); got != before && got != "failed" {
			t.Errorf("%s: %q with experiments, and %q without", name, got, before)
		}
	}
}
