package store

import (
	"context"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store/step"
)

// Broker is a store that delivers messages. Its Changes are the messages that the service has published, and the dead
// letters. Package broker has what the drivers of all brokers share.
type Broker interface {
	Store
	Logger
	// Consumes reports whether a process would take a message of a queue or topic now.
	Consumes(process int, queue string) bool
	// Deliver publishes a message so that this process gets it, and no other. It returns when the process has settled
	// it, or has lost it. The broker keeps a message that is Returned or Lost from all processes, until a Deliver with
	// the same Operation delivers it again. Other calls publish a new message. If ctx ends first, the message stays
	// with the process.
	Deliver(ctx context.Context, process int, m Message) (Settlement, error)
	// Revoke takes back what Deliver has given to a process and the process has not settled: it is Lost. That is what a
	// broker does, sooner or later, when a process is gone.
	Revoke(process int)
	// Redeliver ends the broker's own time-outs for the messages that the service has published: what a process that is
	// gone has not settled is delivered again now.
	Redeliver(context.Context) error
	// Backlog counts the messages that the service has published to queues which it consumes or has consumed, and has
	// not settled yet. 0 says that its consumers are done.
	Backlog(context.Context) (int, error)
	// Retries follows the messages of the test that a consumer passes on.
	Retries() *Retries
}

// Lister is a Broker that can say what a process consumes. A target file that names another queue is then refused early.
type Lister interface {
	Consumed(process int) []string
}

// Repeater is a Broker that can let two processes work on one message that the service has published.
type Repeater interface {
	// Repeat delivers the message of a delivery that is held to another process as well, as the broker does when it
	// takes the first one for gone. It does not wait. It returns false if it does not know the delivery.
	Repeat(delivery *step.Step, process int) bool
}

// Deliverer is a Path to a Broker.
type Deliverer interface {
	// Delivered lists the queues from which the process has got messages, and whether it must acknowledge them.
	Delivered() map[string]bool
}

// Timed is a Broker whose consumers may acknowledge on a timer.
type Timed interface {
	// AckPeriod is a time within which such a timer fires; 0 if the deliveries so far show none.
	AckPeriod() time.Duration
	// Follow shows it the steps of a process. From then on it may do what the timer would: it settles a delivery as
	// acknowledged whose steps are those after which, before, only the timer came.
	// a is nil if the process also works without steps. In memory, it keeps what it learns for other testbeds.
	Follow(process int, a *Activity, memory *sync.Map)
}

// Explainer is a Broker that can say why a process consumes nothing of a queue, such as a stream that does not exist.
type Explainer interface {
	// Lacks returns a clause about the process, with the remedy; "" if it knows none. hopeless says that waiting cannot help.
	Lacks(process int, queue string) (why string, hopeless bool)
}

// Message is what a test or a service publishes.
type Message struct {
	Operation string // equal for the duplicates of one message of a test
	Queue     string // or topic, or subject
	ID        string // the broker's own field for an identity; "" for none
	Key       string // routing key, record key or message group; "" for none
	Headers   map[string]string
	Body      []byte
	Native    any // of a retry: the driver's own form, with what the fields above leave out
}

// Settlement is what a consumer has done with a delivery.
type Settlement struct {
	Fate        Fate
	Redelivered bool   // the broker had delivered this message before
	DeadLetters string // the queue that took it, if it is DeadLettered
}

// IsDone reports whether the broker keeps nothing of the message, so that its work must be done.
func (s Settlement) IsDone() bool { return s.Fate == Acknowledged || s.Fate == Discarded }

// Fate is how a delivery ends.
type Fate string

// The fates.
const (
	Lost         Fate = "lost" // the connection or the process ended first
	Acknowledged Fate = "acknowledged"
	Returned     Fate = "returned" // to the queue, for another delivery
	DeadLettered Fate = "dead-lettered"
	Discarded    Fate = "discarded" // rejected, and no queue took it
)
