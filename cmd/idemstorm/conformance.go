package main

import (
	"errors"
	"fmt"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/conformance"
	"github.com/idemstorm/idemstorm/harness/loadgen"
	"github.com/idemstorm/idemstorm/harness/tempdir"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports"
)

func newConformanceCommand() *cobra.Command {
	var f runFlags
	var request conformance.Request
	cmd := &cobra.Command{
		Use:   "conformance [URL | TARGET.yaml]",
		Short: "Test a service against the IETF draft of the Idempotency-Key header",
		Long: `Conformance tests each requirement of ` + conformance.Draft + `. It sends keys in
several forms, retries, simultaneous duplicates, and other payloads with a used key. It prints one row for each requirement, and --out writes
a page and a badge.

With a target file (idemstorm help target-file) it counts executions in your database. For a URL it sees only the answers: two ids for one key are
two executions. It creates a few hundred payments, orders or whatever the endpoint creates, so use a test service.

Exit codes: 0 the service conforms; 1 a MUST failed; 2 a mistake in the command or a file; 3 the service did not start or could not be reached;
5 a MUST could not be tested. A SHOULD that failed does not change the exit code.`,
		Example: `  idemstorm conformance my-service.yaml --out conformance
  idemstorm conformance http://localhost:8080/payments --body '{"amount": 1}' -H 'Authorization: Bearer test'`,
		Args: cobra.MaximumNArgs(1),
	}
	flags := cmd.Flags()
	flags.StringVar(&request.Method, "method", "POST", "method of the request to a URL")
	flags.StringVar(&request.Body, "body", "", "body of the request to a URL; {{unique}} stands for a new value for each key (default: no body)")
	flags.StringVar(&request.OtherBody, "other-body", "", "another valid body, to send with a used key (default: --body with another number)")
	flags.StringArrayVarP(&request.Headers, "header", "H", nil, "header of the request to a URL, such as 'Authorization: Bearer test' (default: none)")
	flags.StringVar(&f.out, "out", "", "directory for index.html, conformance.json and badge.svg (default: none)")
	flags.StringVar(&f.pgBin, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.BoolVar(&f.quiet, "quiet", false, "print only the result")
	flags.BoolVar(&f.json, "json", false, "print the result as JSON (idemstorm help conformance.json)")
	f.targetFlags.add(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 1 && strings.Contains(args[0], "://") {
			request.URL = args[0]
		} else if len(args) == 1 {
			if f.file != "" {
				return fmt.Errorf("%s and %s are both target files; name one", f.file, args[0])
			}
			f.file = args[0]
		}
		return f.conformance(cmd, request)
	}
	return cmd
}

func (f runFlags) conformance(cmd *cobra.Command, request conformance.Request) (err error) {
	ctx, w := cmd.Context(), cmd.OutOrStdout()
	if request.URL == "" {
		f.takeDefault()
		err = f.load()
	} else if f.target, err = request.Target(); err == nil {
		loadedTarget.Store(&f.target)
		err = f.target.CheckOwnHosts(f.owned)
	}
	if err != nil {
		return exitWith(verdict.ExitUsage, err)
	}
	tidy, err := makeResultsDir(f.out, f.target)
	if err != nil {
		return err
	}
	defer tidy()
	if request.URL+f.file == "" {
		announceBundled(w, false, f.quiet || f.json)
	}
	postgres, err := f.openPostgres(ctx)
	if err != nil {
		return stoppedOr(ctx, unreachable(err))
	}
	dir, err := tempdir.New("idemstorm-conformance-")
	if err != nil {
		return errors.Join(fmt.Errorf("create a directory for the runs: %w", err), postgres.Close())
	}
	show := newProgress(f.quiet || f.json)
	options := conformance.Options{
		Target: f.target, Seed: newSeed(), Dir: dir.Path, Progress: func(scenario string) harness.Progress { return named{show, scenario} },
	}
	if len(f.target.LoadHosts()) > 0 {
		options.Limits = loadgen.Limits{Rate: f.rate, Total: f.total}
	}
	result, err := conformance.Run(ctx, postgres, options)
	if request.URL != "" && errors.Is(err, harness.ErrTargetFile) {
		err = fmt.Errorf("%w; for a URL, these are --body, --header and --method", err)
	}
	if err = errors.Join(err, postgres.Close(), dir.Remove()); err != nil {
		return stoppedOr(ctx, unreachable(err))
	}
	if f.out != "" {
		err = reports.SaveConformance(f.out, result)
	}
	switch {
	case f.json:
		err = errors.Join(err, printJSON(w, result))
	case f.quiet:
		fmt.Fprintln(w, result.Sentence())
	default:
		err = errors.Join(err, reports.WriteConformanceText(w, terminal(), result))
		if f.out != "" {
			fmt.Fprintf(w, "\nReport: %s\n", filepath.Join(f.out, reports.IndexFile))
		}
	}
	if err == nil && result.Exit() != verdict.ExitHeld {
		err = exitWith(result.Exit(), errShown)
	}
	return err
}
