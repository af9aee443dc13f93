package main

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/conform"
	"github.com/idemstorm/idemstorm/cmd/internal/conformance"
)

func newConformanceCommand() *cobra.Command {
	var f conform.Options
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
	flags.BoolVar(&f.Bundled, "bundled", false, "test the bundled order server, even if there is a target file")
	flags.StringVar(&f.Out, "out", "", "directory for index.html, conformance.json and badge.svg (default: none)")
	flags.StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	flags.BoolVar(&f.Quiet, "quiet", false, "print only the result")
	flags.BoolVar(&f.JSON, "json", false, "print the result as JSON (idemstorm help conformance.json)")
	addTargetFlags(cmd, &f.Selection)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		if len(args) == 1 && strings.Contains(args[0], "://") {
			request.URL = args[0]
		} else if len(args) == 1 {
			if f.File != "" {
				return fmt.Errorf("%s and %s are both target files; name one", f.File, args[0])
			}
			f.File = args[0]
		}
		return conform.Run(cmd.Context(), cmd.OutOrStdout(), f, request)
	}
	return cmd
}
