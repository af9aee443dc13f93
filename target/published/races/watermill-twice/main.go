// Command watermill-twice places orders from messages of watermill-sql, a queue in PostgreSQL. Each topic has one message.
package main

import (
	"context"
	"database/sql"
	"log"
	"net/http"
	"os"
	"time"

	"github.com/ThreeDotsLabs/watermill"
	queue "github.com/ThreeDotsLabs/watermill-sql/pkg/sql"
	"github.com/ThreeDotsLabs/watermill/message"
	_ "github.com/lib/pq"
	"github.com/pkg/errors"
)

func main() {
	db, err := sql.Open("postgres", os.Getenv("DATABASE_URL"))
	if err != nil {
		log.Fatal(err)
	}
	http.HandleFunc("POST /messages/{topic}", answer(func(topic string) error { return publish(db, topic) }))
	http.HandleFunc("POST /work/{topic}", answer(func(topic string) error { return work(db, topic) }))
	log.Fatal(http.ListenAndServe("127.0.0.1:"+os.Getenv("PORT"), nil))
}

func answer(do func(topic string) error) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		if err := do(r.PathValue("topic")); err != nil {
			http.Error(w, err.Error(), http.StatusInternalServerError)
		}
	}
}

// publish creates a topic with one message.
func publish(db *sql.DB, topic string) error {
	publisher, err := queue.NewPublisher(db, queue.PublisherConfig{SchemaAdapter: queue.DefaultPostgreSQLSchema{}, AutoInitializeSchema: true}, nil)
	if err != nil {
		return err
	}
	subscriber, err := subscribe(db, nil)
	if err != nil {
		return err
	}
	if err := subscriber.SubscribeInitialize(topic); err != nil {
		return err
	}
	return publisher.Publish(topic, message.NewMessage(watermill.NewUUID(), []byte("{}")))
}

// work places an order for each message of a topic, until there are no more.
func work(db *sql.DB, topic string) error {
	done := make(chan struct{}, 1)
	subscriber, err := subscribe(db, done)
	if err != nil {
		return err
	}
	defer subscriber.Close()
	messages, err := subscriber.Subscribe(context.Background(), topic)
	if err != nil {
		return err
	}
	for {
		select {
		case m := <-messages:
			if _, err := db.Exec("INSERT INTO orders (topic) VALUES ($1)", topic); err != nil {
				return err
			}
			m.Ack()
		case <-done:
			return nil
		}
	}
}

func subscribe(db *sql.DB, done chan struct{}) (*queue.Subscriber, error) {
	return queue.NewSubscriber(db, queue.SubscriberConfig{
		ConsumerGroup: "workers",
		SchemaAdapter: schema{done: done}, OffsetsAdapter: queue.DefaultPostgreSQLOffsetsAdapter{},
		PollInterval: 100 * time.Millisecond, RetryInterval: time.Millisecond,
	}, nil)
}

// schema tells when a query has found no message.
type schema struct {
	queue.DefaultPostgreSQLSchema
	done chan struct{}
}

func (s schema) UnmarshalMessage(row *sql.Row) (int, *message.Message, error) {
	offset, m, err := s.DefaultPostgreSQLSchema.UnmarshalMessage(row)
	if errors.Cause(err) == sql.ErrNoRows {
		select {
		case s.done <- struct{}{}:
		default:
		}
	}
	return offset, m, err
}
