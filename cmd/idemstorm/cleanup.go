package main

import (
	"fmt"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/bundled"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

func newCleanupCommand() *cobra.Command {
	var dsn, variant string
	var staleAfter time.Duration
	cmd := &cobra.Command{
		Use: "cleanup", Short: "Remove expired idempotency records; safe during live traffic", Args: cobra.NoArgs,
		Long: `Cleanup removes expired records from the bundled server's database in batches, and prints how many it removed. A million
records take some minutes. An expired record in flight is removed only if its claim is abandoned, as after a crash.
The server runs the same cleanup every night at 04:00 UTC.`,
		Example: `  idemstorm cleanup --dsn postgres://localhost/orders`,
		RunE: func(cmd *cobra.Command, _ []string) error {
			if staleAfter <= 0 {
				return exitcode.With(verdict.ExitUsage, fmt.Errorf("--stale-after: %v is not positive; give the server's value", staleAfter))
			}
			return bundled.WithPool(cmd.Context(), dsn, func(pool *pgxpool.Pool) error {
				parts, err := bundled.VariantParts(variant, pool, staleAfter)
				if err != nil {
					return err
				}
				n, err := idempotency.SweepAll(cmd.Context(), parts.Sweeper, pool, orderserver.SweepBatch)
				if err != nil {
					return err
				}
				_, err = fmt.Fprintf(cmd.OutOrStdout(), "cleanup: %d expired records removed\n", n)
				return err
			})
		},
	}
	dsnFlag(cmd, &dsn)
	cmd.Flags().StringVar(&variant, "variant", "", "use the cleanup of this broken variant (default: the correct server)")
	cmd.Flags().DurationVar(&staleAfter, "stale-after", idempotency.DefaultStaleAfter,
		"age at which a claim counts as abandoned; give the server's value")
	return cmd
}
