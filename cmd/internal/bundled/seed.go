package bundled

import (
	"context"
	"errors"
	"fmt"
	"io"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// Seed creates users in the database of the bundled server, and prints them as JSON.
func Seed(ctx context.Context, stdout io.Writer, dsn string, spec orderserver.SeedSpec) error {
	url, err := DatabaseURL(dsn)
	if err != nil {
		return err
	}
	connecting, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	conn, err := pgx.Connect(connecting, url)
	if err != nil {
		return exitcode.With(verdict.ExitUnreachable, fmt.Errorf("connect to the database: %w", err))
	}
	result, err := orderserver.Seed(ctx, conn, spec)
	if err := errors.Join(err, conn.Close(ctx)); err != nil {
		return exitcode.With(verdict.ExitUnreachable, err)
	}
	return console.PrintJSON(stdout, result)
}
