package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness"
	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
)

// curlFlags describe a service without a target file.
type curlFlags struct {
	message                                        recorded.Message // in place of lines
	lines, allow, env                              []string
	record                                         string // in place of lines
	listen                                         bool   // in place of lines
	schema, migrate, seed, key, save, redis, mysql string
	warned                                         bool // see agree
	surveyed                                       bool // what was found in the project has been printed
	sealed, downloads, unguarded                   bool
	drafted                                        bool // the target file is from these flags alone, and has never worked
	given                                          func(flag string) bool
}

const keyUsage = "header, query parameter, form field or JSON member with the key (default: the one with idempoten in its name)"

func (f *curlFlags) add(cmd *cobra.Command) {
	flags := cmd.Flags()
	f.given = flags.Changed
	flags.StringArrayVar(&f.lines, "curl", nil, "the request as a curl line, or @FILE with one; earlier ones log in (default: read a target file)")
	flags.StringVar(&f.record, "record", "", "command that sends requests, such as \"npm test\"; each route gets a verdict. It takes the flags of --curl (default: test one request)")
	flags.BoolVar(&f.listen, "listen", false, "serve your application at its usual port, and test each route that you click. It takes the flags of --curl")
	flags.StringVar(&f.message.Body, "message", "", "body of a message for a consumer, or @FILE; it takes the flags of --curl (default: test a request)")
	flags.StringVar(&f.message.Queue, "queue", "", "with --message: the queue, topic or subject that the service consumes (default: none)")
	flags.StringVar(&f.message.Broker, "broker", "", "with --message: VARIABLE=rabbitmq, kafka, sqs or nats (default: the address that the service dials)")
	flags.StringVar(&f.schema, "schema", "", "with --curl: SQL file, dump or migrations (default: the service creates its tables)")
	flags.StringVar(&f.migrate, "migrate", "", "with --curl: command that creates the tables, instead of --schema (default: none)")
	flags.StringVar(&f.seed, "seed-with", "", "with --curl: SQL file, INSERT or command that adds the rows which the request needs (default: none)")
	flags.StringArrayVar(&f.env, "env", nil, "with --curl: NAME=value for the service and --migrate, such as DB_PORT={{database_port}} (default: none)")
	flags.StringVar(&f.key, "key", "", "with --curl: "+keyUsage+"; none if the request has no key")
	flags.StringVar(&f.redis, "redis", "", "with --curl: variable for the URL of a throwaway Redis, such as REDIS_URL (default: the address that the service dials)")
	flags.StringVar(&f.mysql, "mysql", "", "with --curl: variable for the URL of a throwaway MySQL or MariaDB (default: the address that the service dials)")
	flags.StringSliceVar(&f.allow, "allow", nil, "with --curl: host:port, host or variable that the service may reach (default: none)")
	flags.BoolVar(&f.sealed, "sealed", true, "with --curl: run the service in a network of its own, in which the test answers")
	flags.BoolVar(&f.unguarded, "unguarded", false, "agree to a first test where nothing can refuse a connection to your stores, as on macOS")
	flags.BoolVar(&f.downloads, "downloads", true, "let the service get packages and public files until it is ready")
	flags.StringVar(&f.save, "save", "idemstorm.yaml", "with --curl: name of the target file to create")
}

// isCredential says whether reports would hide the value of a field.
func isCredential(name, value string) bool {
	return harness.Redact(anyTarget(), map[string]string{name: value})[name] != value
}

// draft makes the target file, and names the flag that describes the operation.
func (f curlFlags) draft(s recorded.Service) (flag string, file recorded.File, err error) {
	if f.listen {
		file, err = recorded.FromClicks(s)
		return "--listen", file, err
	}
	if f.record != "" {
		file, err = recorded.FromCommand(f.record, s)
		return "--record", file, err
	}
	if len(f.lines) == 0 {
		file, err = recorded.FromMessage(f.message, s)
		return "--message", file, err
	}
	file, err = recorded.FromCurl(f.lines, os.Getenv, s)
	return "--curl", file, err
}

// saveTarget writes the target file, and sets the variables that stand for its credentials.
func (f *curlFlags) saveTarget(ctx context.Context, w io.Writer, command []string, binDir string) error {
	service := recorded.Service{
		Command: command, Env: map[string]string{}, Key: f.key, Redis: f.redis, MySQL: f.mysql, IsCredential: isCredential,
		Hides: resultsHide, Unsealed: !f.sealed,
	}
	if f.given("downloads") {
		service.Downloads = &f.downloads
	}
	var found target.Survey
	unsealed := !f.sealed
	service.Survey = func(port int) target.Survey {
		found = harness.Survey(ctx, ".", target.Stated{
			Command: command, Port: port, Allow: f.allow, MySQL: f.mysql != "",
			HasTables: f.schema != "", Migrates: f.migrate != "", Unsealed: unsealed, BinDir: binDir,
		})
		return found
	}
	switch {
	case filepath.Dir(f.save) != "." || !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(f.save)):
		return fmt.Errorf("--save %s: the service starts beside this file; write a name such as orders.yaml", f.save)
	case f.schema != "" && f.migrate != "":
		return errors.New("--schema, --migrate: both create the tables; keep one")
	case f.schema != "":
		if _, err := os.Stat(f.schema); err != nil && !strings.ContainsAny(f.schema, "*?[{") {
			return fmt.Errorf("--schema: %w; name SQL files, or a command with --migrate", err)
		}
		service.Schema = map[string]any{"file": f.schema}
	case f.migrate != "":
		service.Schema = map[string]any{"command": f.migrate}
	}
	var err error
	if service.Reset, err = resetOf(f.seed); err != nil {
		return err
	}
	for _, assignment := range f.env {
		name, value, found := strings.Cut(assignment, "=")
		if !found {
			return fmt.Errorf("--env %s: it has no value; write NAME=value", name)
		}
		service.Env[name] = value
	}
	flag, file, err := f.draft(service)
	if err != nil {
		return fmt.Errorf("%s: %w", flag, err)
	}
	for name, value := range file.Variables {
		if err := os.Setenv(name, value); err != nil {
			return fmt.Errorf("--curl: set %s: %w", name, err)
		}
	}
	file.Text = withAllowed(file.Text, f.allow)
	parsed, err := target.Parse("the target file for "+flag, file.Text)
	if err != nil {
		return err
	}
	unguarded, _ := harness.Exposure(parsed)
	if unguarded != "" && !unsealed && f.migrate+f.seed != "" { // one through docker rules out the seal that the survey expected
		unsealed = true
		if _, file, err = f.draft(service); err != nil {
			return fmt.Errorf("%s: %w", flag, err)
		}
		file.Text = withAllowed(file.Text, f.allow)
	}
	if file.Note != "" {
		writeNote(w, os.Stdout, printable(file.Note)+".")
	}
	saved := "Saved " + f.save
	before, err := specfile.Read(f.save)
	_, isDraft := cutDraft(before)
	switch f.drafted = isDraft || errors.Is(err, os.ErrNotExist); {
	case f.drafted:
	case !file.IsSavedAs(before):
		return fmt.Errorf("%s exists and says something else; remove it, or name another file with --save", f.save)
	case !bytes.Equal(before, file.Text):
		saved, found.Lines = "Kept "+f.save, nil
		if file.Text = file.WithKey(before); !bytes.Equal(before, file.Text) {
			if err := atomicfile.Write(f.save, file.Write); err != nil {
				return err
			}
		}
	}
	if !unsealed && unguarded == "" { // nothing is at risk, so the set-up shows them in its block
		found.Lines = nil
	}
	f.surveyed = len(found.Lines) > 0
	for _, line := range found.Lines {
		writeNote(w, os.Stdout, line)
	}
	if err := f.agree(ctx, w, unguarded); err != nil {
		return err
	}
	if f.drafted {
		if err := atomicfile.Write(f.save, file.Write); err != nil {
			return err
		}
	}
	if file.Warning != "" {
		writeNote(w, os.Stdout, fmt.Sprintf("Warning about %s: %s.", f.save, file.Warning))
	}
	next := "idemstorm test " + harness.Quote(f.save)
	if len(file.Variables) > 0 {
		next += ", with " + strings.Join(slices.Sorted(maps.Keys(file.Variables)), ", ") + " set"
	}
	if file.Key != "" {
		saved += "; the key is in the " + file.Key
	}
	_, err = fmt.Fprintf(w, "%s.\nNext time: %s\n", saved, next)
	return err
}

// resetOf is the field reset for the value of --seed-with.
func resetOf(seed string) (map[string]any, error) {
	words := strings.Fields(seed)
	info, err := os.Stat(seed)
	switch {
	case len(words) == 0:
		return nil, nil
	case slices.Contains([]string{"INSERT", "UPDATE", "WITH"}, strings.ToUpper(words[0])):
		return map[string]any{"sql": seed}, nil
	case err == nil && (info.IsDir() || filepath.Ext(seed) == ".sql"):
		return map[string]any{"file": seed}, nil
	case len(words) == 1 && filepath.Ext(seed) == ".sql":
		return nil, fmt.Errorf("--seed-with: %w; name an SQL file or a folder, or write an INSERT or a command", err)
	}
	return map[string]any{"command": seed}, nil
}

// withAllowed adds the field allow to a target file.
func withAllowed(text []byte, entries []string) []byte {
	if len(entries) == 0 {
		return text
	}
	var quoted []string
	for _, entry := range entries {
		quoted = append(quoted, strconv.Quote(entry))
	}
	return fmt.Appendf(text, "allow: [%s]\n", strings.Join(quoted, ", "))
}
