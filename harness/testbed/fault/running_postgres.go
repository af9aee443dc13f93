package fault

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// runningPostgres changes the condition of a database server that keeps running. Affected counts the errors of one SQLSTATE that the server has
// returned to clients, as found in its log.
type runningPostgres struct {
	cluster    *postgres.Cluster
	code       string // SQLSTATE
	begin, end func(ctx context.Context, s *runningPostgres) error

	admin        *pgx.Conn // from Inject until Heal
	before, felt int64     // errors returned
}

// onRunningPostgres makes the injector of a kind that changes the condition of the database server.
func onRunningPostgres(code string, begin, end func(context.Context, *runningPostgres) error) func(Spec, System) (Injector, error) {
	return func(_ Spec, w System) (Injector, error) {
		if w.Postgres == nil {
			return nil, errNotOurs
		}
		return &runningPostgres{cluster: w.Postgres, code: code, begin: begin, end: end}, nil
	}
}

var errNotOurs = errors.New("postgres: a server that was given with --dsn cannot be made to fail; remove --dsn")

// checkDatabaseFault is the Check of kinds that strike the database server, and with it every replica.
func checkDatabaseFault(s Spec) error {
	if s.Replica != 0 {
		return fmt.Errorf("replica: %d, but %s strikes all replicas at once; leave it out", s.Replica, s.Kind)
	}
	return nil
}

// Inject implements Injector. Once begun it is not interrupted when the run is stopped: the server might apply a cancelled change after Heal.
func (s *runningPostgres) Inject(ctx context.Context) (err error) {
	if err := ctx.Err(); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), injectWithin)
	defer cancel()
	if s.admin, err = s.connect(ctx); err != nil {
		return err
	}
	if err := s.begin(ctx, s); err != nil {
		return err
	}
	s.before, err = s.cluster.CountErrors(ctx, s.admin, s.code)
	return err
}

// Heal implements Injector.
func (s *runningPostgres) Heal(ctx context.Context) error {
	if s.admin == nil {
		return nil
	}
	defer func() { _ = s.admin.Close(context.WithoutCancel(ctx)) }()
	if err := s.end(ctx, s); err != nil {
		return err
	}
	after, err := s.cluster.CountErrors(ctx, s.admin, s.code)
	s.felt = after - s.before
	return err
}

// Hits implements Injector: errors that clients received.
func (s *runningPostgres) Hits() int64 { return s.felt }

// injectWithin bounds Inject. On a busy machine, taking some hundred connections lasts half a minute.
const injectWithin = time.Minute

// connect waits for a server that is still starting after an earlier fault.
func (s *runningPostgres) connect(ctx context.Context) (conn *pgx.Conn, err error) {
	var last error
	err = until(ctx, func(ctx context.Context) (bool, error) {
		conn, last = pgx.Connect(ctx, s.cluster.DSN("postgres"))
		return last == nil, nil
	})
	if err != nil {
		return nil, fmt.Errorf("reach the database server: %w: %w", err, last)
	}
	return conn, nil
}

// reconnect replaces the administrator's session if it was closed.
func (s *runningPostgres) reconnect(ctx context.Context) (err error) {
	if s.admin.IsClosed() {
		s.admin, err = s.connect(ctx)
	}
	return err
}

// pollEvery is the interval at which until checks its condition.
const pollEvery = 2 * time.Millisecond

// until calls check until it returns true or an error, or ctx ends.
func until(ctx context.Context, check func(context.Context) (bool, error)) error {
	tick := time.NewTicker(pollEvery)
	defer tick.Stop()
	for {
		done, err := check(ctx)
		if done || err != nil {
			return err
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}
