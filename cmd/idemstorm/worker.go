package main

import (
	"errors"
	"fmt"
	"log"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/harness/workers/queue"
)

func newWorkerCommand() *cobra.Command {
	var queueURL string
	var binDir string
	var named targetfile.Selection
	cmd := &cobra.Command{
		Use: "worker [TARGET.yaml]", Short: "Run schedules or send load for a queue, on another machine", Args: cobra.MaximumNArgs(1),
		Long: `Worker takes work from a queue: for "explore --queue" it runs schedules on servers of its own, and for "run --queue" it sends load.
After SIGTERM it has four seconds for its current part. Then it gives the schedules back, or hands in the load sent so far, and exits.

Start one worker for each core, on any number of machines. For examples, see idemstorm help guides/scenarios.

The queue is a PostgreSQL database that all machines reach directly, without a pooler. All machines need the same version of Idemstorm
and the same target file. If a worker dies during an exploration, another one runs its schedules. If it dies while it sends load, the others
send the whole scenario once more, with new keys. Without others, the run ends with exit code 3. A worker logs its work to stderr.

Exit codes: 0 ended by a signal; 2 a mistake in the command, or another version or target file than explore has; 3 the queue was lost.`,
		Example: `  idemstorm worker --queue postgres://idemstorm@queue.internal/idemstorm orders.yaml`,
		RunE: func(cmd *cobra.Command, args []string) error {
			rest, err := named.TakeArgument(args)
			if err != nil {
				return err
			}
			if len(rest) > 0 {
				return fmt.Errorf("%s: not a target file; its name ends in .yaml or .yml", rest[0])
			}
			if named.TakeDefault(); named.File != "" {
				cmd.PrintErrln("target file:", named.File)
			} else {
				targetfile.AnnounceBundled(cmd.ErrOrStderr(), false, false)
			}
			if err := named.Load(); err != nil {
				return err
			}
			logged := log.New(cmd.ErrOrStderr(), "worker: ", log.LstdFlags|log.Lmsgprefix)
			err = workers.Work(cmd.Context(), queueURL, rig.Options{Target: named.Target, BinDir: binDir}, logged)
			if errors.Is(err, queue.ErrRefused) {
				return exitcode.With(verdict.ExitUsage, err)
			}
			return exitcode.With(verdict.ExitUnreachable, err)
		},
	}
	addUnguardedFlag(cmd)
	cmd.Flags().StringVar(&named.File, "target", "", "target file of the server to explore, see idemstorm help target-file (default: idemstorm.yaml, else the bundled server)")
	cmd.Flags().StringVar(&queueURL, "queue", "", "PostgreSQL URL of the queue, the same as for explore --queue or run --queue")
	if err := cmd.MarkFlagRequired("queue"); err != nil {
		panic(err)
	}
	cmd.Flags().StringVar(&binDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	return cmd
}
