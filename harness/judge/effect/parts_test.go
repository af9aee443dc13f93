package effect_test

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

func seedRow(table string, row columns) func(*service) {
	return func(s *service) { s.set(table, "1", maps.Clone(row)) }
}

func (s *service) minute() string { return strconv.FormatInt(s.now.Unix()/60, 10) }

func move(s *service, by int) {
	s.insert("moves", columns{"pieces": by})
	s.add("stock", "pieces", by)
}

func heartbeat(table string) func(*service) {
	return func(s *service) { s.insert(table, columns{"type": "heartbeat", "at": s.now}) }
}

// habits are what correct services do beside their work.
var habits = map[string]part{
	"a sliding session with a trace id": {
		seed: seedRow("logins", columns{"until": time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC), "seen": 0, "trace": "none"}),
		attempt: func(s *service) {
			s.set("logins", "1", columns{"until": s.now.Add(30 * time.Minute), "seen": s.now.UnixMilli(), "trace": s.trace})
		},
	},
	"a session that a slow duplicate renews with an earlier time": {
		seed:    seedRow("tokens", columns{"until": time.Date(2020, 1, 1, 0, 0, 0, 0, time.UTC)}),
		attempt: func(s *service) { s.set("tokens", "1", columns{"until": s.now.Add(time.Hour)}) },
		rival: func(s *service) {
			s.set("tokens", "1", columns{"until": s.now.Add(time.Hour)})
			s.tx++
			s.set("tokens", "1", columns{"until": s.now.Add(time.Hour - 2500*time.Millisecond)})
		},
	},
	"the time of the last visit in whole seconds": {
		seed:    seedRow("visits", columns{"at": 0}),
		attempt: func(s *service) { s.set("visits", "1", columns{"at": s.now.Unix()}) },
	},
	"the time of the last visit without punctuation": {
		seed:    seedRow("callers", columns{"at": "20200101000000"}),
		attempt: func(s *service) { s.set("callers", "1", columns{"at": s.now.UTC().Format("20060102150405")}) },
	},
	"a rate limiter": {attempt: func(s *service) {
		s.redis("rate", s.minute(), s.number("rate", s.minute(), "value")+1, true)
	}},
	"a cache of orders and of the balance": {after: func(s *service) {
		s.redis("order", strconv.Itoa(s.op.order), s.answer(), true)
		s.redis("funds", "1", s.number("accounts", "1", "balance"), true)
	}},
	"a lock that a crash leaves behind": {struck: func(s *service) { s.redis("lock", s.op.key, s.trace, true) }},
	"an audit row for each attempt": {asks: []string{"audit"}, after: func(s *service) {
		s.insert("audit", columns{"key": s.op.key, "order": s.op.order, "replayed": s.replayed, "at": s.now})
	}},
	"a meter of bytes": {
		asks: []string{"traffic"}, seed: seedRow("traffic", columns{"size": 0}),
		attempt: func(s *service) { s.add("traffic", "size", len(s.op.request())) },
	},
	"a count of conflicts": {
		asks: []string{"stats"}, seed: seedRow("stats", columns{"conflicts": 0}),
		rival: func(s *service) { s.add("stats", "conflicts", 1) },
	},
	"gapless invoices with a hash chain": {seed: seedRow("books", columns{"number": 0, "hash": "start"}), with: func(s *service) {
		previous, hash := s.row("books", "1")["hash"], s.token()
		s.set("books", "1", columns{"number": s.number("books", "1", "number") + 1, "hash": hash})
		s.insert("invoices", columns{
			"number": fmt.Sprintf("INV-%06d", s.number("books", "1", "number")), "order": s.op.order,
			"after": s.number("accounts", "1", "balance"), "previous": previous, "hash": hash,
		})
	}},
	"revenue by the minute": {with: func(s *service) {
		get := func(column string) int { return s.number("revenue", s.minute(), column) }
		count, sum := get("count")+1, get("sum")+s.op.total()
		s.set("revenue", s.minute(), columns{"count": count, "sum": sum, "largest": max(get("largest"), s.op.total()), "mean": sum * 100 / count})
	}},
	"a pointer to the latest order": {
		seed:  seedRow("customers", columns{"latest": 0}),
		with:  func(s *service) { s.set("customers", "1", columns{"latest": s.op.order}) },
		rival: func(s *service) { s.ids["orders"] += 2 },
	},
	"a job that counts its attempts": {asks: []string{"tasks"}, with: func(s *service) {
		s.set("tasks", s.op.key, columns{"tries": 0})
		s.set("tasks", s.op.key, columns{"tries": 1})
	}, rival: func(s *service) { s.set("tasks", s.op.key, columns{"tries": 2}) }},
	"a row for each run of the work": {asks: []string{"passes"}, with: noteRun, struck: noteRun},
	"a generation that a duplicate raises too": {
		asks: []string{"epochs"}, seed: seedRow("epochs", columns{"n": 0}),
		with: func(s *service) { s.add("epochs", "n", 1) }, rival: func(s *service) { s.add("epochs", "n", 1) },
	},
	"a timer": {timer: heartbeat("pulses")},
	"a saga": {
		seed: seedRow("stock", columns{"pieces": 1_000_000}),
		with: func(s *service) { move(s, -s.op.quantity) },
		struck: func(s *service) {
			move(s, -s.op.quantity)
			s.tx++
			move(s, s.op.quantity)
		},
	},
	"a lock in a table": {attempt: func(s *service) { s.set("locks", s.op.key, columns{"by": s.trace}) }, after: func(s *service) {
		s.set("locks", s.op.key, nil)
	}},
	"a message that wakes a worker": {
		with:  func(s *service) { s.emit(effect.Messages, "NOTIFY wake", columns{"payload": ""}) },
		rival: func(s *service) { s.emit(effect.Messages, "NOTIFY wake", columns{"payload": ""}) },
	},
	"a log file": {attempt: func(s *service) { s.emit(effect.Files, "file app.log", columns{"appended": s.op.key, "log": true}) }},
}

func noteRun(s *service) { s.insert("passes", columns{"key": s.op.key, "at": s.now}) }

// rotate replaces the hash of a token. Only the first token is answered.
func rotate(hash func(token string) string) part {
	return part{
		seed:    seedRow("users", columns{"secret": "none"}),
		attempt: func(s *service) { s.set("users", "1", columns{"secret": hash("t" + s.trace[:20])}) },
		with:    func(s *service) { s.op.answer["token"] = "t" + s.trace[:20] },
	}
}

func onRetries(do func(*service)) func(*service) {
	return func(s *service) {
		if s.replayed {
			do(s)
		}
	}
}

// twice makes a change with each execution, and once more by a concurrent duplicate.
func twice(seed, do func(*service), convicted bool) part {
	return part{seed: seed, with: do, rival: do, convicted: convicted}
}

func debit(s *service) { s.add("accounts", "balance", -s.op.total()) }

func spend(s *service) { s.redis("spent", "1", s.number("spent", "1", "value")+s.op.total(), true) }

func book(s *service) {
	s.insert("entries", columns{"order": s.op.order, "side": "customer", "cents": -s.op.total()})
	s.insert("entries", columns{"order": s.op.order, "side": "sales", "cents": s.op.total()})
}

func earn(s *service, points int) {
	old := s.row("profiles", "1")["data"].(columns)
	s.set("profiles", "1", columns{"data": columns{"points": old["points"].(int) + points, "request": s.trace}})
}

func announce(s *service) {
	s.emit(effect.Messages, "NOTIFY ship", columns{"payload": strconv.Itoa(s.op.order)})
}

func newCode(s *service) { s.set("vouchers", s.op.key, columns{"code": s.token()}) }

func tellCode(s *service) { s.op.answer["code"] = s.row("vouchers", s.op.key)["code"] }

func sellSeat(s *service) { s.add("shows", "sold", 1) }

func printTicket(s *service) {
	s.set("tickets", fmt.Sprintf("[1,%d]", s.number("shows", "1", "sold")), columns{"order": s.op.order})
}

// extend moves a date by one second.
func extend(s *service) {
	s.set("plans", "1", columns{"ends": s.row("plans", "1")["ends"].(time.Time).Add(time.Second)})
}

func shorten(s *service) {
	s.set("plans", "1", columns{"ends": s.row("plans", "1")["ends"].(time.Time).Add(-3 * time.Second)})
}

func seedPlan(s *service) {
	s.set("plans", "1", columns{"ends": s.now.Truncate(time.Second).Add(720 * time.Hour)})
}

// mistakes are planted one at a time. A name that begins with a harmless rule is a mistake which that rule could hide.
var mistakes = map[string]part{
	"each retry debits":  {after: onRetries(debit), convicted: true},
	"a duplicate debits": {rival: debit, convicted: true},
	"a debit is lost":    {rival: func(s *service) { s.add("accounts", "balance", s.op.total()) }, convicted: true},
	"a duplicate earns points beside a request id": {
		seed: seedRow("profiles", columns{"data": columns{"points": 0, "request": "none"}}), convicted: true,
		attempt: func(s *service) { earn(s, 0) }, with: func(s *service) { earn(s, s.op.total()) },
		rival: func(s *service) { earn(s, s.op.total()) },
	},
	"a duplicate adds to an element of a list that grows": twice(
		seedRow("carts", columns{"lines": []columns{{"sku": "sum", "cents": 0}}}), func(s *service) {
			lines := slices.Clone(s.row("carts", "1")["lines"].([]columns))
			lines[0] = columns{"sku": "sum", "cents": lines[0]["cents"].(int) + s.op.total()}
			s.set("carts", "1", columns{"lines": append(lines, columns{"sku": s.token()})})
		}, true),
	"each retry charges a fee while the balance is low": {runOnly: true, after: func(s *service) {
		if s.number("accounts", "1", "balance") < 10_000_000-700 {
			s.insert("fees", columns{"order": s.op.order, "cents": 15})
		}
	}},
	"each retry toggles a flag": {seed: seedRow("likes", columns{"on": false}), attempt: func(s *service) {
		s.set("likes", "1", columns{"on": !s.row("likes", "1")["on"].(bool)})
	}},
	"each retry calls a service that the file does not name": {after: func(s *service) {
		s.emit(effect.Unnamed, "127.0.0.1:9", columns{})
	}},

	"clock: each retry moves a date by a second":  {seed: seedPlan, attempt: extend, convicted: true},
	"clock: a duplicate moves a date by a second": twice(seedPlan, extend, true),
	"clock: a duplicate moves a date back":        twice(seedPlan, shorten, true),
	"clock: only a duplicate moves a date back":   {seed: seedPlan, rival: shorten},
	"overwrite: each retry replaces a code":       {attempt: newCode, with: tellCode, convicted: true},
	"overwrite: each retry replaces the hash of a token": rotate(func(token string) string {
		return fmt.Sprintf("%x", sha256.Sum256([]byte(token)))
	}),
	"overwrite: each retry replaces a salted hash": rotate(func(token string) string {
		return fmt.Sprintf("%x", sha256.Sum256([]byte("salt"+token)))
	}),
	"a duplicate takes one more from a stock": twice(seedRow("shelf", columns{"left": 9000}), func(s *service) { s.add("shelf", "left", -1) }, true),
	"signal: a duplicate announces the item": twice(nil, func(s *service) {
		s.emit(effect.Messages, "NOTIFY pick", columns{"payload": "book"})
	}, false),
	"row-id: each retry uses up a seat":          {seed: seedRow("shows", columns{"sold": 0, "seats": 5000}), attempt: sellSeat, with: printTicket},
	"attempt-counter: each retry adds to a sum":  {attempt: spend, convicted: true},
	"attempt-counter: a duplicate adds to a sum": twice(nil, spend, false),
	"undone: a duplicate books double entries":   twice(nil, book, true),
	"signal: each retry announces the order":     {after: announce, convicted: true},
	"signal: a duplicate announces the order":    twice(nil, announce, true),
	"row-id: a duplicate uses up a seat": {seed: seedRow("shows", columns{"sold": 0, "seats": 5000}), rival: sellSeat, with: func(s *service) {
		sellSeat(s)
		printTicket(s)
	}},
	"attempt-counter: only a duplicate adds to a sum": {seed: func(s *service) { s.redis("spent", "1", 0, true) }, rival: spend},
	"expiry: each retry reserves again":               {attempt: func(s *service) { s.redis("hold", s.token(), s.op.request(), true) }},
	"timer: each retry adds an event beside heartbeats": {timer: heartbeat("outbox"), after: func(s *service) {
		s.insert("outbox", columns{"type": "ship", "at": s.now, "payload": columns{"order": s.op.order}})
	}},
	"transient: a duplicate takes from a table whose rows come and go": twice(seedRow("holds", columns{"cents": 900_000}), func(s *service) {
		s.add("holds", "cents", -s.op.total())
		s.set("holds", s.op.key, columns{"cents": 0})
		s.set("holds", s.op.key, nil)
	}, true),
	"stored-answer: each retry adds to an amount beside the answer": {convicted: true, after: func(s *service) {
		s.set("keys", s.op.key, columns{"charged": s.number("keys", s.op.key, "charged") + s.op.total()})
	}},
	"signal: each retry sends the same empty message": {after: func(s *service) {
		s.emit(effect.Messages, "NOTIFY next", columns{"payload": ""})
	}},
	"log: each retry appends an order to a file": {after: func(s *service) {
		s.emit(effect.Files, "file orders.csv", columns{"appended": s.op.key})
	}},
}
