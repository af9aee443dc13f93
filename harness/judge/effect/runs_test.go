package effect_test

import (
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Each testbed has met other customers before its traffic, so other rows are new or untouched there.
func TestRowsThatEarlierRequestsHaveOpenedOrTouchedRaiseNoQuestion(t *testing.T) {
	customer := func(s *service) string { return strconv.Itoa(s.op.quantity) }
	topUp := func(s *service) {
		s.redis("credits", customer(s), s.number("credits", customer(s), "value")+s.op.total(), false)
	}
	upsert := func(s *service) {
		s.set("totals", customer(s), columns{"cents": s.number("totals", customer(s), "cents") + s.op.total()})
	}
	seedWallets := func(s *service) {
		for n := range 10 {
			s.set("wallets", strconv.Itoa(n), columns{"changed": nil})
		}
	}
	touch := func(s *service) { s.set("wallets", customer(s), columns{"changed": s.now}) }
	for name, c := range map[string]struct {
		part part
		want string
	}{
		"a key for each customer": {part{with: topUp}, "passed"},
		"a row for each customer": {part{with: upsert}, "passed"},
		"a time of change":        {part{seed: seedWallets, with: touch}, "passed"},
		"a doubled top-up":        {twice(nil, topUp, true), "failed"},
		"a doubled total":         {twice(nil, upsert, true), "failed"},
	} {
		shop := plain(20, c.part)
		f := shop.record()
		alone := newService(shop.parts, shop.name, shop.started.Add(5*time.Second), 1) // it has had no request
		for n := range shop.keys {
			if alone.send(shop.operation(10 + n)); n == 0 {
				alone.each(func(p part) func(*service) { return p.rival })
			}
		}
		f.Traffic.Changes, f.Traffic.End = alone.changes, alone.now
		if got := outcome(shop.judge(f)); got != c.want {
			t.Errorf("%s: %s, want %s", name, got, c.want)
		}
	}
}

func TestATimeThatEachRowGetsOnceIsAState(t *testing.T) {
	shop := plain(0, part{
		seed: func(s *service) {
			for n := range 20 {
				s.set("bills", plain(0).operation(n).key, columns{"paid": nil})
			}
		},
		after: onExecutions(func(s *service) { s.set("bills", s.op.key, columns{"paid": s.now}) }),
	})
	if shop.faults = []int{1}; outcome(shop.judge(shop.record())) != "failed" {
		t.Errorf("a lost time of payment: %+v", shop.judge(shop.record()))
	}
}

func TestACountInTheRowOfItsOperationIsRecommendedAsBookkeeping(t *testing.T) {
	count := func(table string, row func(*service) string) part {
		return part{after: func(s *service) { s.set(table, row(s), columns{"sent": s.number(table, row(s), "sent") + 1}) }}
	}
	for want, p := range map[string]part{
		"not_compared: [forms.sent]": count("forms", func(s *service) string { return s.op.key }),
		"asks about parcels.sent":    count("parcels", func(*service) string { return "1" }),
	} {
		if shop := plain(0, p); outcome(shop.judge(shop.record())) != want {
			t.Errorf("got %s, want %s", outcome(shop.judge(shop.record())), want)
		}
	}
}

func TestARunWaitsForAJobThatHasDoneItsWorkAndNotEnded(t *testing.T) {
	shop := plain(0, credits.worker(part{seed: seedPoints}, credit, credits.finish))
	f := shop.record()
	s, _ := shop.controls(shop.started, shop.seed)
	for lifetime, lacks := range map[int]bool{3: true, 4: false} {
		s.sendUntil(shop.operation(20+lifetime), lifetime)
		w := s.take(effect.Tested)
		if w.Done = 1; effect.Classify(f).Lacks(w) != lacks {
			t.Errorf("after %d transactions: want %v", lifetime, lacks)
		}
	}
}

func TestAJobIsOpenOnlyIfItsRowIsThere(t *testing.T) {
	shop := plain(0, credits.worker(part{seed: seedPoints}, credit, credits.finish))
	model := effect.Classify(shop.record())
	s, _ := shop.controls(shop.started, shop.seed)
	for lifetime, open := range map[int]bool{0: false, 3: true, 4: false} {
		if lifetime > 0 {
			s.sendUntil(shop.operation(20+lifetime), lifetime)
		}
		w := s.take(effect.Tested)
		if w.Done = 1; model.HasOpenJobs(w) != open {
			t.Errorf("after %d transactions: want %v", lifetime, open)
		}
	}
}

func TestALostTransferSaysHowMuchMoved(t *testing.T) {
	move := func(s *service) {
		s.set("wallets", "1", columns{"cents": s.number("wallets", "1", "cents") - 25})
		s.set("wallets", "2", columns{"cents": s.number("wallets", "2", "cents") + 25})
	}
	shop := plain(0, part{
		seed: func(s *service) {
			s.set("wallets", "1", columns{"cents": 90000})
			s.set("wallets", "2", columns{"cents": 0})
		},
		after: onExecutions(move),
	})
	shop.faults = []int{1}
	found := shop.judge(shop.record()).Violated
	if len(found) != 1 || !strings.Contains(found[0].Sentence, "0 moved between rows of wallets.cents instead of 25") {
		t.Errorf("found %+v", found)
	}
}
