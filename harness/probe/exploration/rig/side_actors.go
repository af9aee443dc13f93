package rig

import (
	"context"
	"errors"
	"fmt"

	"github.com/jackc/pgx/v5"
)

// sideActors are the connections of what some cases do before or beside their requests.
type sideActors struct {
	Aside      *pgx.Conn // past the proxies; changes rows between schedules
	Clock      *pgx.Conn // of the actor "time"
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
	command, dsn, err := x.Bed.OpenSidePath(ctx, x.Opts.Requests+1, x.ServerCount()+1)
	if err != nil {
		return err
	}
	a.CommandDSN = dsn
	if err := command.SetController(x.Stage.Process("", "", x.Opts.Requests).Controller()); err != nil {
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
