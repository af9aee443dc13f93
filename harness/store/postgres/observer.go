package pgstore

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/statement"
	"github.com/idemstorm/idemstorm/harness/store/step"
	"github.com/idemstorm/idemstorm/harness/wire"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// Observer lists the steps that pass its proxies, without holding them. It leaves out those that drivers and pools send to set up or test a connection.
type Observer struct {
	mu   sync.Mutex // guards seen
	seen []Observed
}

// Observed is one step that has passed.
type Observed struct {
	At   time.Time
	SQL  string // "" for a commit of its own
	step *pgwire.Step
}

// HidesRace tells whether other requests could come between the parts of a step, although no schedule can make them do so.
func (o Observed) HidesRace(catalog statement.Catalog) bool { return hidesRace(o.step, catalog) }

// Decide implements pgwire.Controller.
func (o *Observer) Decide(_ context.Context, step *pgwire.Step) wire.Action {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.seen = append(o.seen, Observed{time.Now(), step.SQL(), step})
	return wire.Action{}
}

// Ended implements pgwire.Controller.
func (*Observer) Ended(*pgwire.Step, pgwire.Outcome) {}

// Watch is for the harness itself. It observes the paths of the servers to PostgreSQL.
func (o *Observer) Watch(stores *store.Set) (err error) {
	for _, r := range stores.Routes() {
		if _, is := r.Path.(*Path); is && r.Process > 0 {
			err = errors.Join(err, r.SetController(nativeObserver{o}))
		}
	}
	return err
}

type nativeObserver struct{ *Observer }

func (o nativeObserver) Decide(ctx context.Context, s *step.Step) wire.Action {
	return o.Observer.Decide(ctx, s.Native.(*pgwire.Step))
}

func (nativeObserver) Ended(*step.Step, step.Outcome) {}

// Between returns the steps that have passed in a time.
func (o *Observer) Between(from, to time.Time) []Observed {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.DeleteFunc(slices.Clone(o.seen), func(s Observed) bool { return s.At.Before(from) || s.At.After(to) || Idle(s.step) })
}
