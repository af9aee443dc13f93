package main

import (
	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/probe/run"
)

func newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "idemstorm",
		Short: "Test whether a service executes each operation at most once",
		Long: `Idemstorm tests whether your service executes each operation at most once: a request with an Idempotency-Key, a
webhook, a form, or a message that is sent twice. It starts the service on a throwaway database, sends duplicates in
many orders of their statements, and makes statements fail. Then it compares what was committed with one execution.

On Linux the service is sealed: it reaches none of your own stores and providers, and writes to a copy of your files.

Exit codes: 0 passed; 1 failed; 2 a mistake in the command or a file; 3 the server or its database did not start or
could not be reached; 4 a limit on latency or errors was exceeded; 5 no violation found, but a check could not finish.

For the guides and the reference, run: idemstorm help manual`,
		Example: `  idemstorm test --curl "curl localhost/orders -H Idempotency-Key:1 -d item=book" --schema schema.sql -- npm start
  idemstorm test --message '{"id": "1", "amount": 5}' --queue transfers -- node worker.js
  idemstorm test                                  # again, from the saved idemstorm.yaml
  idemstorm run --suite quick --p99 250ms         # races and outages, with a limit on latency
  idemstorm bench claim --target idemstorm.yaml   # p50 and p99 of your service`,
		Version:       run.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	for _, group := range []struct {
		id, title string
		commands  []*cobra.Command
	}{
		{"own", "Test your service:", []*cobra.Command{newTestCommand(), newAcceptCommand(), newTargetCommand()}},
		{"test", "Run one kind of test:", []*cobra.Command{
			newRunCommand(), newExploreCommand(), newBenchCommand(), newWorkerCommand(), newConformanceCommand(), newScenariosCommand(),
		}},
		{"results", "Read the results:", []*cobra.Command{newReportCommand(), newCheckCommand(), newMergeCommand(), newCompareCommand()}},
		{"trust", "Test Idemstorm itself:", []*cobra.Command{newZooCommand(), newSoakCommand()}},
		{"server", "Use the bundled order server:", append([]*cobra.Command{
			newServeCommand(), newMigrateCommand(), newSeedCommand(), newCleanupCommand(), newProviderCommand(),
		}, newUserCommands()...)},
	} {
		root.AddGroup(&cobra.Group{ID: group.id, Title: group.title})
		for _, cmd := range group.commands {
			cmd.GroupID = group.id
			root.AddCommand(cmd)
		}
	}
	root.AddCommand(newManCommand())
	root.InitDefaultCompletionCmd()
	root.SetHelpCommand(newHelpCommand())
	root.InitDefaultHelpCmd()
	for _, cmd := range root.Commands() { // cobra's own commands have no examples
		if cmd.Name() == "completion" {
			cmd.Example = "  idemstorm completion bash > /etc/bash_completion.d/idemstorm"
			for _, shell := range cmd.Commands() {
				shell.Example = "  idemstorm completion " + shell.Name()
			}
		}
	}
	root.Flags().Bool("version", false, "print the version") // without the short form: -v means --verbose
	root.SetFlagErrorFunc(flagError)
	finish(root)
	return root
}
