package main

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/loopback"
	"github.com/idemstorm/idemstorm/harness/openapi"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// documentHeap is the size at which garbage is collected early. By default the heap grows to twice what a parser keeps.
const documentHeap = 200 << 20

func newTargetInitCommand() *cobra.Command {
	var document, operation, har, key, out string
	var ask bool
	cmd := &cobra.Command{
		Use:   "init",
		Short: "Create a target file from an OpenAPI document or from your answers",
		Long: `Init writes a target file with comments for you to complete. From an OpenAPI 3 or Swagger 2 document, it reads the server, path, method,
key and authentication, and creates a body that matches the schema. Without a document it asks questions on the terminal.`,
		Example: `  idemstorm target init --openapi api.yaml --operation createOrder --out my-service.yaml
  idemstorm target init --out my-service.yaml`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			var draft target.Draft
			var err error
			write := func(w io.Writer) error { return draft.Write(w) }
			var read func()
			switch {
			case har != "" && document+operation != "", har == "" && key != "":
				return exitWith(exitUsage, errors.New("write either --har, perhaps with --key, or --openapi, perhaps with --operation"))
			case har != "":
				read = func() { write, err = readHAR(har, key, cmd.ErrOrStderr()) }
			case document != "":
				read = func() { draft, err = readOpenAPI(document, operation) }
			case operation != "":
				return exitWith(exitUsage, errors.New("--operation: needs a document; name it with --openapi"))
			case !ask && !term.IsTerminal(int(os.Stdin.Fd())):
				return exitWith(exitUsage, errors.New("standard input is not a terminal; name a document with --openapi, "+
					"or add --ask to read answers from standard input"))
			default:
				read = func() { draft, err = askUser(cmd.InOrStdin(), cmd.ErrOrStderr()) }
			}
			defer debug.SetMemoryLimit(debug.SetMemoryLimit(min(debug.SetMemoryLimit(-1), documentHeap)))
			if !endsBeforeSignal(cmd.Context(), read) {
				return exitWith(verdict.ExitInconclusive, errors.New("interrupted: no file was written"))
			}
			if err != nil {
				return exitWith(exitUsage, err)
			}
			if out == "" {
				return write(cmd.OutOrStdout())
			}
			if _, err := os.Stat(out); err == nil {
				return exitWith(exitUsage, fmt.Errorf("--out %s: file exists; choose another name, or remove the file", out))
			}
			if err := atomicfile.Write(out, write); err != nil {
				return err
			}
			_, err = fmt.Fprintf(cmd.OutOrStdout(), "Created %s. Complete it, then run: idemstorm target check %s\n", out, harness.Quote(out))
			return err
		},
	}
	flags := cmd.Flags()
	flags.StringVar(&document, "openapi", "", "OpenAPI 3 or Swagger 2 document, YAML or JSON (default: ask on the terminal)")
	flags.StringVar(&operation, "operation", "", `operation in the document, by its id or as "POST /orders" (default: all that change something)`)
	flags.StringVar(&har, "har", "", "flow that a browser has recorded, see idemstorm help files (default: ask on the terminal)")
	flags.StringVar(&key, "key", "", "with --har: "+keyUsage)
	flags.StringVar(&out, "out", "", "file to create (default: standard output)")
	flags.BoolVar(&ask, "ask", false, "ask questions even if standard input is not a terminal")
	return cmd
}

// endsBeforeSignal waits for work that takes no context, such as a parser or a prompt. After a signal the work is left
// to end with the process.
func endsBeforeSignal(ctx context.Context, work func()) bool {
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		work()
	}()
	select {
	case <-ended:
		return true
	case <-ctx.Done():
		return false
	}
}

func readOpenAPI(file, operation string) (target.Draft, error) {
	if operation == "" {
		if all, err := openapi.ReadAll(file); err == nil && len(all) > 1 {
			return draftOfAll(all), nil
		}
	}
	o, err := openapi.ReadFile(file, operation)
	if err != nil {
		return target.Draft{}, err
	}
	return draftOf(o), nil
}

// draftOfAll has an endpoint for each operation, and starts the service of the working directory.
func draftOfAll(all []openapi.Operation) target.Draft {
	d := target.DetectFramework(".")
	d.Name = reportName(all[0].Title)
	for _, o := range all {
		e := draftOf(o)
		if u, err := url.Parse(e.URL); err == nil {
			e.Path = u.Path + e.Path
		}
		for e.Name = reportName(o.ID); slices.ContainsFunc(d.Endpoints, func(other target.Draft) bool { return other.Name == e.Name }); {
			e.Name += "-"
		}
		if d.Endpoints = append(d.Endpoints, e); d.Auth == nil {
			d.Auth = e.Auth
		}
		for _, note := range o.Notes {
			d.Notes = append(d.Notes, "endpoints."+e.Name+": "+note)
		}
	}
	return d
}

func draftOf(o openapi.Operation) target.Draft {
	d := target.Draft{
		Name: reportName(o.Title), Method: o.Method, Path: o.Path, Body: o.Body, Header: o.Header, Auth: o.Auth,
		KeyIn: o.KeyIn, KeyName: o.KeyName,
		Notes: o.Notes,
	}
	if o.KeyName != "" {
		d.Notes = append(d.Notes, "key.name: it was chosen by its name")
	} else if o.Header == "" {
		d.Notes = append(d.Notes, "key.header: the document has no parameter for it")
	}

	// A server on this machine is the running service. Of other servers, only the path is used.
	if u, err := url.Parse(o.Server); err == nil {
		if loopback.Is(u.Hostname()) {
			d.URL = strings.TrimSuffix(o.Server, "/")
		} else {
			d.Path = strings.TrimSuffix(u.Path, "/") + d.Path
		}
	}

	// The header that marks a replay suggests the profile.
	switch {
	case strings.EqualFold(o.Marker, "Idempotent-Replayed"):
		d.Profile = "stripe"
	case strings.EqualFold(o.Marker, "Idempotency-Replayed"):
		d.Profile = "adr0138"
	default:
		d.Profile = "ietf"
		if o.Marker != "" {
			d.Marker = o.Marker + ": true"
		}
	}
	return d
}

// reportName turns a title into a name for reports.
func reportName(title string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if r >= 'a' && r <= 'z' || r >= '0' && r <= '9' {
			return r
		}
		return '-'
	}, strings.ToLower(title)), "-")
}

// askUser asks for the required fields of a target file. An empty answer selects the default in brackets.
func askUser(in io.Reader, out io.Writer) (d target.Draft, err error) {
	lines := bufio.NewScanner(in)
	ask := func(question, byDefault string) string {
		fmt.Fprintf(out, "%s [%s]: ", question, byDefault)
		if !lines.Scan() {
			return byDefault
		}
		if answer := strings.TrimSpace(lines.Text()); answer != "" {
			return answer
		}
		return byDefault
	}
	d = target.DetectFramework(".")
	d.Name = reportName(ask("Short name for reports", "my-service"))
	known := cmp.Or(strings.Join(d.Command, " "), "node server.js")
	if start := ask("Command that starts the service, or URL of the running service", known); strings.Contains(start, "://") {
		d.URL = strings.TrimSuffix(start, "/")
		d.Database = ask("URL of its database, to count executions with SQL, or nothing", "nothing")
	} else {
		d.Command = strings.Fields(start)
	}
	if d.Database == "nothing" {
		d.Database = ""
	}
	d.Method = strings.ToUpper(ask("Request method", "POST"))
	d.Path = ask("Request path", "/orders")
	d.Body = ask("Request body; {{unique}} and {{number:1-9}} are generated for each key", `{"item": "book", "reference": "{{unique}}"}`)
	d.Header = ask("Header of the key", "Idempotency-Key")
	d.Profile = ask("Profile: adr0138, ietf or stripe", "ietf")
	if d.URL != "" && d.Database == "" {
		d.Listing = ask("Path of a JSON array with one object for each execution, with the key in the field idempotency_key", "/internal/orders")
	} else if d.URL == "" {
		d.Executions = strings.TrimPrefix(ask("SQL query with one row for each execution and its key, or nothing to capture all changes", "nothing"), "nothing")
	} else {
		d.Executions = ask("SQL query with one row for each execution, with the key in the column key", "SELECT id, idempotency_key AS key FROM orders")
	}
	return d, lines.Err()
}
