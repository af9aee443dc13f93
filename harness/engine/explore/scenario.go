package explore

import (
	"context"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Scenario says which actors use the system, on which rows, and how the result is judged.
type Scenario struct {
	Name   string
	Actors []Actor
	// Fresh makes a new key for a schedule, and new rows if the scenario needs some. Its statements pass unheld.
	Fresh func(ctx context.Context) (Case, error)
	// Judge reads the rows and judges them. plays has one entry for each actor, in order.
	Judge func(ctx context.Context, c Case, plays []Play) (schedule.Outcome, error)
	// Saved tells whether the rows of the work are there, for requests that are answered before their transactions end; nil if they may come later.
	Saved func(ctx context.Context, c Case) bool
	// Confirm follows the Judge of a schedule with a costly violation, and reports whether that counts. If something else
	// may have caused it, reproduces plays the schedule again. nil counts all.
	Confirm func(reproduces func() bool) bool

	hurried bool // see there

	ownWork bool // see WithOwnWork
}

// Case is what one schedule acts on.
type Case struct {
	Number int       // counts schedules from 1
	Began  time.Time // zero of the schedule's times
	Made   time.Time // when the key was made; what happens from then on is its doing
	Key    string    // the idempotency key
	Turn   int       // counts keys from 1
	User   int64
	Token  string
}

// Actor is one client or command of a scenario. Actors of the same non-empty class are identical: they send the same requests to equal servers.
type Actor struct {
	Name  string
	Class string
	Act   func(ctx context.Context, c Case) Play
	// Job makes the actor one cycle of a job, instead of Act. Such actors come last, and are of the same job.
	Job *Job
	// Due makes the actor wait for a cause among the steps, as the sender of a webhook does. It is asked whenever all
	// others are held or done. Each time that it says yes, the actor acts once.
	Due func(c Case) bool
}

// Play is what an actor sent and was answered. Times are nanoseconds since the schedule began.
type Play struct {
	Answer schedule.Answer
	Sent   []Attempt // its HTTP requests, in order; none for a command
	DoneNS int64     // when it had its answer; the stage sets it
	Passed bool      // the test let time pass while requests were in progress: a key expired (see Time), or a time limit ended a wait
}

// Attempt is one HTTP request of an actor.
type Attempt struct {
	Path, Method, Body string
	Key                string
	Request            string // equal for requests that ask for the same
	SentNS, DoneNS     int64
	Status             int      // as the contract reads the answer, see contract.Reading; 0 for a lost answer
	Received           int      // the status that the service sent, if it is another
	Headers            []string // those that the meaning of the answer may depend on
	Marked             bool
	Answer             []byte
	Settle             bool   // sent by Client.Settle, after the fault had healed
	Replica            int    // from 1
	Trace              string // id of its trace

	retryAfter string        // the header, as received
	restart    time.Duration // for which the next attempt had to wait until Idemstorm had started a process
}

// Classes are the actors' classes in order.
func (s Scenario) Classes() (out []string) {
	for _, actor := range s.Actors {
		out = append(out, actor.Class)
	}
	return out
}

// Names are the actors' names in order.
func (s Scenario) Names() (out []string) {
	for _, actor := range s.Actors {
		out = append(out, actor.Name)
	}
	return out
}
