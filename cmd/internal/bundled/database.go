package bundled

import (
	"context"
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// connectTime limits how long a command tries to connect to the database.
const connectTime = 10 * time.Second

// DatabaseURL returns the value of --dsn, or else DATABASE_URL.
func DatabaseURL(flag string) (string, error) {
	if flag == "" {
		flag = os.Getenv("DATABASE_URL")
	}
	if flag == "" {
		return "", exitcode.With(verdict.ExitUsage, errors.New("no database: set DATABASE_URL or --dsn"))
	}
	return flag, nil
}

// WithPool connects to the database while use runs.
func WithPool(ctx context.Context, flag string, use func(*pgxpool.Pool) error) error {
	dsn, err := DatabaseURL(flag)
	if err != nil {
		return err
	}
	pool, err := pgxpool.New(ctx, dsn)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, fmt.Errorf("parse the database URL: %w", err))
	}
	defer pool.Close()
	connecting, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	if err := pool.Ping(connecting); err != nil {
		return exitcode.With(verdict.ExitUnreachable, fmt.Errorf("connect to the database: %w", err))
	}
	return exitcode.With(verdict.ExitUnreachable, use(pool))
}

// VariantParts returns the parts of a variant; "" is the reference.
func VariantParts(name string, pool *pgxpool.Pool, staleAfter time.Duration) (idempotency.Parts, error) {
	parts := idempotency.Reference(pool, pool, staleAfter)
	if name == "" {
		return parts, nil
	}
	v, err := zoo.Find(name)
	if err != nil {
		return parts, exitcode.With(verdict.ExitUsage, err)
	}
	return v.Parts(parts), nil
}
