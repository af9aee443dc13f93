package evidence

import (
	"fmt"
	"strconv"
	"strings"
	"time"
)

var accountTable = table[Account]{query: "accounts", columns: []column[Account]{
	required(readInt("user", func(a *Account) *int64 { return &a.User })),
	required(readInt("cash_cents", func(a *Account) *int64 { return &a.CashCents })),
}}

// position is one row of the positions query.
type position struct {
	user     int64
	symbol   string
	quantity int64
}

var positionTable = table[position]{query: "positions", columns: []column[position]{
	required(readInt("user", func(p *position) *int64 { return &p.user })),
	required(text("symbol", func(p *position) *string { return &p.symbol })),
	required(readInt("quantity", func(p *position) *int64 { return &p.quantity })),
}}

var orderTable = table[Order]{query: "orders", columns: []column[Order]{
	required(text("id", func(o *Order) *string { return &o.ID })),
	text("execution", func(o *Order) *string { return &o.Execution }),
	readInt("leg", func(o *Order) *int { return &o.Leg }),
	required(readInt("user", func(o *Order) *int64 { return &o.User })),
	required(text("endpoint", func(o *Order) *string { return &o.Endpoint })),
	required(text("key", func(o *Order) *string { return &o.Key })),
	trace("operation", func(o *Order) *int64 { return &o.Operation }),
	text("symbol", func(o *Order) *string { return &o.Symbol }),
	text("side", func(o *Order) *string { return &o.Side }),
	readInt("quantity", func(o *Order) *int64 { return &o.Quantity }),
	readInt("amount_cents", func(o *Order) *int64 { return &o.AmountCents }),
	text("status", func(o *Order) *string { return &o.Status }),
	readTime("at", func(o *Order) *string { return &o.At }),
}}

var (
	auditTable  = table[Audit]{query: "audits", columns: auditColumns}
	replayTable = table[Audit]{query: "replays", columns: auditColumns}
)

var auditColumns = []column[Audit]{
	required(text("id", func(a *Audit) *string { return &a.ID })),
	text("execution", func(a *Audit) *string { return &a.Execution }),
	required(readInt("user", func(a *Audit) *int64 { return &a.User })),
	required(text("endpoint", func(a *Audit) *string { return &a.Endpoint })),
	required(text("key", func(a *Audit) *string { return &a.Key })),
	trace("operation", func(a *Audit) *int64 { return &a.Operation }),
	text("action", func(a *Audit) *string { return &a.Action }),
	text("hash", func(a *Audit) *string { return &a.Hash }),
	readInt("code", func(a *Audit) *int { return &a.Code }),
	readTime("at", func(a *Audit) *string { return &a.At }),
}

var recordTable = table[Record]{query: "records", columns: []column[Record]{
	required(text("id", func(r *Record) *string { return &r.ID })),
	required(text("key", func(r *Record) *string { return &r.Key })),
	required(readInt("user", func(r *Record) *int64 { return &r.User })),
	required(text("endpoint", func(r *Record) *string { return &r.Endpoint })),
	text("hash", func(r *Record) *string { return &r.Hash }),
	required(text("status", func(r *Record) *string { return &r.Status })),
	readInt("code", func(r *Record) *int { return &r.Code }),
	text("body", func(r *Record) *string { return &r.Body }),
	readInt("created_us", func(r *Record) *int64 { return &r.CreatedUS }),
	readInt("locked_us", func(r *Record) *int64 { return &r.LockedUS }),
	readInt("expires_us", func(r *Record) *int64 { return &r.ExpiresUS }),
}}

func required[T any](c column[T]) column[T] {
	c.required = true
	return c
}

func text[T any](name string, field func(*T) *string) column[T] {
	return column[T]{name: name, set: func(row *T, s string) error {
		*field(row) = s
		return nil
	}}
}

// readInt reads a whole number from a column of any type: 12, '12' and 12.00 are the same, 12.5 is an error.
func readInt[T any, N int | int64](name string, field func(*T) *N) column[T] {
	return column[T]{name: name, set: func(row *T, s string) error {
		n, err := parseInt(s)
		*field(row) = N(n)
		return err
	}}
}

// trace reads the operation's id. It ignores trace ids of other clients, which the service may store in the same column.
func trace[T any](name string, field func(*T) *int64) column[T] {
	return column[T]{name: name, set: func(row *T, s string) error {
		if n, err := parseInt(s); err == nil {
			*field(row) = n
		}
		return nil
	}}
}

// readTime reads a time and writes it as RFC 3339 in UTC. A text that is not a PostgreSQL timestamp is left as it is.
func readTime[T any](name string, field func(*T) *string) column[T] {
	return column[T]{name: name, set: func(row *T, s string) error {
		*field(row) = s
		if at, err := time.Parse("2006-01-02 15:04:05.999999Z07", s); err == nil {
			*field(row) = at.UTC().Format(time.RFC3339Nano)
		}
		return nil
	}}
}

func parseInt(s string) (int64, error) {
	digits, fraction, _ := strings.Cut(strings.TrimSpace(s), ".")
	if strings.Trim(fraction, "0") != "" {
		return 0, fmt.Errorf("%q is not a whole number (cents and units are expected)", s)
	}
	n, err := strconv.ParseInt(digits, 10, 64)
	if err != nil {
		return 0, fmt.Errorf("%q is not a whole number", s)
	}
	return n, nil
}
