package main

import (
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/bundled"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

func newServeCommand() *cobra.Command {
	var (
		f   bundled.ServeOptions
		cfg orderserver.Config
	)
	cmd := &cobra.Command{
		Use: "serve", Short: "Run one replica of the bundled server", Args: cobra.NoArgs,
		Long: `Serve runs one replica of the bundled server until SIGTERM. A new database first needs "idemstorm migrate up" and "idemstorm seed".

Environment: DATABASE_URL, IDEMPOTENCY_DATABASE_URL (default: the same), FLAG_IDEMPOTENCY_MIDDLEWARE (default true),
MBT_NEW_ORDERS_DISABLED (default false), ADMIN_TOKEN (enables /admin/flags and /admin/clock), PAYMENT_PROVIDER_URL,
IDEMSTORM_REDIS_ADDR (host:port, for strategies and variants that use Redis),
IDEMSTORM_SERVER_TIMING (default false; answers tell the time of the claim in the header Server-Timing).`,
		Example: `  idemstorm serve --dsn postgres://localhost/orders
  idemstorm serve --addr 127.0.0.1:0 --addr-file addr --variant no-fence`,
	}
	flags := cmd.Flags()
	flags.StringVar(&f.Addr, "addr", "127.0.0.1:8080", "address to listen on; port 0 selects a free port")
	flags.StringVar(&f.AddrFile, "addr-file", "", "write the address to this file when the server is ready (default: no file)")
	flags.StringVar(&f.Variant, "variant", "", "run this broken variant (default: the correct server)")
	flags.BoolVar(&f.Disposable, "disposable-database", false, "with --variant: allow changes to the schema that break other servers on this database")
	flags.StringVar(&f.Strategy, "strategy", "", "how to reserve a key (default: the first): "+strings.Join(contract.StrategyNames(), ", "))
	flags.StringVar(&f.LogLevel, "log-level", "info", "debug, info, warn or error")
	flags.StringToStringVar(&f.TTL, "ttl", nil, `lifetime of an endpoint's records, e.g. "POST /api/trading/orders=1h" (default: set by the contract)`)
	dsnFlag(cmd, &cfg.DatabaseURL)
	flags.DurationVar(&cfg.StaleAfter, "stale-after", 30*time.Second, "age at which a claim counts as abandoned")
	flags.DurationVar(&cfg.RequestDeadline, "request-deadline", 2*time.Second, "longest time that a request waits for the database")
	flags.DurationVar(&cfg.HandlerDelay, "handler-delay", 0, "delay of the handlers that use keys, before their transaction (default: none)")
	flags.DurationVar(&cfg.ClockOffset, "clock-offset", 0, "error of this server's clock, for tests (default: none)")
	flags.DurationVar(&cfg.CleanupEvery, "cleanup-every", 0, "also remove expired records in this interval (default: only nightly)")
	flags.IntVar(&cfg.PoolSize, "pool-size", 12, "maximum database connections of the handlers")
	flags.IntVar(&cfg.StorePoolSize, "store-pool-size", 6, "maximum database connections of the key store")
	flags.StringVar(&cfg.Isolation, "isolation", "", "read committed, repeatable read or serializable (default: set by the database)")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		return bundled.Serve(cmd.Context(), cmd.ErrOrStderr(), f, cfg)
	}
	return cmd
}
