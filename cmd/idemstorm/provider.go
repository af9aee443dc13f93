package main

import (
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/provider/payment"
)

func newProviderCommand() *cobra.Command {
	var options payment.Options
	var delay time.Duration
	cmd := &cobra.Command{
		Use:   "serve-provider",
		Short: "Run the simulated payment provider",
		Long: `Serve-provider runs the payment provider that the bundled server's checkout calls. It prints its URL and runs until SIGTERM.
It keeps all charges in --dir/ledger.jsonl. PUT /v1/behaviour changes delay and failures at run time; GET /v1/charges returns the charges.`,
		Example: `  idemstorm serve-provider --addr 127.0.0.1:8090 --dir ledger
  idemstorm serve-provider --dir ledger --delay 200ms --fail-every 10 --fail-after-acting`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			options.Behaviour.DelayMillis = delay.Milliseconds()
			p, err := payment.Start(cmd.Context(), options)
			if err != nil {
				return err
			}
			fmt.Fprintln(cmd.OutOrStdout(), p.URL())
			<-cmd.Context().Done()
			return p.Close()
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&options.Dir, "dir", "provider", "directory of the ledger, created if missing")
	flags.StringVar(&options.Addr, "addr", "127.0.0.1:8090", "address to listen on; port 0 selects a free port")
	flags.DurationVar(&delay, "delay", 0, "delay of each charge (default: none)")
	flags.IntVar(&options.Behaviour.FailEvery, "fail-every", 0, "answer every n-th charge with 500 (default: none)")
	flags.Float64Var(&options.Behaviour.FailRate, "fail-rate", 0, "answer this share of charges, 0 to 1, with 500 (default: none)")
	flags.Uint64Var(&options.Behaviour.Seed, "seed", 0, "seed of --fail-rate (default 0)")
	flags.BoolVar(&options.Behaviour.FailAfterActing, "fail-after-acting", false, "charge before failing")
	flags.BoolVar(&options.Behaviour.NoDedup, "no-dedup", false, "ignore the Idempotency-Key")
	return cmd
}
