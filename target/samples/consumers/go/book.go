package main

import (
	"context"
	"errors"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// mistake chooses a broken version.
var mistake = os.Getenv("MISTAKE")

type transfer struct {
	ID     string `json:"id"`
	Amount int    `json:"amount"`
}

type booked struct {
	Transfer string `json:"transfer"`
	Booking  int64  `json:"booking"`
}

// handle books a transfer, and announces it. ack and publish are the broker's. If it fails, the message must come again.
func handle(ctx context.Context, pool *pgxpool.Pool, t transfer, ack func() error, publish func(booked) error) error {
	if mistake == "ack-before-commit" {
		if err := ack(); err != nil {
			return err
		}
	}
	err := pool.AcquireFunc(ctx, func(db *pgxpool.Conn) error {
		err := pgx.BeginFunc(ctx, db, func(pgx.Tx) error {
			if err := book(ctx, db, t); err != nil || mistake != "publish-before-commit" {
				return err
			}
			return announce(ctx, db, t, publish)
		})
		if err != nil || mistake == "publish-before-commit" {
			return err
		}
		return announce(ctx, db, t, publish)
	})
	if err != nil || mistake == "ack-before-commit" {
		return err
	}
	return ack()
}

func book(ctx context.Context, db *pgxpool.Conn, t transfer) error {
	if mistake == "check-then-act" {
		seen, err := db.Exec(ctx, "SELECT 1 FROM handled WHERE transfer = $1", t.ID)
		if err != nil || seen.RowsAffected() > 0 {
			return err
		}
	}
	marked, err := db.Exec(ctx, "INSERT INTO handled (transfer) VALUES ($1) ON CONFLICT DO NOTHING", t.ID)
	isNew := marked.RowsAffected() == 1 || mistake == "no-deduplication" || mistake == "check-then-act"
	if err != nil || !isNew {
		return err
	}
	_, err = db.Exec(ctx, "INSERT INTO bookings (transfer, amount) VALUES ($1, $2)", t.ID, t.Amount)
	return err
}

// announce publishes the event at least once: after a crash, the next delivery finds it not yet announced.
func announce(ctx context.Context, db *pgxpool.Conn, t transfer, publish func(booked) error) error {
	event := booked{Transfer: t.ID}
	err := db.QueryRow(ctx,
		"SELECT b.id FROM bookings b JOIN handled h USING (transfer) WHERE transfer = $1 AND NOT announced", t.ID,
	).Scan(&event.Booking)
	if errors.Is(err, pgx.ErrNoRows) {
		return nil
	} else if err != nil {
		return err
	}
	if err := publish(event); err != nil {
		return err
	}
	_, err = db.Exec(ctx, "UPDATE handled SET announced = true WHERE transfer = $1", t.ID)
	return err
}
