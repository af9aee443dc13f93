package invariant_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

func debit(s *shop)    { s.add("balance", -s.cents) }
func useQuota(s *shop) { s.add("quota", -1) }
func countOne(s *shop) { s.add("count", 1) }
func ship(s *shop)     { s.insert("parcels", columns{"key": s.key}) }
func markPaid(s *shop) { s.write("orders", s.key, columns{"state": "paid"}) }
func interest(s *shop) { s.add("balance", 3) }
func byRate(s *shop)   { s.add("quota", -100-s.tx) }
func forget(*shop)     {}

func extend(s *shop) {
	ends, _ := time.Parse(time.DateOnly, s.rows["accounts1"]["ends"].(string))
	s.write("accounts", "1", columns{"ends": ends.AddDate(0, 1, 0).Format(time.DateOnly)})
}

func touch(s *shop) {
	s.write("accounts", "1", columns{"seen": shopOpens.Add(time.Duration(s.tx) * time.Millisecond)})
}

func pointToParcel(s *shop) {
	ship(s)
	s.write("accounts", "1", columns{"count": s.ids})
}

// saveList deletes the one entry of a list, and inserts it again under a new id.
func saveList(s *shop) {
	for _, present := range []bool{false, true} {
		c := effect.Change{Store: effect.Postgres, Tx: strconv.Itoa(s.tx), Table: s.name("entries"), Row: strconv.Itoa(s.ids)}
		if c.Old = s.encode(columns{"id": s.ids, "item": "book"}); present {
			c.Old, c.New = nil, c.Old
		}
		s.changes, s.ids = append(s.changes, c), s.ids+1
	}
}

func ownTable(s *shop) {
	table := fmt.Sprintf("tenant_%08d-0000-4000-8000-%012d", s.keys, s.keys)
	s.changes = append(s.changes, effect.Change{
		Store: effect.Postgres, Tx: strconv.Itoa(s.tx), Table: table, Row: "1", New: s.encode(columns{"state": "new"}),
	})
}

const twice, lost = "at-most-once", "acked-durable"

var habits = map[string]struct {
	habit
	want string
}{
	"correct":                         {habit{first: markPaid}, passed},
	"a time of the last visit":        {habit{first: touch, again: touch, rival: touch}, passed},
	"a pointer to ids with gaps":      {habit{first: pointToParcel, rival: func(s *shop) { s.ids += 3 }}, passed},
	"a debit that is taken back":      {habit{rival: func(s *shop) { debit(s); s.add("balance", s.cents) }}, passed},
	"a job changes the balance":       {habit{idle: interest}, passed},
	"months":                          {habit{first: extend}, passed},
	"each request saves a list":       {habit{first: saveList, again: saveList, rival: saveList}, passed},
	"a table for each operation":      {habit{first: ownTable}, passed},
	"such a table is lost":            {habit{first: ownTable, struck: forget}, lost},
	"each retry debits":               {habit{again: debit}, twice},
	"each retry adds a month":         {habit{first: extend, again: extend}, twice},
	"a duplicate debits":              {habit{rival: debit}, twice},
	"a duplicate debits beside a job": {habit{rival: debit, idle: interest}, inconclusive},
	"a duplicate debits by a rate":    {habit{first: byRate, rival: byRate}, twice},
	"a duplicate uses a quota":        {habit{first: useQuota, rival: useQuota}, twice},
	"a duplicate ships":               {habit{first: ship, rival: ship}, twice},
	"a duplicate adds a month":        {habit{first: extend, rival: extend}, twice},
	"a duplicate undoes the debit":    {habit{rival: func(s *shop) { s.add("balance", s.cents) }}, lost},
	"a state is lost":                 {habit{first: markPaid, struck: forget}, lost},
	"a row is lost":                   {habit{first: ship, struck: forget}, lost},
	"a row for each request":          {habit{first: ship, again: ship}, inconclusive},
	"a count of requests":             {habit{first: countOne, again: countOne}, inconclusive},
	"a count of conflicts":            {habit{rival: countOne}, inconclusive},
}

func asItIs(name string) string { return name }

func TestEffectsAreJudgedByTheirBehaviour(t *testing.T) {
	for name, h := range habits {
		for alike, keys := range map[bool]int{true: 1, false: 20} {
			if got := verdictOf(recordShop(h.habit, asItIs, keys, 0, alike), alike); got != h.want {
				t.Errorf("%s, %d keys: %s, want %s", name, keys, got, h.want)
			}
		}
	}
}

// misleading gives each table and column another name, which sounds like something else.
func misleading(r *rand.Rand) func(string) string {
	names := strings.Fields(`gift_code_balance api_calls_left shipment_requests conflicts konflikte request_log status id
		user_id updated_at balance version attempts idempotency_keys Saldo 残高 sessions duration_ms`)
	r.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	given := map[string]string{}
	return func(name string) string {
		if given[name] == "" {
			given[name] = names[len(given)]
		}
		return given[name]
	}
}

func TestNamesAndUntouchedRowsNeverChangeAVerdict(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	for _, name := range slices.Repeat(slices.Sorted(maps.Keys(habits)), 10) {
		h, alike := habits[name], r.IntN(2) == 0
		f := recordShop(h.habit, misleading(r), 1+r.IntN(12), r.IntN(30), alike)
		for range r.IntN(20) { // a store may report rows that are as they were
			row := []byte(`{"balance": 7}`)
			f.Traffic.Changes = append(f.Traffic.Changes, effect.Change{Store: effect.Mongo, Table: "other", Row: "9", Old: row, New: row})
		}
		if got := verdictOf(f, alike); got != h.want {
			t.Errorf("%s: %s, want %s", name, got, h.want)
		}
	}
}

func TestMissingFactsNeverGiveAPass(t *testing.T) {
	r := rand.New(rand.NewPCG(3, 4))
	for _, name := range slices.Sorted(maps.Keys(habits)) {
		h := habits[name]
		whole := recordShop(h.habit, asItIs, 8, 0, false)
		without := func(gone func(effect.Window) bool) effect.Facts {
			f := whole
			if f.Controls = slices.DeleteFunc(slices.Clone(f.Controls), gone); gone(*f.Traffic) {
				f.Traffic = nil
			}
			return f
		}
		for _, kind := range []effect.Kind{effect.Fresh, effect.Repetition, effect.Tested} {
			if verdictOf(without(func(w effect.Window) bool { return w.Kind == kind }), false) == passed {
				t.Errorf("%s passes without windows of the kind %s", name, kind)
			}
		}
		for range 20 {
			if h.want != passed && verdictOf(without(func(effect.Window) bool { return r.IntN(3) == 0 }), false) == passed {
				t.Errorf("%s passes without some windows", name)
			}
		}
	}
}

func TestOneDoubleDebitAmongTenThousandKeysIsFound(t *testing.T) {
	if got := verdictOf(recordShop(habit{rival: debit}, asItIs, 10_000, 0, false), false); got != twice {
		t.Errorf("%s, want %s", got, twice)
	}
}

func TestADeclarationDecidesAnAmbiguousPlace(t *testing.T) {
	for name, place := range map[string]string{"a row for each request": "parcels", "a count of conflicts": "accounts.count"} {
		f := recordShop(habits[name].habit, asItIs, 5, 0, false)
		open := strings.Join(invariant.JudgeEffects(effect.Classify(f).CompareRun()).Open, "\n")
		if !strings.Contains(open, "once: ["+place+"]") || !strings.Contains(open, "not_compared: ["+place+"]") {
			t.Errorf("%s: the reason lacks the lines to write: %s", name, open)
		}
		if f.Declared.NotCompared = []string{place[:len(place)-2] + "**"}; verdictOf(f, false) != passed {
			t.Errorf("%s: %s does not name the place", name, f.Declared.NotCompared)
		}
		for want, declared := range map[string]effect.Declared{twice: {Once: []string{place}}, passed: {NotCompared: []string{place}}} {
			if f.Declared = declared; verdictOf(f, false) != want {
				t.Errorf("%s with %+v: %s, want %s", name, declared, verdictOf(f, false), want)
			}
		}
	}
}

func TestTheNameOfALogIsAQuestionUnlessASavedRunHasGuessedIt(t *testing.T) {
	f := recordShop(habits["a row for each request"].habit, strings.NewReplacer("parcels", "request_log").Replace, 5, 0, false)
	if j := invariant.JudgeEffects(effect.Classify(f).CompareRun()); len(j.Violated) > 0 || len(j.Open) == 0 {
		t.Errorf("today: %+v", j)
	}
	invariant.SavedGuesses([]string{
		"request_log is bookkeeping. To confirm this, write not_compared: [request_log]. If it is an effect, write once: [request_log]",
	}).DeclarePlaces(&f.Declared)
	if j := invariant.JudgeEffects(effect.Classify(f).CompareRun()); len(j.Violated)+len(j.Open) > 0 {
		t.Errorf("saved: %+v", j)
	}
}

func TestAnOperationWithAnUnknownEndMayHaveHadOneEffect(t *testing.T) {
	for done, want := range map[int]string{3: twice, 4: passed, 5: passed, 6: lost} {
		f := recordShop(habit{}, asItIs, 5, 0, true)
		if f.Traffic.Done, f.Traffic.Open = done, 1; verdictOf(f, true) != want {
			t.Errorf("5 executions for %d operations and an open one: %s, want %s", done, verdictOf(f, true), want)
		}
	}
}

// The worker has a backlog, so it debits while the service is idle. It also debits once too often.
func TestLateWorkOfRequestsIsNotLearnedAsBackground(t *testing.T) {
	s := newShop(asItIs, 0)
	f := effect.Facts{Started: shopOpens, Controls: s.controls(habit{}, true)}
	work := func(s *shop) { markPaid(s); useQuota(s) }
	s.do(work)
	f.Controls = append(f.Controls, s.take(effect.Idle, 0))
	s.execute(true, work)
	s.do(useQuota)
	traffic := s.take(effect.Tested, 1)
	if f.Traffic = &traffic; verdictOf(f, true) != inconclusive {
		t.Errorf("%s, want %s", verdictOf(f, true), inconclusive)
	}
}

func TestWhatOnlySomeExecutionsDoIsNoDifference(t *testing.T) {
	promote := func(s *shop) { s.write("accounts", "1", columns{"tier": "gold"}) }
	for want, h := range map[string]habit{
		passed:       {first: ship, struck: func(s *shop) { ship(s); promote(s) }},
		inconclusive: {first: ship, rival: promote},
	} {
		for alike, keys := range map[bool]int{true: 1, false: 20} {
			if got := verdictOf(recordShop(h, asItIs, keys, 0, alike), alike); got != want {
				t.Errorf("%d keys: %s, want %s", keys, got, want)
			}
		}
	}
}

func TestALossCountsItsOperations(t *testing.T) {
	shipTwo := func(s *shop) {
		ship(s)
		ship(s)
	}
	for name, work := range map[string]func(*shop){"rows": shipTwo, "a sum": useQuota} {
		for _, undone := range []int{1, 3} {
			s := newShop(asItIs, 0)
			f := effect.Facts{Started: shopOpens, Controls: s.controls(habit{first: work}, true), NoSerial: "none"}
			for range 5 {
				s.execute(true, work)
			}
			for range undone {
				s.execute(true, forget)
			}
			f.Traffic = new(s.take(effect.Tested, 5+undone))
			got := effect.Classify(f).CompareRun().Differences
			if len(got) != 1 || got[0].Undone != undone {
				t.Errorf("%s of %d operations: %+v", name, undone, got)
			}
		}
	}
}
