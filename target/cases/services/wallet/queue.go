package main

import (
	"context"
	"errors"
	"log"
	"math/rand/v2"
	"net/http"
	"time"

	"github.com/jackc/pgx/v5"
)

const nextJob = `SELECT id, payer, key, payee, cents FROM jobs ORDER BY id LIMIT 1`

// startQueue makes the service answer at once and pay a moment later, as services with a queue do.
func (w *wallet) startQueue() {
	w.transfer = func(ctx context.Context, tx pgx.Tx, q request) (answer, error) {
		_, err := tx.Exec(ctx, `INSERT INTO jobs (payer, key, payee, cents) VALUES ($1, $2, $3, $4)`, q.payer, q.key, q.Payee, q.Cents)
		return answer{status: http.StatusAccepted, kind: "application/json", body: `{"status": "accepted"}`}, err
	}
	go func() {
		for {
			if err := w.payNext(context.Background()); errors.Is(err, pgx.ErrNoRows) {
				time.Sleep(time.Duration(20+rand.IntN(100)) * time.Millisecond) // several processes do not look at the same time
			} else if err != nil {
				log.Print("queue: ", err)
				time.Sleep(200 * time.Millisecond)
			}
		}
	}()
}

// payNext pays the next job and removes it, in one transaction.
func (w *wallet) payNext(ctx context.Context) error {
	return pgx.BeginFunc(ctx, w.db, func(tx pgx.Tx) error {
		var id int64
		var q request
		if err := tx.QueryRow(ctx, w.nextJob).Scan(&id, &q.payer, &q.key, &q.Payee, &q.Cents); err != nil {
			return err
		}
		if _, err := transfer(ctx, tx, q); err != nil {
			return err
		}
		_, err := tx.Exec(ctx, `DELETE FROM jobs WHERE id = $1`, id)
		return err
	})
}
