package effect_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

type columns = map[string]any

// part is a piece of a service: a harmless habit, or a mistake. Each function runs in a transaction of its own, except
// for with, which shares that of the order.
type part struct {
	seed    func(*service)
	anyPage func(*service) // before each request, also one for a page that does not exist
	attempt func(*service) // before each attempt
	with    func(*service)
	after   func(*service) // after each success, also after a replay
	rival   func(*service) // by a concurrent duplicate of one operation
	struck  func(*service) // by a failed attempt before one operation
	timer   func(*service) // five times a second

	job []func(*service) // the steps of a worker after an execution; after a fault, it begins again with the first

	asks      []string // tables or columns about which a habit may be asked
	calls     []string // its kinds of calls to hosts that the target file does not name
	repeats   []string // calls about which a habit may be asked, because a fault repeats them
	loses     []string // hosts about which it may be asked, because a fault loses a call
	convicted bool     // a mistake must fail, whatever its names are
	runOnly   bool     // one schedule cannot show the mistake
}

// operation is a request, and what its execution has made.
type operation struct {
	key      string
	quantity int
	order    int
	answer   columns
	worked   map[int]bool // by part: its job is done
}

func (o *operation) total() int { return 25 * o.quantity }

func (o *operation) request() string {
	return fmt.Sprintf(`{"item": "book", "quantity": %d}`, o.quantity)
}

// service is a correct core with parts. It records its changes as the stores show them.
type service struct {
	parts     []part
	name      func(string) string
	random    *rand.Rand
	now, tick time.Time
	rows      map[string]columns
	ids       map[string]int
	tx        int
	changes   []effect.Change
	op        *operation
	trace     string
	replayed  bool
	lifetime  int // the transactions until a fault ends the attempt; negative for no fault
}

func newService(parts []part, name func(string) string, started time.Time, seed uint64) *service {
	s := &service{
		parts: parts, name: name, random: rand.New(rand.NewPCG(seed, 1)), now: started, tick: started,
		rows: map[string]columns{}, ids: map[string]int{}, lifetime: -1,
	}
	s.set("accounts", "1", columns{"balance": 10_000_000})
	s.each(func(p part) func(*service) { return p.seed })
	s.changes = nil
	return s
}

func (s *service) each(of func(part) func(*service)) {
	for _, p := range s.parts {
		if do := of(p); do != nil && s.begin() {
			do(s)
		}
	}
}

// begin starts a transaction, unless a fault has ended the attempt.
func (s *service) begin() bool {
	if s.lifetime == 0 {
		return false
	}
	s.lifetime--
	s.tx++
	return true
}

func (s *service) token() string {
	return fmt.Sprintf("%016x7%015x", s.random.Uint64(), s.random.Uint64()>>4)
}

func (s *service) named(value any) any {
	switch v := value.(type) {
	case columns:
		out := columns{}
		for column, inner := range v {
			out[s.name(column)] = s.named(inner)
		}
		return out
	case []columns:
		out := []any{}
		for _, inner := range v {
			out = append(out, s.named(inner))
		}
		return out
	}
	return value
}

func (s *service) encode(row columns) json.RawMessage {
	if row == nil {
		return nil
	}
	data, _ := json.Marshal(s.named(row))
	return data
}

func (s *service) row(table, id string) columns { return s.rows[table+"/"+id] }

func (s *service) number(table, id, column string) int {
	n, _ := s.row(table, id)[column].(int)
	return n
}

// set writes a row; nil deletes it.
func (s *service) set(table, id string, set columns) {
	old, row := s.row(table, id), columns(nil)
	if set != nil {
		row = columns{}
		maps.Copy(row, old)
		maps.Copy(row, set)
	}
	s.rows[table+"/"+id] = row
	c := effect.Change{Store: effect.Postgres, Tx: strconv.Itoa(s.tx), Table: s.name(table), Row: id, Old: s.encode(old), New: s.encode(row)}
	if string(c.Old) != string(c.New) {
		s.changes = append(s.changes, c)
	}
}

func (s *service) add(table, column string, n int) {
	s.set(table, "1", columns{column: s.number(table, "1", column) + n})
}

func (s *service) insert(table string, row columns) int {
	s.ids[table]++
	row["id"] = s.ids[table]
	s.set(table, strconv.Itoa(s.ids[table]), row)
	return s.ids[table]
}

// redis writes a key. A window shows only its net change.
func (s *service) redis(prefix, id string, value any, expires bool) {
	c := effect.Change{Store: effect.Redis, Table: "Redis", Row: s.name(prefix) + ":" + id, Expires: expires}
	text := func(row columns) json.RawMessage {
		if row == nil {
			return nil
		}
		data, _ := json.Marshal(columns{"value": fmt.Sprint(row["value"])})
		return data
	}
	c.Old, s.rows[prefix+"/"+id] = text(s.row(prefix, id)), nil
	if value != nil {
		s.rows[prefix+"/"+id] = columns{"value": value}
	}
	if i := slices.IndexFunc(s.changes, func(old effect.Change) bool { return old.Store == c.Store && old.Row == c.Row }); i >= 0 {
		c.Old = s.changes[i].Old
		s.changes = slices.Delete(s.changes, i, i+1)
	}
	if c.New = text(s.row(prefix, id)); string(c.Old) != string(c.New) {
		s.changes = append(s.changes, c)
	}
}

func (s *service) emit(store effect.Store, table string, members columns) {
	data, _ := json.Marshal(members)
	s.changes = append(s.changes, effect.Change{Store: store, Table: table, New: data})
}

func (s *service) wait(d time.Duration) {
	until := s.now.Add(d)
	for ; !s.tick.After(until); s.tick = s.tick.Add(200 * time.Millisecond) {
		s.now = s.tick
		s.each(func(p part) func(*service) { return p.timer })
	}
	s.now = until
}

func (s *service) answer() string { return string(s.encode(s.op.answer)) }

// send is one attempt without a fault.
func (s *service) send(op *operation) { s.sendUntil(op, -1) }

// sendUntil is an attempt that a fault ends after some transactions. The core is correct: the order, the debit and the
// stored answer are one transaction.
func (s *service) sendUntil(op *operation, lifetime int) {
	s.op, s.trace, s.replayed = op, s.token(), op.order != 0
	s.wait(time.Duration(3+s.random.IntN(40)) * time.Millisecond)
	s.lifetime = lifetime
	defer func() { s.lifetime = -1 }()
	s.each(func(p part) func(*service) { return p.anyPage })
	s.each(func(p part) func(*service) { return p.attempt })
	if s.begin() && !s.replayed {
		op.order = s.insert("orders", columns{"quantity": op.quantity, "total": op.total(), "created": s.now, "trace": s.trace})
		op.answer = columns{"id": op.order, "total": op.total()}
		s.add("accounts", "balance", -op.total())
		for _, p := range s.parts {
			if p.with != nil {
				p.with(s)
			}
		}
		s.set("keys", op.key, columns{"key": op.key, "response": op.answer})
	}
	s.each(func(p part) func(*service) { return p.after })
	for i, p := range s.parts {
		for n := 0; n < len(p.job) && !op.worked[i] && s.begin(); n++ {
			p.job[n](s)
			op.worked[i] = n == len(p.job)-1
		}
	}
}

func (s *service) take(kind effect.Kind) effect.Window {
	s.wait(10 * time.Millisecond)
	w := effect.Window{Kind: kind, End: s.now, Changes: s.changes}
	if s.changes = nil; kind == effect.Fresh || kind == effect.Repetition || kind == effect.Varied {
		w.Key, w.Request, w.Answer = s.op.key, s.op.request(), s.answer()
	}
	return w
}

// composition is a service, and the test that it gets.
type composition struct {
	parts   []part
	name    func(string) string
	started time.Time
	seed    uint64
	keys    int   // of a run; 0 for one schedule
	faults  []int // the tested operations take turns to meet a fault after so many transactions
}

func (c composition) operation(n int) *operation {
	r := rand.New(rand.NewPCG(c.seed, uint64(n)))
	op := &operation{key: fmt.Sprintf("%08x-0000-4000-8000-%012x", r.Uint32(), r.Uint64()>>16), quantity: 1 + int(c.seed%9)}
	if op.worked = map[int]bool{}; c.keys > 0 {
		op.quantity = 1 + (n*4+int(c.seed%9))%9
	}
	return op
}

// controls starts a service, and sends what Learn sends if it sees anything unusual.
func (c composition) controls(started time.Time, seed uint64) (s *service, list []effect.Window) {
	s = newService(c.parts, c.name, started, seed)
	s.send(c.operation(0))
	s.take(effect.Tested)
	s.wait(3 * time.Second)
	list = append(list, s.take(effect.Idle))
	for n, repetitions := range []int{2, 2, 0} {
		op := c.operation(1 + n)
		s.send(op)
		list = append(list, s.take(effect.Fresh))
		for range repetitions {
			s.send(op)
			list = append(list, s.take(effect.Repetition))
		}
		for i, table := range slices.Sorted(maps.Keys(s.ids)) { // as SkipIDs does
			s.ids[table] += 3 + i
		}
	}
	return s, list
}

// record runs the test. One operation meets a fault and a rival.
func (c composition) record() effect.Facts {
	s, controls := c.controls(c.started, c.seed)
	f := effect.Facts{Started: c.started, Controls: controls, Declared: effect.Declared{NoEvidence: true}}
	for _, p := range c.parts {
		f.Declared.UndeclaredCalls = append(f.Declared.UndeclaredCalls, p.calls...)
		f.Declared.Deferred = f.Declared.Deferred || p.job != nil
	}
	keys, successes := max(1, c.keys), []string(nil)
	for n := range keys {
		op := c.operation(10 + n)
		if s.op, s.trace = op, s.token(); n == keys/2 {
			s.each(func(p part) func(*service) { return p.struck })
		}
		if len(c.faults) > 0 {
			s.sendUntil(op, c.faults[n%len(c.faults)])
		}
		if s.send(op); n == keys/2 {
			s.each(func(p part) func(*service) { return p.rival })
		}
		s.send(op)
		successes = append(successes, s.answer())
	}
	traffic := s.take(effect.Tested)
	if traffic.Done, f.Traffic = keys, &traffic; c.keys == 0 {
		traffic.Successes = successes
		return f
	}
	for _, reverse := range []bool{false, true} {
		alone, own := c.controls(s.now.Add(7*time.Second), s.random.Uint64())
		for n := range keys {
			if reverse {
				n = keys - 1 - n
			}
			alone.send(c.operation(10 + n))
		}
		w := alone.take(effect.Serial)
		w.Done, w.Controls = keys, slices.DeleteFunc(own, func(w effect.Window) bool { return w.Kind != effect.Fresh })
		s, f.Controls = alone, append(f.Controls, w)
	}
	return f
}

// randomNames gives each table, column and member a name that may mislead, or look generated.
func randomNames(r *rand.Rand) func(string) string {
	pool := strings.Fields(`gift_code_balance api_calls_left shipment_requests conflicts request_log status user_id updated_at
		balance version attempts idempotency_keys Saldo 残高 sessions duration_ms bytes audit_trail x loyaltyPointsBalanceTotal
		lastRequestCorrelationId customerLifetimeValueCents orders payments history cache limits`)
	r.Shuffle(len(pool), func(i, j int) { pool[i], pool[j] = pool[j], pool[i] })
	given := map[string]string{"id": "id"}
	return func(name string) string {
		if given[name] == "" {
			n := len(given)
			given[name] = pool[n%len(pool)] + strings.Repeat("z", n/len(pool))
		}
		return given[name]
	}
}
