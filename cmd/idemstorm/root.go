package main

import (
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness/probe/run"
)

// oneLine ends the id of a group whose commands the help only names.
const oneLine = "-in-one-line"

func init() { cobra.EnableCommandSorting = false } // the main jobs come first

func newRootCommand() *cobra.Command {
	root := &cobra.Command{
		Use:   "idemstorm",
		Short: "Test whether a service executes each operation at most once",
		Long: `Clients retry, and a retry can place a second order. Idemstorm sends retry storms, duplicate-key races, body mismatches
and store outages to your service, or to its bundled order server, and checks that each operation is executed at most
once. It also measures the latency of a claim, and writes HTML reports.

On Linux the service is sealed: it reaches none of your own stores and providers, and writes to a copy of your files.

Exit codes: 0 passed; 1 failed; 2 a mistake in the command or a file; 3 the server or its database did not start or
could not be reached; 4 a limit on latency or errors was exceeded; 5 no violation found, but a check could not finish.

For the guides and the reference, run: idemstorm help manual`,
		Example: `  idemstorm test --record "npm test" -- npm start   # in your project, once: it saves idemstorm.yaml
  idemstorm run --suite quick --p99 250ms           # races and outages for each route, with a limit on latency
  idemstorm bench claim --target idemstorm.yaml     # what the protection costs
  idemstorm test --curl "curl localhost/orders -H Idempotency-Key:1 -d item=book" --schema schema.sql -- npm start`,
		Version:       run.Version(),
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	for _, group := range []struct {
		id, title string
		commands  []*cobra.Command
	}{
		{"main", "Run scenarios, measure claim latency, and read reports:", []*cobra.Command{
			newRunCommand(), newBenchCommand(), newTestCommand(), newReportCommand(),
		}},
		{"further", "Further commands:", []*cobra.Command{
			newTargetCommand(), newAcceptCommand(), newCheckCommand(), newCompareCommand(), newScenariosCommand(),
			newExploreCommand(), newConformanceCommand(), newWorkerCommand(), newMergeCommand(),
		}},
		{"trust" + oneLine, "To test Idemstorm itself:", []*cobra.Command{newZooCommand(), newSoakCommand()}},
		{"server" + oneLine, "For the bundled order server:", append([]*cobra.Command{
			newServeCommand(), newMigrateCommand(), newSeedCommand(), newCleanupCommand(), newProviderCommand(),
		}, newUserCommands()...)},
	} {
		var names []string
		for _, cmd := range group.commands {
			cmd.GroupID, names = group.id, append(names, cmd.Name())
			root.AddCommand(cmd)
		}
		if strings.HasSuffix(group.id, oneLine) {
			group.title += " " + strings.Join(names, ", ")
		}
		root.AddGroup(&cobra.Group{ID: group.id, Title: group.title})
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
