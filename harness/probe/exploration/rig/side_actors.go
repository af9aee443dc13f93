package rig

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	pgwire "github.com/idemstorm/idemstorm/harness/wire/postgres"
)

// sideActors are the connections of what some cases do before or beside their requests.
type sideActors struct {
	Aside      *pgx.Conn     // past the proxies; changes rows between schedules
	Clock      *pgx.Conn     // of the actor "time"
	command    *pgwire.Proxy // between maintenance commands and the database
	CommandDSN string
}

func (a *sideActors) open(ctx context.Context, x *system) (err error) {
	database, err := x.Bed.NeedDatabase(ctx)
	if err != nil {
		return err
	}
	if a.Aside, err = pgx.Connect(ctx, database.DSN); err != nil {
		return fmt.Errorf("connect past the proxies: %w", err)
	}
	if a.command, a.CommandDSN, err = x.Bed.OpenPath(ctx, x.Opts.Requests+1); err != nil {
		return err
	}
	x.Bed.Paths = append(x.Bed.Paths, fault.Path{Target: fault.Database, Replica: x.ServerCount() + 1, Proxy: a.command})
	if err := a.command.SetController(x.Stage.Gate(x.Opts.Requests)); err != nil {
		return err
	}
	if a.Clock, err = pgx.Connect(ctx, a.CommandDSN); err != nil {
		return fmt.Errorf("connect the clock: %w", err)
	}
	return nil
}

func (a *sideActors) close(ctx context.Context) (err error) {
	for _, conn := range []*pgx.Conn{a.Clock, a.Aside} {
		if conn != nil {
			err = errors.Join(err, conn.Close(ctx))
		}
	}
	return err
}
