package effect_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

var more = flag.Int("more", 1, "try so many times as many compositions")

// compose picks habits, names, sizes and a time of day. A third of the tests run across midnight.
func compose(seed uint64, habitShare float64, planted ...part) (c composition, chosen []string) {
	r := rand.New(rand.NewPCG(seed, 2))
	c = composition{name: randomNames(r), seed: seed, parts: planted}
	if c.started = time.Date(2026, 3, 1, 0, 0, 0, 0, time.UTC).Add(time.Duration(r.Int64N(86_400_000)) * time.Millisecond); r.IntN(3) == 0 {
		c.started = time.Date(2026, 3, 1, 23, 59, 56, 0, time.UTC).Add(time.Duration(r.IntN(1000)) * time.Millisecond)
	}
	if r.IntN(2) == 0 || slices.ContainsFunc(planted, func(p part) bool { return p.runOnly }) {
		c.keys = 8 + r.IntN(12)
	}
	for _, name := range slices.Sorted(maps.Keys(habits)) {
		if r.Float64() < habitShare {
			c.parts, chosen = append(c.parts, habits[name]), append(chosen, name)
		}
	}
	return c, chosen
}

// judge judges facts as those of a run, or of one schedule.
func (c composition) judge(f effect.Facts) invariant.Judgement {
	m := effect.Classify(f)
	if c.keys > 0 {
		return invariant.JudgeEffects(m.CompareRun())
	}
	j := invariant.JudgeEffects(m.Controls())
	j.Add(invariant.JudgeEffects(m.Compare(*f.Traffic)))
	return j
}

// answered gives the facts the one answer that each habit may need.
func (c composition) answered(f effect.Facts) effect.Facts {
	for _, p := range c.parts {
		for _, table := range p.asks {
			f.Declared.NotCompared = append(f.Declared.NotCompared, c.name(table))
		}
		f.Declared.NotCompared = append(f.Declared.NotCompared, p.repeats...)
		f.Declared.MayLose = append(f.Declared.MayLose, effect.CallsTo(p.loses...)...)
	}
	return f
}

func TestNoHabitNameSizeOrTimeAccusesACorrectCore(t *testing.T) {
	t.Parallel()
	for seed := range uint64(*more * 60) {
		c, chosen := compose(seed, 0.3)
		f := c.record()
		if j := c.judge(f); len(j.Violated) > 0 {
			t.Errorf("seed %d, %d keys, %q: accused: %+v", seed, c.keys, chosen, j.Violated)
		}
		if j := c.judge(c.answered(f)); len(j.Violated)+len(j.Open) > 0 {
			t.Errorf("seed %d, %d keys, %q: no pass after the answers: %+v %q", seed, c.keys, chosen, j.Violated, j.Open)
		}
	}
}

func TestNoHarmlessRuleHidesItsMistake(t *testing.T) {
	t.Parallel()
	for n, name := range slices.Sorted(maps.Keys(mistakes)) {
		for i := range uint64(*more * 6) {
			seed := 1000*uint64(n) + i
			c, chosen := compose(seed, 0.05*float64(i%6), mistakes[name])
			j := c.judge(c.answered(c.record()))
			if len(j.Violated) == 0 && (len(j.Open) == 0 || mistakes[name].convicted) {
				t.Errorf("%s: seed %d, %d keys, %q: not convicted: %q", name, seed, c.keys, chosen, j.Open)
			}
		}
	}
}

// countValues counts what a ledger must account for: a row that came or went, or each value that an update has changed.
func countValues(c effect.Change) int {
	var differing func(a, b any) int
	differing = func(a, b any) (n int) {
		x, isObject := a.(map[string]any)
		y, both := b.(map[string]any)
		if !isObject || !both {
			if !reflect.DeepEqual(a, b) {
				n++
			}
			return n
		}
		for name := range y {
			n += differing(x[name], y[name])
		}
		return n
	}
	if c.Old == nil || c.New == nil {
		return 1
	}
	return differing(gjson.ParseBytes(c.Old).Value(), gjson.ParseBytes(c.New).Value())
}

func TestEveryChangeIsInTheLedgerExactlyOnce(t *testing.T) {
	t.Parallel()
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(mistakes)), func(name string) bool { return strings.Contains(name, "list") })
	for n, name := range names {
		c, _ := compose(uint64(7000+n), 0.3, mistakes[name])
		f, want, got := c.record(), 0, 0
		var windows []effect.Window
		for _, w := range append(f.Controls, *f.Traffic) {
			windows = append(append(windows, w), w.Controls...)
		}
		for _, w := range windows {
			for _, change := range w.Changes {
				want += countValues(change)
			}
		}
		j, accounts := c.judge(f), map[result.Account]bool{}
		for _, e := range j.Ledger {
			got, accounts[e.Account] = got+e.Changes, true
			if e.Account == result.AccountHarmless && e.Rule == "" {
				t.Errorf("%s: %+v names no rule", name, e)
			}
		}
		if got != want {
			t.Errorf("%s: the ledger has %d of %d changes: %+v", name, got, want, j.Ledger)
		}
		if accounts[result.AccountViolation] != (len(j.Violated) > 0) || accounts[result.AccountQuestion] && len(j.Open) == 0 {
			t.Errorf("%s: the ledger and the verdict differ: %+v %+v %q", name, j.Ledger, j.Violated, j.Open)
		}
	}
}

func plain(keys int, parts ...part) composition {
	return composition{parts: parts, name: func(name string) string { return name }, started: time.Date(2026, 3, 1, 12, 0, 5, 0, time.UTC), seed: 3, keys: keys}
}

func TestARowThatNamesTheWorkAgainIsAViolationWithItsWitness(t *testing.T) {
	for _, name := range []string{"timer: each retry adds an event beside heartbeats", "each retry charges a fee while the balance is low"} {
		c := plain(12, mistakes[name])
		found := effect.Classify(c.record()).CompareRun().Differences
		if len(found) != 1 || found[0].Class != effect.Effect || len(found[0].Example) != 2 || !strings.Contains(found[0].Example[1].String(), "order") {
			t.Errorf("%s: %+v", name, found)
		}
	}
}

func TestWorkThatJobsAlsoRepeatInTheSerialControlsIsFoundByItsKey(t *testing.T) {
	pay := func(s *service) { s.insert("payments", columns{"key": s.op.key, "cents": s.op.total()}) }
	c := plain(10, part{with: pay, rival: pay})
	f := c.record()
	serial := &f.Controls[len(f.Controls)-1]
	again := serial.Changes[slices.IndexFunc(serial.Changes, func(c effect.Change) bool { return c.Table == "payments" })]
	for _, id := range []string{"9000", "9001"} {
		again.New = bytes.Replace(again.New, []byte(`"id":`+again.Row), []byte(`"id":`+id), 1)
		again.Tx, again.Row = id, id
		serial.Changes = append(serial.Changes, again)
	}
	found := effect.Classify(f).CompareRun().Differences
	if len(found) != 1 || found[0].Class != effect.Effect || !strings.Contains(found[0].Context, c.operation(15).key) {
		t.Errorf("%+v", found)
	}
}

func TestANumberThatEachRetryUsesUpIsWorkOnlyBelowALimit(t *testing.T) {
	for convicts, row := range map[bool]columns{true: {"sold": 0, "seats": 5000}, false: {"sold": 0}} {
		c := plain(0, part{seed: seedRow("shows", row), attempt: sellSeat, with: func(s *service) {
			printTicket(s)
			s.op.answer["seat"] = s.number("shows", "1", "sold")
		}})
		if j := c.judge(c.record()); len(j.Violated) > 0 != convicts || len(j.Violated)+len(j.Open) == 0 {
			t.Errorf("%v: %+v %q", row, j.Violated, j.Open)
		}
	}
}

func TestOnlyAPlaceThatMayBeALogGetsTheOfferToIgnoreIt(t *testing.T) {
	reserve := func(s *service) { s.add("stock", "reserved", s.op.quantity) }
	hold := func(s *service) { s.insert("holds", columns{"order": s.op.order, "pieces": s.op.quantity}) }
	note := func(s *service) { s.insert("notes", columns{"order": s.op.order}) }
	for _, c := range []struct {
		planted part
		want    string
	}{
		{mistakes["a duplicate debits"], ""},
		{twice(seedRow("stock", columns{"reserved": 0}), reserve, true), ""},
		{twice(nil, hold, true), ""},
		{twice(nil, note, true), "notes"},
	} {
		s := plain(0, c.planted)
		if j := s.judge(s.record()); len(j.Violated) != 1 || j.Violated[0].Offer.Value != c.want {
			t.Errorf("%+v, want the offer %q", j.Violated, c.want)
		}
	}
	silent := plain(0, part{with: func(s *service) { s.op.answer = columns{"ok": true} }, rival: func(s *service) {
		s.insert("orders", maps.Clone(s.row("orders", fmt.Sprint(s.op.order))))
	}})
	if j := silent.judge(silent.record()); len(j.Violated) != 1 || j.Violated[0].Offer.Value != "" {
		t.Errorf("an answer without an id: %+v", j.Violated)
	}
	c := plain(0, part{rival: debit, timer: func(s *service) { s.add("accounts", "balance", 3) }})
	if j := c.judge(c.record()); len(j.Violated)+len(j.Open) == 0 || strings.Contains(fmt.Sprint(j.Violated, j.Open), "not_compared") {
		t.Errorf("a debit beside a job: %+v %q", j.Violated, j.Open)
	}
}

func TestOnceWinsOverEveryHarmlessRule(t *testing.T) {
	for habit, place := range map[string]string{
		"a sliding session with a trace id": "logins.until",
		"a rate limiter":                    "Redis.rate:*", "a message that wakes a worker": "NOTIFY wake", "a log file": "file app.log",
	} {
		c := plain(40, habits[habit])
		f := c.record()
		if f.Declared.Once = []string{place}; len(c.judge(f).Violated) == 0 {
			t.Errorf("once: [%s] convicts nothing: %q", place, c.judge(f).Open)
		}
		for _, e := range c.judge(f).Ledger {
			if strings.HasPrefix(e.Place, place) && e.Account == result.AccountHarmless {
				t.Errorf("once: [%s]: %+v", place, e)
			}
		}
	}
}

// single is the controls of a service whose every attempt makes the same changes.
func single(each func(key string, n int) []effect.Change) effect.Facts {
	f := effect.Facts{Declared: effect.Declared{NoEvidence: true}}
	for n, kind := range []effect.Kind{effect.Fresh, effect.Repetition, effect.Repetition, effect.Fresh} {
		key := fmt.Sprint("event-", n/3)
		f.Controls = append(f.Controls, effect.Window{Kind: kind, Key: key, Answer: "ok", Changes: each(key, n)})
	}
	return f
}

func newRow(table string, n int, key string) effect.Change {
	return effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(n), Table: table, Row: fmt.Sprint(n), New: fmt.Appendf(nil, `{"id": %d, "of": %q}`, n, key)}
}

func TestTheOnlyChangeOfAnExecutionIsItsEffect(t *testing.T) {
	f := single(func(key string, n int) []effect.Change { return []effect.Change{newRow("payments", n, key)} })
	if j := invariant.JudgeEffects(effect.Classify(f).Controls()); len(j.Violated) != 1 || j.Violated[0].Offer.Value != "" {
		t.Errorf("%+v", j)
	}
	f.NotChecked = []string{"changes in SQLite"}
	if j := invariant.JudgeEffects(effect.Classify(f).Controls()); len(j.Violated) != 0 || len(j.Open) == 0 {
		t.Errorf("beside a store that is not seen: %+v", j)
	}
}

func TestAMessageToAnOwnQueueIsJudgedByItsWork(t *testing.T) {
	for name, c := range map[string]struct{ works, worksAgain, passes bool }{
		"the consumer skips the copy": {works: true, passes: true},
		"the consumer works again":    {works: true, worksAgain: true},
		"no work is seen":             {},
	} {
		seen := map[string]bool{}
		f := single(func(key string, n int) []effect.Change {
			changes := []effect.Change{{Store: effect.Messages, Tx: fmt.Sprint("m", n), Table: "messages to work", New: fmt.Appendf(nil, `{"payload": %q}`, key)}}
			if c.works && (c.worksAgain || !seen[key]) {
				changes = append(changes, newRow("payments", n, key))
			}
			seen[key] = true
			return changes
		})
		f.Declared.OwnQueues, f.Declared.Deferred = []string{"messages to work"}, true
		if j := invariant.JudgeEffects(effect.Classify(f).Controls()); (len(j.Violated)+len(j.Open) == 0) != c.passes {
			t.Errorf("%s: %+v %q", name, j.Violated, j.Open)
		}
	}
}

func TestWhatIsSavedOnlyAtTheEndOrByAFailureIsAccountedFor(t *testing.T) {
	worker := effect.Change{Store: effect.Postgres, Tx: "s", Table: "workers", Row: "1", Old: []byte(`{"id": 1}`)}
	for name, c := range map[string]struct {
		stopping, failing []effect.Change
		passes            bool
	}{
		"shutdown: a worker removes its entry":    {stopping: []effect.Change{worker}, passes: true},
		"shutdown: buffered work is saved":        {stopping: []effect.Change{newRow("parcels", 1, "")}},
		"failure-note: a row records the failure": {failing: []effect.Change{newRow("failures", 1, "")}, passes: true},
		"failure-note: the debit has stayed": {failing: []effect.Change{
			{Store: effect.Postgres, Tx: "f", Table: "accounts", Row: "1", Old: []byte(`{"balance": 100}`), New: []byte(`{"balance": 0}`)},
		}},
	} {
		service := plain(0)
		f := service.record()
		f.Controls = append(f.Controls, effect.Window{Kind: effect.Stopping, Changes: c.stopping})
		f.Traffic = &effect.Window{Kind: effect.Tested, Changes: c.failing, Operations: effect.Operations{Failed: 1}}
		if j := service.judge(f); (len(j.Violated)+len(j.Open) == 0) != c.passes {
			t.Errorf("%s: %+v %q", name, j.Violated, j.Open)
		}
	}
}

func TestOnlyWorkShowsThatRequestsWithoutAKeyShareAnAnswer(t *testing.T) {
	for table, shared := range map[string]bool{"orders": true, "workers": false} {
		f := plain(0).record()
		f.Controls = append(f.Controls,
			effect.Window{Kind: effect.Keyless, Changes: []effect.Change{newRow(table, 99, "")}}, effect.Window{Kind: effect.Keyless})
		if got := effect.Classify(f).SharedKeylessAnswer(); got != "" != shared {
			t.Errorf("the first request wrote to %s: %q", table, got)
		}
	}
}

func TestASizeAndANameLeadToNoPass(t *testing.T) {
	t.Parallel()
	c, _ := compose(1, 0, habits["a meter of bytes"])
	c.name = strings.NewReplacer("size", "bytes").Replace
	f := c.record()
	if j := c.judge(f); len(j.Violated) > 0 || len(j.Open) == 0 {
		t.Errorf("want a question, got %+v", j)
	}
}

func TestADoubledOrderLeadsItsFindingWhateverThePlacesAreNamed(t *testing.T) {
	bill := func(s *service) {
		s.set("carts", "1", columns{"address": s.insert("addresses", columns{"street": "Main"})})
	}
	planted := part{seed: seedRow("carts", columns{"address": 0}), with: bill, rival: func(s *service) {
		bill(s)
		debit(s)
		s.insert("orders", maps.Clone(s.row("orders", fmt.Sprint(s.op.order))))
	}}
	for seed := range uint64(12) {
		c, _ := compose(seed, 0, planted)
		j := c.judge(c.record())
		if len(j.Violated) == 0 {
			t.Fatalf("seed %d: %q", seed, j.Open)
		}
		first, rest, _ := strings.Cut(j.Violated[0].Harm, "; ")
		if !strings.Contains(first, " new rows in "+c.name("orders")+" ") || !strings.Contains(rest, c.name("balance")) {
			t.Errorf("seed %d, orders are %s: %s", seed, c.name("orders"), j.Violated[0].Harm)
		}
	}
}

func TestARetryThatDeletesAUsedTokenIsAQuestionAndNoLostWork(t *testing.T) {
	t.Parallel()
	c, _ := compose(1, 0, part{
		seed: func(s *service) { // as the setup of each operation does
			for n := range 40 {
				s.set("links", (composition{seed: 1}).operation(n).key, columns{"uses": 0})
			}
		},
		with:  func(s *service) { s.set("links", s.op.key, columns{"uses": 1}) },
		after: onRetries(func(s *service) { s.set("links", s.op.key, nil) }),
	})
	c.keys = 0
	if j := c.judge(c.record()); len(j.Violated) > 0 || len(j.Open) == 0 {
		t.Errorf("want a question, got %+v %q", j.Violated, j.Open)
	}
}
