package exploration

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/internal/testbed/fault"
	pgwire "github.com/idemstorm/idemstorm/harness/internal/wire/postgres"
)

// sideActors are the connections of what some cases do before or beside their requests.
type sideActors struct {
	aside      *pgx.Conn     // past the proxies; changes rows between schedules
	clock      *pgx.Conn     // of the actor "time"
	command    *pgwire.Proxy // between maintenance commands and the database
	commandDSN string
	erased     int // users that were erased so far
}

func (a *sideActors) open(ctx context.Context, x *system) (err error) {
	database, err := x.bed.NeedDatabase(ctx)
	if err != nil {
		return err
	}
	if a.aside, err = pgx.Connect(ctx, database.DSN); err != nil {
		return fmt.Errorf("connect past the proxies: %w", err)
	}
	if a.command, a.commandDSN, err = x.bed.OpenPath(ctx, x.opts.Requests+1); err != nil {
		return err
	}
	x.bed.Paths = append(x.bed.Paths, fault.Path{Target: fault.Database, Replica: x.processes() + 1, Proxy: a.command})
	if err := a.command.SetController(x.stage.Gate(x.opts.Requests)); err != nil {
		return err
	}
	if a.clock, err = pgx.Connect(ctx, a.commandDSN); err != nil {
		return fmt.Errorf("connect the clock: %w", err)
	}
	return nil
}

func (a *sideActors) close(ctx context.Context) (err error) {
	for _, conn := range []*pgx.Conn{a.clock, a.aside} {
		if conn != nil {
			err = errors.Join(err, conn.Close(ctx))
		}
	}
	return err
}
