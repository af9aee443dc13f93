package invariant_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func TestDeliveriesTogetherMustHaveTheEffectOfOne(t *testing.T) {
	credit := func(s *shop) { s.add("balance", 500) }
	note := func(text string) func(*shop) {
		return func(s *shop) { s.insert("notes", columns{"order": s.key, "text": text}) }
	}
	event := func(id string, more func(*shop)) func(*shop) {
		return func(s *shop) {
			s.insert("events", columns{"id": id + s.key})
			more(s)
		}
	}
	for name, c := range map[string]struct {
		first, other func(*shop)
		declared     effect.Declared
		want         string
	}{
		"the second does nothing":      {credit, forget, effect.Declared{}, passed},
		"the first does nothing":       {forget, credit, effect.Declared{}, passed},
		"each records its own event":   {event("a", credit), event("b", forget), effect.Declared{}, passed},
		"both credit":                  {event("a", credit), event("b", credit), effect.Declared{}, twice},
		"both ship the same parcel":    {ship, ship, effect.Declared{}, twice},
		"both count":                   {countOne, countOne, effect.Declared{}, inconclusive},
		"both write a note":            {note("webhook"), note("return"), effect.Declared{}, inconclusive},
		"notes that must come once":    {note("webhook"), note("return"), effect.Declared{Once: []string{"notes"}}, twice},
		"neither has a visible effect": {forget, forget, effect.Declared{NoEvidence: true}, inconclusive},
	} {
		s := newShop(asItIs, 0)
		s.key = "payment-1"
		d := effect.Deliveries{Names: [2]string{"session", "invoice"}}
		s.do(c.first)
		d.First, d.Again = s.take(effect.Fresh, 0), s.take(effect.Repetition, 0)
		s.do(c.other)
		d.Other = s.take(effect.Repetition, 0)
		facts := effect.Facts{Started: shopOpens, Declared: c.declared, Deliveries: []effect.Deliveries{d}}
		if got := wordFor(invariant.JudgeEffects(effect.Classify(facts).Controls())); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestADeliveryThatRepeatsItsOwnEffectDoesNotPass(t *testing.T) {
	for want, each := range map[string]func(*shop){twice: func(s *shop) { s.add("balance", 500) }, inconclusive: ship} {
		s := newShop(asItIs, 0)
		s.key = "payment-1"
		d := effect.Deliveries{Names: [2]string{"invoice", "session"}}
		s.do(markPaid)
		for _, w := range []*effect.Window{&d.First, &d.Again} {
			s.do(each)
			*w = s.take(effect.Repetition, 0)
		}
		d.Other = s.take(effect.Repetition, 0)
		facts := effect.Facts{Started: shopOpens, Deliveries: []effect.Deliveries{d}}
		if got := wordFor(invariant.JudgeEffects(effect.Classify(facts).Controls())); got != want {
			t.Errorf("%s, want %s", got, want)
		}
	}
}
