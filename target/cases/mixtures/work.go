package main

import (
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"time"
)

// kinds are those of audit rows. Their numbers count from 1.
var kinds = []string{"order", "deposit", "billing", "cancel", "replay"}

// latest is the reference that all requests share, by mistake.
var latest atomic.Value

// cents is what an execution adds to the balance.
func (c *call) cents() int {
	asked, _ := c.body[c.Names["amount"]].(float64)
	return map[string]int{"order": -int(asked), "deposit": int(asked)}[c.route.Role]
}

func (c *call) book(db database, cents int) (err error) {
	if !c.makes("lost-update") {
		_, err = c.exec(db, `UPDATE ${accounts} SET ${balance} = ${balance} + $2 WHERE ${user} = $1`, c.user, cents)
		return err
	}
	var balance int
	if err = db.QueryRow(c.ctx, c.fill(`SELECT ${balance} FROM ${accounts} WHERE ${user} = $1`), c.user).Scan(&balance); err == nil {
		time.Sleep(window)
		_, err = c.exec(db, `UPDATE ${accounts} SET ${balance} = $2 WHERE ${user} = $1`, c.user, balance+cents)
	}
	return err
}

func (c *call) audit(db database, kind string, subject any) error {
	var value any = c.Names[kind+"_kind"]
	if c.AuditKind == "number" {
		value = 1 + slices.Index(kinds, kind)
	}
	if subject != nil {
		subject = fmt.Sprint(subject)
	}
	_, err := c.exec(db, `INSERT INTO ${audit} (${user}, ${kind}, ${subject}) VALUES ($1, $2, $3)`, c.user, value, subject)
	return err
}

// work is one execution.
func (c *call) work(tx database) (a answer, err error) {
	a = answer{http.StatusCreated, map[string]any{"state": "accepted"}}
	if c.makes("skips-when-busy") && c.key != "" {
		var free bool
		err = tx.QueryRow(c.ctx, `SELECT pg_try_advisory_xact_lock(1)`).Scan(&free)
		if time.Sleep(window); err != nil || !free {
			return c.withID(a, "0"), err
		}
	}
	id, cents := c.order, c.cents()
	if c.route.Role == "cancel" {
		cents, err = c.cancel(tx)
	} else {
		id, err = c.insert(tx)
	}
	if err == nil && cents != 0 && !(c.makes("debit-before-claim") && c.key != "") {
		err = c.book(tx, cents)
	}
	if err == nil && !c.makes("audit-after-commit") {
		err = c.audit(tx, c.route.Role, id)
	}
	if c.makes("loser-audits") { // so that there are losers
		time.Sleep(window)
	}
	return c.withID(a, id), err
}

// withID tells a request without a key its id in any case, so that an order can be cancelled.
func (c *call) withID(a answer, id string) answer {
	if c.IDInAnswers || c.key == "" {
		a.body["id"] = id
	}
	return a
}

func (c *call) insert(tx database) (id string, err error) {
	reference, _ := c.body[c.Names["reference"]].(string)
	if c.makes("shared-variable") && c.key != "" {
		latest.Store(reference)
		time.Sleep(window)
		reference = latest.Load().(string)
	}
	var key any
	if c.KeyInRows && c.key != "" {
		key = c.key
	}
	sql := `INSERT INTO ${` + c.route.Role + `s} (${user}, ${amount}, ${reference}, ${key}) VALUES ($1, $2, $3, $4) RETURNING id::text`
	err = tx.QueryRow(c.ctx, c.fill(sql), c.user, c.body[c.Names["amount"]], reference, key).Scan(&id)
	return id, err
}

// cancel relies on the key alone to refund an order once.
func (c *call) cancel(tx database) (refund int, err error) {
	sql := `UPDATE ${orders} SET ${state} = 'cancelled' WHERE id = $1 RETURNING ${amount}`
	err = tx.QueryRow(c.ctx, c.fill(sql), c.order).Scan(&refund)
	return refund, err
}
