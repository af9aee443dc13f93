package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/tempdir"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

func newTargetCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "target",
		Short: "Create and check a target file, which describes your own server",
		Long: `A target file says how to start your service and which request to send (idemstorm help target-file). "target init" creates one, and
"target check" tries it with a few requests.`,
		Example: `  idemstorm target init --openapi api.yaml --operation placeOrder --out my-service.yaml
  idemstorm target check my-service.yaml`,
	}
	cmd.AddCommand(newTargetCheckCommand(), newTargetInitCommand())
	return cmd
}

func newTargetCheckCommand() *cobra.Command {
	var f runFlags
	var locks, write bool
	cmd := &cobra.Command{
		Use:   "check [FILE]",
		Short: "Check a target file with a few requests",
		Long: `Check reads a target file (idemstorm help target-file) and starts the server, or connects to the running one. It sends one request with a new key,
repeats it, and reads the evidence. Then it prints what one request changes, what fails, and what run and explore will check.
A running service executes these requests, so it gets a few real orders. Without FILE it reads idemstorm.yaml or idemstorm.yml.

Exit codes: 0 everything works; 2 the file is invalid or does not fit the service; 3 the service or its database did not start or could not be
reached; 5 something fails, so a test run would be inconclusive.`,
		Example: `  idemstorm target check my-service.yaml
  idemstorm target check my-service.yaml --lock-lifetime`,
		Args: cobra.MaximumNArgs(1),
	}
	f.addOwnHostsFlag(cmd)
	cmd.Flags().StringVar(&f.pgBin, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	cmd.Flags().BoolVar(&locks, "lock-lifetime", false, "also measure lock_lifetime: how long a key stays locked after its request has stopped (takes up to 70 s)")
	cmd.Flags().BoolVar(&write, "write", false, "add the proposed declarations and the stores that were found to the file; its comments stay")
	cmd.RunE = func(cmd *cobra.Command, args []string) (err error) {
		ctx, w := cmd.Context(), cmd.OutOrStdout()
		if len(args) > 0 {
			f.file = args[0]
		}
		if f.takeDefault(); f.file == "" {
			return errors.New("there is no idemstorm.yaml here; name a target file, or create one with: idemstorm target init --out idemstorm.yaml")
		}
		if err := f.load(); err != nil {
			return exitWith(verdict.ExitUsage, err)
		}
		fmt.Fprintf(w, "✓ %s: all fields are valid\n", f.file)
		postgres, err := f.openPostgres(ctx)
		if err != nil {
			return unreachable(err)
		}
		defer func() { err = errors.Join(err, postgres.Close()) }()
		folder, err := tempdir.New("idemstorm-target-")
		if err != nil {
			return fmt.Errorf("create a directory for the server's log: %w", err)
		}
		dir, failed, broken := folder.Path, false, false
		hasLateStore := func() bool { return len(f.target.FoundStores()) > 0 }
		checking, stop := context.WithCancel(ctx)
		say := func(r harness.CheckNote) {
			if hasLateStore() { // the check was planned without it, so the note may be untrue
				stop()
				return
			}
			failed, broken = failed || r.Kind == harness.Fails, broken || r.Kind == harness.Broken
			fmt.Fprintln(w, map[harness.CheckNoteKind]string{harness.Works: "✓", harness.Fails: "✗", harness.Unjudged: "–", harness.Conflicts: "–", harness.Broken: "!"}[r.Kind], printable(r.Text))
		}
		pulse.Enter("check")
		proposals, err := harness.CheckAndPropose(checking, postgres, f.target, dir, say)
		stop()
		if hasLateStore() && ctx.Err() == nil {
			if err := folder.Remove(); err != nil {
				return err
			}
			if !write {
				fmt.Fprintf(w, "The target file lacks a store. To add it and go on: idemstorm target check %s --write\n", harness.Quote(f.file))
				return exitWith(verdict.ExitInconclusive, errShown)
			}
			if err := f.saveStores(w); err != nil {
				return exitWith(verdict.ExitUsage, err)
			}
			return cmd.RunE(cmd, args)
		}
		if err == nil && locks && !failed {
			var remark harness.CheckNote
			if remark, err = harness.MeasureLockLifetime(ctx, postgres, f.target, dir); err == nil {
				say(remark)
			}
		}
		// After a failure, the directory remains if it has a log.
		if err != nil {
			logs, unread := os.ReadDir(dir)
			if hasLog := unread != nil || slices.ContainsFunc(logs, func(e fs.DirEntry) bool {
				info, err := e.Info()
				return err != nil || info.Size() > 0
			}); hasLog && ctx.Err() == nil {
				return errors.Join(unreachable(fmt.Errorf("%w (logs: %s)", err, dir)), folder.Keep())
			}
			return errors.Join(unreachable(err), folder.Remove())
		}
		if failed {
			fmt.Fprintf(w, "The target file does not fit the service yet. See the service's log in %s.\n", dir)
			return exitWith(verdict.ExitInconclusive, cmp.Or(folder.Keep(), errShown))
		}
		if len(proposals) > 0 && !write {
			fmt.Fprintf(w, "To add the proposed lines: idemstorm target check %s --write\n", harness.Quote(f.file))
		} else if len(proposals) > 0 {
			if err := harness.Declare(f.file, proposals); err != nil {
				return exitWith(verdict.ExitUsage, errors.Join(err, folder.Remove()))
			}
			fmt.Fprintf(w, "Added the proposed lines to %s. They decide verdicts, so check that they are true.\n", f.file)
		}
		next := "idemstorm test " + harness.Quote(f.target.PathArgument())
		if len(f.target.LoadHosts()) > 0 {
			next = "idemstorm run " + harness.Quote(f.target.PathArgument())
		}
		works := "The target file works."
		if broken {
			works = "The target file works, but the service breaks a rule: see the line with an exclamation mark."
		}
		fmt.Fprintln(w, works, "Next:", next)
		return folder.Remove()
	}
	return cmd
}
