package main

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/draft"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/testrun"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/stages"
)

func newTestCommand() *cobra.Command {
	var f testrun.Options
	cmd := &cobra.Command{
		Use:   "test [TARGET.yaml | --listen -- COMMAND… | --record LINE -- COMMAND… | --curl LINE -- COMMAND…]",
		Short: "Test your service, and give one verdict",
		Long: `Test checks the target file, runs two duplicates in the orders of their statements that can differ, and tries one
failure of each kind between any two commits or calls. It also races different requests, and varies the request under a
used key. --thorough adds more failures and the long scenarios. It stops when it finds doubled or lost work
(idemstorm help guides/test).

It reads idemstorm.yaml or the named target file. Without a file, give it a request as a curl line, and after -- the
command that starts your service. The command gets a port in PORT, and a throwaway database in DATABASE_URL.
Throwaway stores also answer at the addresses that it already uses. The line is never run, and the request goes only to
that service, whatever host the line names.

With --record it runs your own tests once, on such stores, and gives a verdict for each route that they call
(idemstorm help api). A file with several endpoints gets one for each, too.

With --listen you use the application yourself, in a browser or Postman, and press Enter. Later tests play those clicks.

At a terminal, it asks what it cannot tell by itself, and writes the answers into the target file. Elsewhere it prints
the questions and goes on; "idemstorm check --accept DIR" then writes the recommended lines, and gives the new verdict.

Exit codes: 0 passed; 1 failed; 2 a mistake in the command or a file; 3 the server or its database did not start;
5 no violation found, but a question is open or a stage could not finish.`,
		Example: `  idemstorm test --listen --data dev -- python manage.py runserver
  idemstorm test --record "npm test" -- npm start
  idemstorm test --curl "curl localhost/orders -H Idempotency-Key:1 -d item=book" --schema schema.sql -- npm start
  idemstorm test --message '{"id": "1", "amount": 5}' --queue transfers -- node worker.js
  idemstorm test
  idemstorm test shop.yaml --all --time 10m --out found`,
		RunE: func(cmd *cobra.Command, args []string) error {
			if err := takeTarget(cmd, &f, args); err != nil {
				return exitcode.With(verdict.ExitUsage, err)
			}
			if cmd.Flags().Changed("export") {
				return testrun.Export(cmd.Context(), cmd.OutOrStdout(), f)
			}
			return testrun.Run(cmd.Context(), cmd.OutOrStdout(), f)
		},
	}
	flags := cmd.Flags()
	addCurlFlags(cmd, &f.Curl)
	flags.StringArrayVar(&f.Data, "data", nil, dataUsage)
	flags.DurationVar(&f.Budget, "time", 0, fmt.Sprintf("limit for the whole test (default: %.0fm for each route, and as much for a recording)", stages.RouteTime.Minutes()))
	flags.BoolVar(&f.All, "all", false, "go on after a stage has found doubled or lost work")
	addStrictFlag(cmd, &f.Strict)
	flags.BoolVar(&f.Thorough, "thorough", false, "add all storms, outages and crash points, and really wait for claims to expire")
	flags.IntVar(&f.Parallel, "parallel", 0, "testbeds at a time (default: 1, and up to 2 for each core where their starts save time)")
	flags.StringSliceVar(&f.Only, "only", nil, "run only these stages, such as explore,crash-points,race (default: all)")
	flags.StringSliceVar(&f.Skip, "skip", nil, "leave out these stages (default: none)")
	flags.StringArrayVar(&f.Routes, "route", nil, "test only this route, such as \"POST /orders\", or this endpoint (default: all)")
	flags.StringVar(&f.Shard, "shard", "", "test only a part of the routes, such as 2/4 (default: all)")
	flags.StringVar(&f.Export, "export", "", "write your clicks for CI, with this target file, such as ci.yaml, and test that (default: none)")
	flags.BoolVarP(&f.Verbose, "verbose", "v", false, "also print each stage, and the names of the checks that fail")
	flags.StringVar(&f.Out, "out", "", "directory for the reports (default runs/TIME)")
	flags.StringVar(&f.BinDir, "pg-bin", "", "PostgreSQL bin directory (default: auto-detected)")
	return cmd
}

// draftFlags describe a service for a new target file.
var draftFlags = []string{"schema", "migrate", "seed-with", "env", "key", "redis", "mysql", "allow", "sealed", "save"}

var errListenNeedsCommand = errors.New("--listen: it takes no value, and needs the command that starts your service: --listen -- npm start")

// takeTarget loads the target file that the arguments name or describe.
func takeTarget(cmd *cobra.Command, f *testrun.Options, args []string) error {
	var command []string
	if at := cmd.ArgsLenAtDash(); at >= 0 {
		args, command = args[:at], args[at:]
	}
	switch given := cmd.Flags().Changed; {
	case f.Budget <= 0 && given("time"):
		return fmt.Errorf("--time: %v is no time to test in; write one such as 5m", f.Budget)
	case f.Parallel < 1 && given("parallel"):
		return fmt.Errorf("--parallel: %d stages at a time test nothing; write 1 or more", f.Parallel)
	case f.Curl.Listen && slices.ContainsFunc([]string{"record", "curl", "message"}, given):
		return errors.New("--listen: your clicks are the requests; leave out --record, --curl and --message")
	case f.Curl.Listen && (len(args) > 0 && len(command) > 0 || len(command) == 0 && slices.ContainsFunc(draftFlags, given)):
		return errListenNeedsCommand
	case given("record") && (given("curl") || given("message")):
		return errors.New("--record: its command sends the requests; leave out --curl and --message")
	case given("record") && (len(args) > 0 || len(command) == 0 || strings.TrimSpace(f.Curl.Record) == ""):
		return errors.New(`--record: put its command in quotes, and end with the one that starts your service: --record "npm test" -- npm start`)
	case given("curl") && (len(args) > 0 || len(command) == 0):
		return errors.New("--curl: put the line in quotes, and end with the command that starts your service: -- npm start")
	case given("message") && given("curl"):
		return errors.New("--message, --curl: a test has one operation; keep one of them")
	case given("message") != given("queue"), given("broker") && !given("message"):
		return errors.New("--message, --queue: a consumer needs both, the body of a message and the queue that it reads")
	case given("message") && (len(args) > 0 || len(command) == 0):
		return errors.New("--message: put the body in quotes, and end with the command that starts your consumer: -- node worker.js")
	case given("curl"), given("message"), given("record"), f.Curl.Listen && len(command) > 0:
		if err := f.Curl.SaveTarget(cmd.Context(), cmd.OutOrStdout(), command, f.BinDir); err != nil {
			return err
		}
		f.File, f.Warned, f.Named = f.Curl.Save, f.Curl.Warned, f.Curl.Surveyed
	case len(command) > 0 || slices.ContainsFunc(draftFlags, given):
		return errors.New("--curl: missing; a command after --, --schema, --migrate, --seed-with, --env, --key, --redis, --mysql, --allow, --sealed and --save need it")
	case len(args) > 1:
		return fmt.Errorf("%s: name one target file; --only chooses stages", strings.Join(args, " "))
	case len(args) == 1:
		f.File = args[0]
	}
	f.TakeDefault()
	if f.File == "" && f.Curl.Listen {
		return errListenNeedsCommand
	}
	if f.File == "" {
		return errors.New(`there is no idemstorm.yaml here; name a target file, or add --listen -- COMMAND, --curl "curl …" -- COMMAND, or --record "npm test" -- COMMAND`)
	}
	return f.Prepare(cmd.Context(), cmd.OutOrStdout())
}

const keyUsage = "header, query parameter, form field or JSON member with the key (default: the one with idempoten in its name)"

// addCurlFlags adds the flags that describe a service for a new target file.
func addCurlFlags(cmd *cobra.Command, f *draft.Options) {
	flags := cmd.Flags()
	f.Given = flags.Changed
	flags.StringArrayVar(&f.Lines, "curl", nil, "the request as a curl line, or @FILE with one; earlier ones log in (default: read a target file)")
	flags.StringVar(&f.Record, "record", "", "command that sends requests, such as \"npm test\"; each route gets a verdict. It takes the flags of --curl (default: test one request)")
	flags.BoolVar(&f.Listen, "listen", false, "serve your application at its usual port, and test each route that you click. It takes the flags of --curl")
	flags.StringVar(&f.Message.Body, "message", "", "body of a message for a consumer, or @FILE; it takes the flags of --curl (default: test a request)")
	flags.StringVar(&f.Message.Queue, "queue", "", "with --message: the queue, topic or subject that the service consumes (default: none)")
	flags.StringVar(&f.Message.Broker, "broker", "", "with --message: VARIABLE=rabbitmq, kafka, sqs or nats (default: the address that the service dials)")
	flags.StringVar(&f.Schema, "schema", "", "with --curl: SQL file, dump or migrations (default: the service creates its tables)")
	flags.StringVar(&f.Migrate, "migrate", "", "with --curl: command that creates the tables, instead of --schema (default: none)")
	flags.StringVar(&f.Seed, "seed-with", "", "with --curl: SQL file, INSERT or command that adds the rows which the request needs (default: none)")
	flags.StringArrayVar(&f.Env, "env", nil, "with --curl: NAME=value for the service and --migrate, such as DB_PORT={{database_port}} (default: none)")
	flags.StringVar(&f.Key, "key", "", "with --curl: "+keyUsage+"; none if the request has no key")
	flags.StringVar(&f.Redis, "redis", "", "with --curl: variable for the URL of a throwaway Redis, such as REDIS_URL (default: the address that the service dials)")
	flags.StringVar(&f.MySQL, "mysql", "", "with --curl: variable for the URL of a throwaway MySQL or MariaDB (default: the address that the service dials)")
	flags.StringSliceVar(&f.Allow, "allow", nil, "with --curl: host:port, host or variable that the service may reach (default: none)")
	flags.BoolVar(&f.Sealed, "sealed", true, "with --curl: run the service in a network of its own, in which the test answers")
	addUnguardedFlag(cmd)
	flags.BoolVar(&f.Downloads, "downloads", true, "let the service get packages and public files until it is ready")
	flags.StringVar(&f.Save, "save", "idemstorm.yaml", "with --curl: name of the target file to create")
}

const dataUsage = "start from a copy of your data: dev for your own stores, or the URL of a store, or a dump (default: empty stores)"
