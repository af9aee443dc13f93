// Package bundled starts the bundled order server, and connects the other commands of that server to its database.
package bundled

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"os"
	"strconv"
	"time"

	"github.com/google/renameio/v2"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/orderserver"
	"github.com/idemstorm/idemstorm/target/zoo"
)

// ServeOptions are the flags of `serve` that are not fields of the server's configuration.
type ServeOptions struct {
	Addr, AddrFile, Variant, Strategy, LogLevel string
	TTL                                         map[string]string
	Disposable                                  bool
}

// complete adds the settings from the environment, and from the flags that need parsing.
func (f ServeOptions) complete(cfg orderserver.Config) (orderserver.Config, error) {
	var err error
	if cfg.DatabaseURL, err = DatabaseURL(cfg.DatabaseURL); err != nil {
		return cfg, err
	}
	cfg.StoreURL = os.Getenv("IDEMPOTENCY_DATABASE_URL")
	cfg.AdminToken = os.Getenv("ADMIN_TOKEN")
	cfg.ProviderURL = os.Getenv("PAYMENT_PROVIDER_URL")
	middleware, err := readFlag("FLAG_IDEMPOTENCY_MIDDLEWARE", true)
	if err != nil {
		return cfg, err
	}
	cfg.MiddlewareOff = !middleware
	if cfg.OrdersDisabled, err = readFlag("MBT_NEW_ORDERS_DISABLED", false); err != nil {
		return cfg, err
	}
	if cfg.ServerTiming, err = readFlag("IDEMSTORM_SERVER_TIMING", false); err != nil {
		return cfg, err
	}
	cfg.TTL = map[string]time.Duration{}
	for endpoint, value := range f.TTL {
		if cfg.TTL[endpoint], err = time.ParseDuration(value); err != nil {
			return cfg, fmt.Errorf("--ttl of %q: %w", endpoint, err)
		}
	}
	if cfg.Strategy, err = idempotency.FindStrategy(cmp.Or(f.Strategy, idempotency.Strategies[0].Name)); err != nil {
		return cfg, err
	}
	if cfg.Strategy.Redis {
		cfg.RedisAddr = os.Getenv(zoo.RedisAddressVariable)
	}
	if f.Variant != "" {
		v, err := zoo.Find(f.Variant)
		if err != nil {
			return cfg, err
		}
		if v.Prepare != nil && !f.Disposable {
			return cfg, fmt.Errorf("--variant %s: it changes the schema for good, and the right server would then execute keys twice; use a database of its own, and add --disposable-database", f.Variant)
		}
		cfg.Parts, cfg.Prepare = v.Parts, v.Prepare
	}
	var level slog.Level
	if err := level.UnmarshalText([]byte(f.LogLevel)); err != nil {
		return cfg, fmt.Errorf("log level %q is none of debug, info, warn, error", f.LogLevel)
	}
	cfg.Log = slog.New(slog.NewJSONHandler(os.Stderr, &slog.HandlerOptions{Level: level}))
	return cfg, nil
}

// readFlag reads a variable as strconv.ParseBool does, and also accepts on and off.
func readFlag(name string, fallback bool) (bool, error) {
	switch value := os.Getenv(name); value {
	case "":
		return fallback, nil
	case "on":
		return true, nil
	case "off":
		return false, nil
	default:
		b, err := strconv.ParseBool(value)
		if err != nil {
			return false, fmt.Errorf("%s=%q is neither true nor false", name, value)
		}
		return b, nil
	}
}

// Serve runs one replica until the context ends.
func Serve(ctx context.Context, stderr io.Writer, f ServeOptions, cfg orderserver.Config) error {
	cfg, err := f.complete(cfg)
	if err != nil {
		return exitcode.With(verdict.ExitUsage, err)
	}
	if !f.Disposable { // a test has set up its own database, and may hold or count every statement
		if missing := missingSetup(ctx, cfg.DatabaseURL); missing != "" {
			fmt.Fprintln(stderr, "idemstorm: warning: "+missing)
		}
	}
	server, err := orderserver.New(ctx, cfg)
	if err != nil {
		return exitcode.With(verdict.ExitUnreachable, err)
	}
	defer server.Close()
	ln, err := net.Listen("tcp", f.Addr)
	if err != nil {
		return exitcode.With(verdict.ExitUnreachable, fmt.Errorf("listen: %w", err))
	}
	addr := ln.Addr().String()
	if f.AddrFile != "" {
		if err := renameio.WriteFile(f.AddrFile, []byte(addr), 0o644); err != nil { // a reader never sees half an address
			return exitcode.With(verdict.ExitUnreachable, fmt.Errorf("write address: %w", err))
		}
	}
	cfg.Log.Info("serving", "addr", addr, "variant", f.Variant)
	return exitcode.With(verdict.ExitUnreachable, server.Serve(ctx, ln))
}
