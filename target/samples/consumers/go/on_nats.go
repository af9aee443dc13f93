// The consumer books the transfers of a NATS stream, and announces them under the subject "booked".
package main

import (
	"context"
	"encoding/json"
	"log"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/nats-io/nats.go"
	"github.com/nats-io/nats.go/jetstream"
)

func main() {
	ctx := context.Background()
	pool := must(pgxpool.New(ctx, os.Getenv("DATABASE_URL")))
	conn := must(nats.Connect(os.Getenv("NATS_URL"), nats.MaxReconnects(-1), nats.ReconnectWait(50*time.Millisecond)))
	js := must(jetstream.New(conn, jetstream.WithDefaultTimeout(2*time.Second)))
	stream := must(js.CreateOrUpdateStream(ctx, jetstream.StreamConfig{Name: "BANK", Subjects: []string{"transfers", "booked"}}))
	consumer := must(stream.CreateOrUpdateConsumer(ctx, jetstream.ConsumerConfig{Durable: "bookings", FilterSubject: "transfers"}))

	publish := func(event booked) error {
		_, err := js.Publish(ctx, "booked", must(json.Marshal(event)))
		return err
	}
	must(consumer.Consume(func(m jetstream.Msg) {
		var t transfer
		err := json.Unmarshal(m.Data(), &t)
		if err == nil {
			err = handle(ctx, pool, t, m.Ack, publish)
		}
		if err != nil {
			log.Print(err)
			_ = m.Nak() // if this fails too, the message comes again after its ack_wait
		}
	}))
	select {}
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
