package effect_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// word spells a number without digits, so that it makes a place of its own.
func word(n int) string {
	if n < 26 {
		return string(rune('a' + n))
	}
	return word(n/26) + word(n%26)
}

func lines(n int, order int) (list []columns) {
	for i := range n {
		list = append(list, columns{"sku": fmt.Sprint("s", i), "price": i, "order": order})
	}
	return list
}

func members(n int, value func(int) any) columns {
	out := columns{}
	for i := range n {
		out[word(i)] = value(i)
	}
	return out
}

// largeWork are correct services whose executions write n values.
var largeWork = map[string]func(s *service, n int){
	"array": func(s *service, n int) { s.insert("carts", columns{"key": s.op.key, "items": lines(n, 0)}) },
	"object": func(s *service, n int) {
		s.insert("carts", columns{"key": s.op.key, "items": members(n, func(i int) any { return i })})
	},
	"updated object": func(s *service, n int) {
		s.set("stock", "1", columns{"items": members(n, func(i int) any { return i + 5*s.op.order })})
	},
	"growing arrays": func(s *service, n int) {
		s.set("lists", "1", columns{"items": members(n/10, func(int) any { return lines(s.op.order%7, 0) })})
	},
	"rows": func(s *service, n int) {
		for _, line := range lines(n, s.op.order) {
			s.insert("lines", line)
		}
	},
	"answer": func(s *service, n int) { s.op.answer["items"] = lines(n, s.op.order) },
}

func judgeLarge(t testing.TB, work func(*service, int), n int) func() {
	c := composition{
		parts: []part{{with: func(s *service) { work(s, n) }}}, name: func(name string) string { return name },
		started: time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC), seed: 1,
	}
	f := c.record()
	return func() {
		m := effect.Classify(f)
		m.Witness(1)
		m.UsualWork()
		if found := append(m.Controls().Effects(), m.Compare(*f.Traffic).Effects()...); len(found) > 0 {
			t.Fatalf("a correct service failed at %v", found[0])
		}
	}
}

// Allocations are counted, since they do not depend on the load of the machine.
func TestTenTimesTheValuesTakeAboutTenTimesTheAllocations(t *testing.T) {
	for name, work := range largeWork {
		small, large := testing.AllocsPerRun(1, judgeLarge(t, work, 50)), testing.AllocsPerRun(1, judgeLarge(t, work, 500))
		if large > 12*small {
			t.Errorf("%s: %.0f allocations for 50 values, and %.0f for 500", name, small, large)
		}
	}
}
