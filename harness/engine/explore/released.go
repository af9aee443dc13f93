package explore

import (
	"context"
	"errors"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/store"
	callstore "github.com/idemstorm/idemstorm/harness/store/calls"
	mysqlstore "github.com/idemstorm/idemstorm/harness/store/mysql"
	otherstore "github.com/idemstorm/idemstorm/harness/store/other"
	pgstore "github.com/idemstorm/idemstorm/harness/store/postgres"
	redisstore "github.com/idemstorm/idemstorm/harness/store/redis"
	"github.com/idemstorm/idemstorm/harness/store/step"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
	mysqlwire "github.com/idemstorm/idemstorm/harness/wire/mysql"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
	rediswire "github.com/idemstorm/idemstorm/harness/wire/redis"
	turnwire "github.com/idemstorm/idemstorm/harness/wire/turn"
)

// This file serves programs that open their own proxies. It passes their steps on to the drivers, and to the one gate.

// storesAt makes a set of the servers that have an address.
func storesAt(ctx context.Context, postgresDSN, redisAddr, mysqlDSN string) *store.Set {
	set := new(store.Set)
	if postgresDSN != "" {
		attach(ctx, set, pgstore.Driver.Name, pgstore.At(pgstore.Options{DSN: postgresDSN}))
	}
	if redisAddr != "" {
		attach(ctx, set, redisstore.Driver.Name, redisstore.At(redisAddr))
	}
	if mysqlDSN != "" {
		attach(ctx, set, mysqlstore.Driver.Name, mysqlstore.At(mysqlDSN))
	}
	return set
}

func attach(ctx context.Context, set *store.Set, name string, s store.Store) {
	_, _ = set.Attach(ctx, store.Driver{}.Running(s), store.Spec{Name: name}) // fails only after Close
}

// first is the first store of a kind in a set, or else one that knows no server.
func first[S any](set *store.Set, unknown func(string) S) S {
	if set != nil {
		if found := store.Having[S](set); len(found) > 0 {
			return found[0]
		}
	}
	return unknown("")
}

// MemorySteps is the variable with a URL that a service calls before it uses memory that its requests share. The path says what comes next.
const MemorySteps = callstore.MemorySteps

// Observer lists the statements that pass its proxies to PostgreSQL, without holding them.
type Observer = pgstore.Observer

// Observed is one statement that has passed.
type Observed = pgstore.Observed

// ParseSent does nothing: statements are read as they arrive.
func (s *Stage) ParseSent() {}

// Gate makes a controller for one proxy to PostgreSQL. owner is the actor whose connections it sees, from 0, or Shared.
func (s *Stage) Gate(owner int) pgwire.Controller { return s.Process("", "", owner).Gate() }

// Gate makes a controller for one of the process's proxies to PostgreSQL.
func (p *Process) Gate() pgwire.Controller {
	at := func(dsn string) *pgstore.Store { return pgstore.At(pgstore.Options{DSN: dsn}) }
	return first(p.stage.stores, at).Translate(p.Controller())
}

// MySQLGate makes a controller for one proxy to MySQL. owner is the actor whose connections it sees, from 0, or Shared.
func (s *Stage) MySQLGate(owner int) mysqlwire.Controller {
	return s.Process("", "", owner).MySQLGate()
}

// MySQLGate makes a controller for one of the process's proxies to MySQL.
func (p *Process) MySQLGate() mysqlwire.Controller {
	return first(p.stage.stores, mysqlstore.At).Translate(p.Controller())
}

// RedisGate makes a controller for one proxy to Redis. owner is the actor whose connections it sees, from 0, or Shared.
func (s *Stage) RedisGate(owner int) rediswire.Controller {
	return s.Process("", "", owner).RedisGate()
}

// RedisGate makes a controller for one of the process's proxies to Redis.
func (p *Process) RedisGate() rediswire.Controller {
	return first(p.stage.stores, redisstore.At).Translate(p.Controller())
}

// KeepRedis remembers all keys of Redis, and returns a function that puts them back.
func (s *Stage) KeepRedis(ctx context.Context) (restore func(context.Context) error, err error) {
	if found := store.Having[*redisstore.Store](s.stores); len(found) > 0 {
		saved, err := found[0].Checkpoint(ctx)
		if err != nil {
			return nil, err
		}
		return func(ctx context.Context) error {
			defer saved.Close(ctx) // the caller has nothing to close
			_, err := saved.Rewind(ctx)
			return err
		}, saved.Close(ctx)
	}
	return func(context.Context) error { return nil }, nil
}

// StoreGate makes a controller for one proxy to a store whose protocol is followed by its turns only. owner is the actor whose connections it sees, from 0, or
// Shared. name is that of the store, and addr is where it listens.
func (s *Stage) StoreGate(owner int, name, addr string) turnwire.Controller {
	return s.Process("", "", owner).StoreGate(name, addr)
}

// StoreGate makes a controller for one of the process's proxies to such a store.
func (p *Process) StoreGate(name, addr string) turnwire.Controller {
	s := otherstore.At(store.Spec{Name: name, Addr: addr}, addr)
	attach(context.Background(), p.stage.stores, fmt.Sprint(name, " ", p.stage.gates), s) // for ExpireLocks
	return s.Translate(p.Controller())
}

// CallGate makes a controller for the calls of an actor's server to another service. owner is the actor, from 0, or Shared. service names the other
// service.
func (s *Stage) CallGate(owner int, service string) httpwire.Controller {
	return s.Process("", "", owner).CallGate(service)
}

// CallGate makes a controller for the calls of the process to another service.
func (p *Process) CallGate(service string) httpwire.Controller {
	return callstore.Translate(service, p.Controller())
}

// OpenOwnSteps connects to the stores of the servers, as in StageOptions. The caller must Close it.
func OpenOwnSteps(ctx context.Context, redis, mysql string) (o *OwnSteps, err error) {
	o = &OwnSteps{stores: storesAt(ctx, "", redis, mysql)}
	if err := prepare(ctx, o.stores); err != nil {
		return nil, errors.Join(err, o.Close())
	}
	return o, nil
}

// Close ends the connections.
func (o *OwnSteps) Close() error {
	if o.stores == nil {
		return nil
	}
	return o.stores.Close(context.Background())
}

// Includes tells whether a step belongs to a request. split says that the step writes and commits at once, so that its commit can be held apart (see
// wire.Action.SplitSync).
func (o *OwnSteps) Includes(native *pgwire.Step) (own, split bool) {
	s := &step.Step{}
	pgstore.Analyse(native, s)
	own = o.IncludesStep(context.Background(), s)
	return own, own && s.Splits
}

// IncludesMySQL tells whether a statement in MySQL belongs to a request.
func (o *OwnSteps) IncludesMySQL(native *mysqlwire.Step) bool {
	return o.IncludesStep(context.Background(), first(o.stores, mysqlstore.At).Describe(native))
}

// IncludesRedis tells whether a command to Redis belongs to a request, and how people write it.
func (o *OwnSteps) IncludesRedis(ctx context.Context, command *rediswire.Command) (text string, own bool) {
	s := first(o.stores, redisstore.At).Describe(command)
	own = o.IncludesStep(ctx, s)
	return s.Text, own
}

// IncludesOther tells whether a request to another store belongs to a request of a client, and how people write it.
func (o *OwnSteps) IncludesOther(request *turnwire.Request) (text string, own bool) {
	return request.Form, o.IncludesStep(context.Background(), &step.Step{Form: request.Form, Setup: request.Setup})
}

// WaitingInMySQL is the number of sessions that wait for a lock there. Without an answer, nobody is known to wait.
func (o *OwnSteps) WaitingInMySQL(ctx context.Context) (n int) {
	if o.stores != nil {
		for _, s := range store.Having[*mysqlstore.Store](o.stores) {
			n, _ = s.Waiting(ctx)
		}
	}
	return n
}
