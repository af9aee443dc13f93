package fault

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"
	"golang.org/x/sync/errgroup"
)

// postgresConnectionsExhausted takes every connection slot, as another application with too many sessions would. It also ends the sessions of the
// servers under test: they would keep working otherwise. The slots reserved for superusers are taken as well.
var postgresConnectionsExhausted = Kind{
	Name:  "postgres-connections-exhausted",
	Story: "other clients take every connection of the database server: sessions are cut, and new ones refused (SQLSTATE 53300)",
	Sees:  "503 immediately",
	Holds: "endpoints that move money execute nothing; the pools fill again when there is room",
	Total: true,
	On:    onlyPostgres,
	Check: checkDatabaseFault,
	Injector: func(s Spec, w System) (Injector, error) {
		t := &slotHolder{}
		return onRunningPostgres(tooManyConnections, t.start, t.stop)(s, w)
	},
}

const (
	tooManyConnections = "53300"
	slotTakerName      = "idemstorm-crowd"

	slotsSQL    = `SELECT current_setting('max_connections')::int`
	countOwnSQL = `SELECT count(*) FROM pg_stat_activity WHERE application_name = $1`
	// Clients that reconnect at once would take the slots for as long as the machine is busy. So their databases are closed until all slots are taken.
	openOthersSQL = `UPDATE pg_database SET datallowconn = $1 WHERE datname <> current_database() AND NOT datistemplate`
	endOthers     = `
		SELECT count(pg_terminate_backend(pid)) FROM pg_stat_activity
		WHERE backend_type = 'client backend' AND application_name <> $1 AND pid <> pg_backend_pid()`
)

// dialers is how many connections are opened at a time: enough to be faster than clients that reconnect.
const dialers = 8

// slotHolder holds sessions that take the slots.
type slotHolder struct {
	mu       sync.Mutex
	sessions []*pgconn.PgConn
}

// start opens sessions, and ends those of others, until it has every slot but the administrator's.
func (t *slotHolder) start(ctx context.Context, s *runningPostgres) (err error) {
	config, err := pgconn.ParseConfig(s.cluster.DSN("postgres"))
	if err != nil {
		return fmt.Errorf("take the connection slots: %w", err)
	}
	config.RuntimeParams["application_name"] = slotTakerName
	var slots int
	if err := s.admin.QueryRow(ctx, slotsSQL).Scan(&slots); err != nil {
		return fmt.Errorf("count the connection slots: %w", err)
	}
	if _, err := s.admin.Exec(ctx, openOthersSQL, false); err != nil {
		return fmt.Errorf("close the databases of others: %w", err)
	}
	defer func() {
		if _, openErr := s.admin.Exec(ctx, openOthersSQL, true); openErr != nil {
			err = errors.Join(err, fmt.Errorf("open the databases of others: %w", openErr))
		}
	}()
	want := slots - 1
	return until(ctx, func(ctx context.Context) (bool, error) {
		if err := t.connect(ctx, config, want); err != nil {
			return false, fmt.Errorf("take the connection slots: %w", err)
		}
		if len(t.sessions) == want {
			return true, nil
		}
		if _, err := s.admin.Exec(ctx, endOthers, slotTakerName); err != nil {
			return false, fmt.Errorf("end the sessions of others: %w", err)
		}
		return false, nil
	})
}

// connect opens sessions until there are want of them or one is refused.
func (t *slotHolder) connect(ctx context.Context, config *pgconn.Config, want int) error {
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(dialers)
	var full atomic.Bool
	for range want - len(t.sessions) {
		group.Go(func() error {
			if full.Load() {
				return nil
			}
			conn, err := pgconn.ConnectConfig(ctx, config)
			if refused := (*pgconn.PgError)(nil); errors.As(err, &refused) && refused.Code == tooManyConnections {
				full.Store(true)
				return nil
			}
			if err != nil {
				return err
			}
			t.mu.Lock()
			t.sessions = append(t.sessions, conn)
			t.mu.Unlock()
			return nil
		})
	}
	return group.Wait()
}

// stop returns when the slots are free again.
func (t *slotHolder) stop(ctx context.Context, s *runningPostgres) error {
	for _, conn := range t.sessions {
		_ = conn.Close(ctx) // fails if the server has ended the session already
	}
	if err := s.reconnect(ctx); err != nil {
		return err
	}
	return until(ctx, func(ctx context.Context) (bool, error) {
		var left int
		if err := s.admin.QueryRow(ctx, countOwnSQL, slotTakerName).Scan(&left); err != nil {
			return false, fmt.Errorf("check whether the slots are free: %w", err)
		}
		return left == 0, nil
	})
}
