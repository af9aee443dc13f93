// Command ownqueue queues each transfer in RabbitMQ, and books it in the same process. It exits when it loses its broker.
package main

import (
	"context"
	"log"
	"net/http"
	"os"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	amqp "github.com/rabbitmq/amqp091-go"
)

var mistake = os.Getenv("MISTAKE")

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}

func main() {
	ctx := context.Background()
	db := must(pgxpool.New(ctx, os.Getenv("DATABASE_URL")))
	ch := must(must(amqp.Dial(os.Getenv("AMQP_URL"))).Channel())
	must(0, ch.Confirm(false))
	must(ch.QueueDeclare("transfers", true, false, false, false, nil))
	messages := must(ch.Consume("transfers", "", false, false, false, false, nil))

	http.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodPost {
			return
		}
		m := amqp.Publishing{Body: []byte(r.Header.Get("Idempotency-Key"))}
		if confirm, err := ch.PublishWithDeferredConfirm("", "transfers", false, false, m); err != nil || !confirm.Wait() {
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		w.WriteHeader(http.StatusAccepted)
	})
	go func() { log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil)) }()

	for m := range messages {
		if mistake == "ack-first" {
			_ = m.Ack(false)
		}
		switch err := pgx.BeginFunc(ctx, db, func(tx pgx.Tx) error { return book(ctx, tx, string(m.Body)) }); {
		case mistake == "ack-first":
		case err != nil:
			_ = m.Nack(false, true)
		default:
			_ = m.Ack(false)
		}
	}
	log.Fatal("the broker is gone")
}

func book(ctx context.Context, tx pgx.Tx, transfer string) error {
	if mistake == "check-then-act" {
		if seen, err := tx.Exec(ctx, "SELECT FROM handled WHERE transfer = $1", transfer); err != nil || seen.RowsAffected() > 0 {
			return err
		}
	}
	marked, err := tx.Exec(ctx, "INSERT INTO handled VALUES ($1) ON CONFLICT DO NOTHING", transfer)
	if err != nil || marked.RowsAffected() == 0 && mistake != "check-then-act" {
		return err
	}
	_, err = tx.Exec(ctx, "INSERT INTO bookings (transfer) VALUES ($1)", transfer)
	return err
}
