package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"time"

	"github.com/google/uuid"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Times are nanoseconds since the run's zero.

const (
	handlerTime  = int64(5 * time.Millisecond)    // the winner's handler
	answerTime   = int64(2 * time.Millisecond)    // a loser's answer
	retryWait    = int64(50 * time.Millisecond)   // before a second attempt
	duplicateGap = int64(2500 * time.Microsecond) // between two duplicates: two of ten meet the key in flight
	keyGap       = int64(time.Millisecond)        // two keys
)

// base is the database's clock at the run's zero.
var base = time.Date(2026, 1, 2, 3, 4, 5, 0, time.UTC)

// generator writes the attempts of one key after another and collects the rows that they leave.
type generator struct {
	rnd    *rand.Rand
	writer *history.Recorder
	set    *evidence.Set
	count  func(*history.Attempt)
	zero   int64 // of the current key
	body   []byte
	replay []byte

	headers []string
}

// addKey generates the attempts and rows of one key. Of a hundred keys, ninety are executed and answered, five are executed with the winner's answer
// lost, and five are refused. A request without a final answer is sent once more.
func (g *generator) addKey(ops []history.Operation) {
	kind := g.rnd.IntN(100)
	refused, lost := kind < 5, kind >= 5 && kind < 10
	order := g.order(&ops[0])
	for i := range ops {
		a := g.attempt(&ops[i], 1, g.zero+int64(i)*duplicateGap)
		switch {
		case i == 0: // the attempt that claims the key
			a.DoneNS, a.Status, a.Body = a.SentNS+handlerTime, 201, g.body
			if refused {
				a.Status, a.Body = 402, []byte(`{"error":"insufficient_cash"}`)
			}
			if lost {
				a.Outcome, a.Cause, a.Status, a.Body = history.Lost, history.CauseReset, 0, nil
			}
		case a.SentNS < g.zero+handlerTime:
			a.DoneNS, a.Status, a.RetryAfter = min(a.SentNS+answerTime, g.zero+handlerTime), 409, "5"
			a.Body = []byte(`{"error":"idempotency_in_flight","retry_after_ms":5000}`)
		default:
			g.lose(&ops[i], &a, refused)
		}
		g.record(&a)
		if a.RetryAfter != "" || a.Outcome == history.Lost {
			again := g.attempt(&ops[i], 2, a.DoneNS+retryWait)
			g.lose(&ops[i], &again, refused)
			g.record(&again)
		}
	}

	// The rows that are found afterwards.
	o, created := &ops[0], base.UnixMicro()+g.zero/1000
	record := evidence.Record{
		ID: fmt.Sprint(len(g.set.Records) + 1), Key: o.Key, User: o.User, Endpoint: endpoint, Hash: hash(o), Status: "failed", Code: 402,
		CreatedUS: created, LockedUS: created, ExpiresUS: created + (24 * time.Hour).Microseconds(),
	}
	if !refused {
		record.Status, record.Code, record.Body = "completed", 201, string(g.body)
		g.set.Orders = append(g.set.Orders, order)
		g.set.Audits = append(g.set.Audits, evidence.Audit{
			ID: g.auditID(), Execution: order.Execution, User: o.User, Endpoint: endpoint, Key: o.Key, Operation: o.ID,
			Action: "order_placed", Hash: record.Hash, Code: 201, At: order.At,
		})
		account := &g.set.Closing[order.User-1]
		account.CashCents += order.AmountCents
		if order.Side == "sell" {
			order.Quantity = -order.Quantity
		}
		account.Positions[order.Symbol] += order.Quantity
	}
	g.set.Records = append(g.set.Records, record)
	g.zero += keyGap
}

func (g *generator) attempt(o *history.Operation, n int, sent int64) history.Attempt {
	return history.Attempt{Op: o.ID, N: n, Replica: 1 + int(o.ID)%2, IntendedNS: sent, SentNS: sent + 30, Outcome: history.Returned}
}

func (g *generator) record(a *history.Attempt) {
	if a.Status == 201 {
		a.Headers = g.headers
	}
	g.writer.Attempt(a)
	g.count(a)
}

// lose answers an attempt that finds the finished record.
func (g *generator) lose(o *history.Operation, a *history.Attempt, refused bool) {
	a.DoneNS = a.SentNS + answerTime
	if refused {
		a.Status, a.Body = 409, []byte(`{"error":"idempotency_previous_failed"}`)
		return
	}
	a.Status, a.Marked, a.Body = 201, true, g.replay
	g.set.Replays = append(g.set.Replays, evidence.Audit{
		ID: g.auditID(), User: o.User, Endpoint: endpoint, Key: o.Key, Operation: o.ID, Action: "idempotency_replay", Hash: hash(o), Code: 201, At: at(a.DoneNS),
	})
}

// order generates the order of a key, and sets the answers with it.
func (g *generator) order(o *history.Operation) evidence.Order {
	var asked struct {
		Symbol, Side string
		Quantity     int64
	}
	_ = json.Unmarshal(o.Body, &asked) // the plan wrote it
	id := len(g.set.Orders) + 1
	row := evidence.Order{
		ID: fmt.Sprint(id), Execution: g.uuid(), Leg: 1, User: o.User, Endpoint: endpoint, Key: o.Key, Operation: o.ID,
		Symbol: asked.Symbol, Side: asked.Side, Quantity: asked.Quantity, AmountCents: -10_000 * asked.Quantity, Status: "filled", At: at(g.zero + handlerTime/2),
	}
	if row.Side == "sell" {
		row.AmountCents = -row.AmountCents
	}
	g.body = fmt.Appendf(nil, `{"order_id":%d,"execution_id":%q,"status":"filled","symbol":%q,"side":%q,"quantity":%d,"price":"100.00","cash_balance":"999229.70"}`,
		id, row.Execution, row.Symbol, row.Side, row.Quantity)
	g.headers = []string{"Content-Type: application/json", fmt.Sprintf("Location: /api/trading/orders/%d", id)}
	g.replay = fmt.Appendf(nil, `{"idempotency_replayed": true, "side": %q, "price": "100.00", "status": "filled", "symbol": %q, "order_id": %d, "quantity": %d, "cash_balance": "999229.70", "execution_id": %q}`,
		row.Side, row.Symbol, id, row.Quantity, row.Execution)
	return row
}

func (g *generator) auditID() string { return fmt.Sprint(len(g.set.Audits) + len(g.set.Replays) + 1) }

func at(ns int64) string { return base.Add(time.Duration(ns)).Format(time.RFC3339Nano) }

// hash replaces the request hash: it has the same length, and is equal for equal requests.
func hash(o *history.Operation) string {
	return fmt.Sprintf("%064x", uuid.NewSHA1(uuid.NameSpaceURL, []byte(o.Request)))
}

func (g *generator) uuid() string {
	var id uuid.UUID
	for i := range id {
		id[i] = byte(g.rnd.Uint32())
	}
	return id.String()
}
