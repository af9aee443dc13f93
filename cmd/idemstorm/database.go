package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// connectTime limits how long a command tries to connect to the database.
const connectTime = 10 * time.Second

// dsnFlag adds --dsn to a command. databaseURL returns its value, or DATABASE_URL.
func dsnFlag(cmd *cobra.Command, dsn *string) {
	cmd.Flags().StringVar(dsn, "dsn", "", "PostgreSQL URL (default $DATABASE_URL)")
}

func databaseURL(flag string) (string, error) {
	if flag == "" {
		flag = os.Getenv("DATABASE_URL")
	}
	if flag == "" {
		return "", exitWith(exitUsage, errors.New("no database: set DATABASE_URL or --dsn"))
	}
	return flag, nil
}

// withPool connects to the database while use runs.
func withPool(ctx context.Context, flag string, use func(*pgxpool.Pool) error) error {
	dsn, err := databaseURL(flag)
	if err != nil {
		return err
	}
	pool, err := pgxpool.New(ctx, dsn)
	if err != nil {
		return exitWith(exitUsage, fmt.Errorf("parse the database URL: %w", err))
	}
	defer pool.Close()
	connecting, cancel := context.WithTimeout(ctx, connectTime)
	defer cancel()
	if err := pool.Ping(connecting); err != nil {
		return exitWith(exitUnreachable, fmt.Errorf("connect to the database: %w", err))
	}
	return exitWith(exitUnreachable, use(pool))
}

// variantParts returns the parts of a variant; "" is the reference.
func variantParts(name string, pool *pgxpool.Pool, staleAfter time.Duration) (idempotency.Parts, error) {
	parts := idempotency.Reference(pool, pool, staleAfter)
	if name == "" {
		return parts, nil
	}
	v, err := zoo.Find(name)
	if err != nil {
		return parts, exitWith(exitUsage, err)
	}
	return v.Parts(parts), nil
}

func printJSON(w io.Writer, v any) error {
	encoder := json.NewEncoder(w)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(v); err != nil {
		return fmt.Errorf("print result: %w", err)
	}
	return nil
}
