package invariant_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

type columns = map[string]any

// shop records the changes of a service in memory. name gives its tables and columns their names.
type shop struct {
	name    func(string) string
	rows    map[string]columns
	changes []effect.Change
	tx, ids int
	key     string
	keys    int
	cents   int
}

// habit is what a shop does beside placing an order, which takes its price from a balance.
type habit struct {
	first, again, rival, idle func(*shop) // with an execution, a repetition, a duplicate that loses, and no request
	struck                    func(*shop) // instead of first, in the one operation that goes wrong
}

var shopOpens = time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)

func newShop(name func(string) string, untouched int) *shop {
	s := &shop{name: name, rows: map[string]columns{}, ids: 500}
	for n := range 1 + untouched {
		s.write("accounts", strconv.Itoa(n+1), columns{
			"balance": 1 << 60, "quota": 100000, "count": 0, "ends": "2030-01-01", "seen": "2020-01-01T00:00:00Z",
		})
	}
	s.changes = nil
	return s
}

func (s *shop) encode(row columns) json.RawMessage {
	if row == nil {
		return nil
	}
	named := columns{}
	for column, value := range row {
		named[s.name(column)] = value
	}
	data, _ := json.Marshal(named)
	return data
}

func (s *shop) write(table, id string, set columns) {
	old, row := s.rows[table+id], columns{}
	maps.Copy(row, old)
	maps.Copy(row, set)
	s.rows[table+id] = row
	s.changes = append(s.changes, effect.Change{
		Store: effect.Postgres, Tx: strconv.Itoa(s.tx), Table: s.name(table), Row: id, Old: s.encode(old), New: s.encode(row),
	})
}

func (s *shop) insert(table string, row columns) {
	s.ids++
	s.write(table, strconv.Itoa(s.ids), row)
}

func (s *shop) add(column string, n int) {
	s.write("accounts", "1", columns{column: s.rows["accounts1"][column].(int) + n})
}

func (s *shop) do(work func(*shop)) {
	if s.tx++; work != nil {
		work(s)
	}
}

// execute places an order. With alike, all orders have one price.
func (s *shop) execute(alike bool, more func(*shop)) {
	s.keys++
	if s.key, s.cents = fmt.Sprintf("key-%020d", s.keys), 25; !alike {
		s.cents += s.keys * 7 % 40
	}
	s.do(func(s *shop) {
		s.write("orders", s.key, columns{"key": s.key, "cents": s.cents, "state": "new"})
		s.add("balance", -s.cents)
	})
	s.do(more)
}

func (s *shop) take(kind effect.Kind, done int) effect.Window {
	w := effect.Window{Kind: kind, Key: s.key, End: shopOpens.Add(time.Minute), Changes: s.changes}
	w.Done, s.changes = done, nil
	return w
}

func (s *shop) controls(h habit, alike bool) (list []effect.Window) {
	s.do(h.idle)
	list = append(list, s.take(effect.Idle, 0))
	for range 3 {
		s.execute(alike, h.first)
		list = append(list, s.take(effect.Fresh, 0))
		s.do(h.again)
		list = append(list, s.take(effect.Repetition, 0))
	}
	return list
}

// recordShop records the controls, traffic in which one operation has a rival or goes wrong, and two serial controls.
func recordShop(h habit, name func(string) string, keys, untouched int, alike bool) effect.Facts {
	s := newShop(name, untouched)
	f := effect.Facts{Started: shopOpens, Controls: s.controls(h, alike)}
	for n := range keys {
		if n == keys/2 && h.struck != nil {
			s.execute(alike, h.struck)
		} else {
			s.execute(alike, h.first)
		}
		if s.do(h.again); n == keys/2 {
			s.do(h.rival)
			s.do(h.idle)
		}
	}
	traffic := s.take(effect.Tested, keys)
	f.Traffic = &traffic
	for n := 0; n < 2 && !alike; n++ {
		s = newShop(name, untouched)
		s.controls(h, alike)
		for range keys {
			s.execute(alike, h.first)
		}
		f.Controls = append(f.Controls, s.take(effect.Serial, keys))
	}
	return f
}

const passed, inconclusive = "passed", "inconclusive"

// verdictOf judges facts as those of a run, or with alike as those of a schedule.
func verdictOf(f effect.Facts, alike bool) string {
	m := effect.Classify(f)
	var j invariant.Judgement
	if alike {
		j = invariant.JudgeEffects(m.Controls())
		j.Add(invariant.JudgeEffects(m.Compare(*f.Traffic)))
	} else {
		j = invariant.JudgeEffects(m.CompareRun())
	}
	return wordFor(j)
}

func wordFor(j invariant.Judgement) string {
	switch {
	case len(j.Violated) > 0:
		return j.Violated[0].Invariant
	case len(j.Open) > 0:
		return inconclusive
	}
	return passed
}
