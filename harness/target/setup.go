package target

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
)

// UserSpec is the number of users that a scenario needs, and what they own.
type UserSpec struct {
	Users     int
	Positions int    // of each user
	Cash      string // opening balance of each user, such as "1000000.00"
	Seed      uint64 // makes the tokens
}

// Account is a user that exists before the traffic.
type Account struct {
	ID        int64             `json:"id"`
	Token     string            `json:"token"`
	Positions []int64           `json:"positions"` // ids of positions that a request can use up, each once
	Headers   map[string]string `json:"-"`         // of each request of this user, beside those of the endpoint
}

// Accounts are all users of a target.
type Accounts struct {
	Users        []Account `json:"users"`
	ServiceToken string    `json:"service_token"` // of calls without a user; "" if there are none
}

// Prepare creates the tables in an empty database, and the users. A service that runs already has its tables. execute runs SQL in the database. Errors begin with the field of the target file.
func (t Target) Prepare(ctx context.Context, a Addresses, p UserSpec, execute func(sql string) error) (Accounts, error) {
	if err := t.executeSchema(execute); err != nil {
		return Accounts{}, err
	}
	if len(t.Schema.Command) > 0 {
		if _, err := t.runCommand(ctx, a, t.Schema.Command, nil); err != nil {
			return Accounts{}, schemaError("schema.command", 0, err)
		}
	}
	if len(t.Seed.Command) == 0 {
		return t.ListedAccounts(), nil
	}
	out, err := t.runCommand(ctx, a, t.Seed.Command, map[string]string{
		"users": strconv.Itoa(p.Users), "positions": strconv.Itoa(p.Positions), "cash": p.Cash, "seed": strconv.FormatUint(p.Seed, 10),
	})
	if err != nil {
		return Accounts{}, fmt.Errorf("seed.command: %w", err)
	}
	var accounts Accounts
	if err := json.Unmarshal(out, &accounts); err != nil || len(accounts.Users) == 0 {
		return Accounts{}, fmt.Errorf("seed.command: it must print the users as JSON, such as {\"users\": [{\"token\": \"abc\"}]}: %v", err)
	}
	for i := range accounts.Users {
		user := &accounts.Users[i]
		user.ID, user.Headers = cmp.Or(user.ID, int64(i+1)), t.authHeaders(user.Token)
	}
	return accounts, nil
}

// serverWide finds SQL for what all databases of a PostgreSQL server share.
var serverWide = regexp.MustCompile(`(?i)\bcreate\s+(role|user|database|tablespace|subscription)\s|\bcreate(db|user)\s`)

// NeedsServer tells whether the schema may create roles or databases, so that no other run can use the same PostgreSQL server.
func (t Target) NeedsServer() bool {
	text := strings.Join(t.Schema.Command, " ")
	for _, file := range t.Schema.Command {
		if content, err := os.ReadFile(t.path(file)); err == nil && file != "" && len(content) < 1<<20 { // others are programs
			text += " " + string(content)
		}
	}
	return t.usesServerAlone() || serverWide.MatchString(text) || t.schemaHas(serverWide)
}

// shareAuth gives each user the headers of auth beside those of its own. Without either a placeholder or a header of its own, a user could not be told from the others.
func (t *Target) shareAuth() {
	t.Users = slices.Clone(t.Users)
	for i, user := range t.Users {
		if len(user.Headers) > 0 || slices.ContainsFunc(slices.Collect(maps.Values(t.Auth)), func(value string) bool { return strings.Contains(value, "{{") }) {
			t.Users[i].Headers = map[string]string{}
			for _, headers := range []map[string]string{t.Auth, user.Headers} {
				for name, value := range headers {
					t.Users[i].Headers[http.CanonicalHeaderKey(name)] = value
				}
			}
		}
	}
}

// ListedAccounts are the users that the file lists, numbered from 1; at least one.
func (t Target) ListedAccounts() (a Accounts) {
	for n, user := range t.Users {
		a.Users = append(a.Users, Account{ID: int64(n + 1), Headers: user.Headers})
	}
	if len(t.Users) == 0 {
		a.Users = []Account{{ID: 1, Headers: t.Auth}}
	}
	return a
}

func (t Target) authHeaders(token string) map[string]string {
	out := map[string]string{}
	for name, value := range t.Auth {
		out[name] = strings.ReplaceAll(value, "{{token}}", token)
	}
	return out
}

// ServiceHeaders are the headers of calls without a user.
func (t Target) ServiceHeaders(a Accounts) map[string]string { return t.authHeaders(a.ServiceToken) }

// RequestHeaders are the headers that all requests of a user to the endpoint have, beside the key. Those of the user come last.
func (e *Endpoint) RequestHeaders(user map[string]string) http.Header {
	out := http.Header{}
	if e.Body.Text != "" {
		out.Set("Content-Type", "application/json")
	}
	for _, headers := range []map[string]string{e.Headers, user} {
		for name, value := range headers {
			if out.Set(name, value); strings.Contains(value, "{{") {
				out.Del(name) // FilledHeaders has it
			}
		}
	}
	dropEmptyType(out)
	return out
}

// dropEmptyType lets a file remove the one header that each request with a body gets.
func dropEmptyType(h http.Header) {
	if h.Get("Content-Type") == "" {
		h.Del("Content-Type")
	}
}

// FilledHeaders are the headers of one request whose values have placeholders. They replace others of the same name.
func (e *Endpoint) FilledHeaders(user map[string]string, v Values) (out map[string]string) {
	v.loaded = e.loaded
	for _, headers := range []map[string]string{e.Headers, user} {
		for name, value := range headers {
			if !strings.Contains(value, "{{") {
				delete(out, http.CanonicalHeaderKey(name)) // the user's own value counts
				continue
			}
			if out == nil {
				out = map[string]string{}
			}
			out[http.CanonicalHeaderKey(name)] = string(e.headerTemplate(value).fill(nil, v))
		}
	}
	return e.withCookies(out, user, v)
}

// HasCommand says whether the target has a maintenance command.
func (t Target) HasCommand(name string) bool { return len(t.Commands[name]) > 0 }

// Run runs a maintenance command. values replace placeholders of its own, such as {{user}}.
func (t Target) Run(ctx context.Context, a Addresses, name string, values map[string]string) error {
	if !t.HasCommand(name) {
		return fmt.Errorf("commands.%s: missing in the target file", name)
	}
	words := slices.Clone(t.Commands[name])
	if t.variant != "" {
		words = append(words, fillSetting(t.Start.Options["variant"], t.variant)...)
	}
	if _, err := t.runCommand(ctx, a, words, values); err != nil {
		return fmt.Errorf("commands.%s: %w", name, err)
	}
	return nil
}

// runCommand runs a command to its end, with the environment of the server, and returns its output.
// RunRecord is for the harness itself. It runs the line of the field record, which is told a port.
func (t Target) RunRecord(ctx context.Context, a Addresses, who seal.Process, port int, output io.Writer) error {
	cmd, err := t.command(ctx, who, a, []string{"/bin/sh", "-c", t.Record}, port, nil)
	if err != nil {
		return err
	}
	cmd.Env = append(cmd.Env, "GOFLAGS="+strings.TrimSpace(os.Getenv("GOFLAGS")+" -count=1")) // or go test would print a cached result
	var shown process.Output
	cmd.Stdout = io.MultiWriter(output, &shown)
	cmd.Stderr = cmd.Stdout
	defer process.Wait{For: t.Record, LastLine: shown.LastLine}.Begin(ctx)()
	return a.launcher().Run(who, port, cmd)
}

// command has the environment of the service.
func (t Target) command(
	ctx context.Context, who seal.Process, a Addresses, words []string, port int, values map[string]string,
) (*exec.Cmd, error) {
	fields, err := a.fields(strconv.Itoa(port), 0)
	if err != nil {
		return nil, err
	}
	if err := t.writeFiles(a, fields); err != nil {
		return nil, err
	}
	if t.Schema.Found && slices.Equal(words, t.Schema.Command) || t.Reset.Found && slices.Equal(words, t.Reset.Command) {
		t = t.forFound()
	}
	maps.Copy(fields, values)
	filled := make([]string, len(words))
	for i, word := range words {
		filled[i] = fillAddresses(word, fields)
	}
	cmd := exec.CommandContext(ctx, filled[0], filled[1:]...)
	cmd.Dir = t.WorkDir()
	env, err := t.processEnv(who, a, fields)
	cmd.Env = append(process.Environ(), env...)
	return cmd, err
}

func (t Target) runCommand(ctx context.Context, a Addresses, words []string, values map[string]string) ([]byte, error) {
	port, err := loopback.FreePort() // some programs do not load without one
	if err != nil {
		return nil, err
	}
	cmd, err := t.command(ctx, seal.Process{Role: seal.Command}, a, words, port, values)
	if err != nil {
		return nil, err
	}
	var stdout, stderr bytes.Buffer
	var shown process.Output
	cmd.Stdout, cmd.Stderr = &stdout, io.MultiWriter(&stderr, &shown)
	name := filepath.Base(cmd.Args[0])
	switch {
	case slices.Equal(words, t.Schema.Command): // other commands print tokens or rows
		name, cmd.Stdout = "schema.command", io.MultiWriter(&stdout, &shown)
	case slices.Equal(words, t.Seed.Command):
		name = "seed.command"
	}
	defer process.Wait{For: name, LastLine: shown.LastLine}.Begin(ctx)()
	err = a.launcher().Run(seal.Process{Role: seal.Command, Name: name}, port, cmd)
	out := stdout.Bytes()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Args[0]), err, strings.Join(process.Tail(string(out)+"\n"+stderr.String(), 2), " / "))
	}
	return out, nil
}

// HeaderLines returns the HTTP/1.1 header lines of requests without the key, by endpoint and user. They are made once, because they are needed for
// every request.
func (t Target) HeaderLines(a Accounts) func(endpoint string, user int64) string {
	type caller struct {
		endpoint string
		user     int64
	}
	lines := map[caller]string{}
	for i := range t.endpoints {
		e := &t.endpoints[i]
		add := func(user int64, headers map[string]string) {
			var b strings.Builder
			for name, values := range e.RequestHeaders(headers) {
				b.WriteString(name + ": " + values[0] + "\r\n")
			}
			lines[caller{e.name, user}] = b.String()
		}
		for _, user := range a.Users {
			add(user.ID, user.Headers)
		}
		if a.ServiceToken != "" {
			add(history.ServiceUser, t.ServiceHeaders(a))
		}
	}
	return func(endpoint string, user int64) string { return lines[caller{endpoint, user}] }
}

// headerTemplates has those that were parsed, by their text. Each request of a load fills them.
var headerTemplates sync.Map

func (e *Endpoint) headerTemplate(text string) template {
	if known, found := headerTemplates.Load(text); found {
		return known.(template)
	}
	t, err := parseTemplate(text, e.known)
	if err == nil { // validate has reported the error
		headerTemplates.Store(text, t)
	}
	return t
}
