package target

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// Evidence says where the effects of requests can be counted. Of several sources of executions, the first in the order of this struct is what is
// judged; the others are compared with it.
type Evidence struct {
	Executions string     `yaml:"executions"` // SQL: one row for each committed execution
	By         EvidenceBy `yaml:"by"`         // what connects a row with its request; default key
	HTTP       HTTPSource `yaml:"http"`
	File       FileSource `yaml:"file"`
	Command    []string   `yaml:"command"` // prints one JSON object for each execution, with id and key
	Provider   Provider   `yaml:"provider"`

	Audits    string `yaml:"audits"`    // SQL: one audit row for each execution
	Replays   string `yaml:"replays"`   // SQL: one audit row for each replay
	Records   string `yaml:"records"`   // SQL: the stored keys
	Accounts  string `yaml:"accounts"`  // SQL: the balance of each user
	Positions string `yaml:"positions"` // SQL: what each user holds
	Metrics   string `yaml:"metrics"`   // path of Prometheus metrics

	Counted []string `yaml:"-"` // names of sources that the calling program reads by itself
}

// EvidenceBy is what connects a row with its request.
type EvidenceBy string

// The ways to connect rows and requests.
const (
	ByKey       EvidenceBy = "key"       // the column key holds the idempotency key
	ByToken     EvidenceBy = "token"     // the column token holds the value of {{unique}}
	ByOperation EvidenceBy = "operation" // the column operation holds the request header Idemstorm-Operation; user, endpoint, key and execution are columns too
)

// HTTPSource is an endpoint that returns a JSON array with one object for each execution.
type HTTPSource struct {
	Path    string            `yaml:"path"` // on the service, or a whole URL
	List    string            `yaml:"list"` // where the array is, such as a.b; default: the whole answer
	Key     string            `yaml:"key"`  // member that holds the key, such as a.b
	Token   string            `yaml:"token"`
	ID      string            `yaml:"id"` // member that identifies the execution; default: its place in the array
	Headers map[string]string `yaml:"headers"`
}

// FileSource is a file with one line for each execution.
type FileSource struct {
	Path    string `yaml:"path"` // or stdout: the output of the service's processes
	Key     string `yaml:"key"`  // of JSON lines: the member that holds the key, such as a.b
	Token   string `yaml:"token"`
	ID      string `yaml:"id"`
	Pattern string `yaml:"pattern"` // of other lines: a regular expression with a group named key or token, and perhaps id
}

// Provider is a payment provider that the harness runs. Its ledger has one line for each charge.
type Provider struct {
	Env     string `yaml:"env"`      // variable for its URL
	NoDedup bool   `yaml:"no_dedup"` // the provider charges again for a key that it knows, so that each call counts
}

// Stdout says whether the lines are the output of the service's processes.
func (f FileSource) Stdout() bool { return f.Path == "stdout" }

// LinesPath is the absolute path of evidence.file.
func (t Target) LinesPath() string { return t.path(t.Evidence.File.Path) }

// The names of the sources, as target files spell them.
const (
	SourceSQL      = "executions"
	SourceHTTP     = "http"
	SourceFile     = "file"
	SourceCommand  = "command"
	SourceProvider = "provider"
)

// Sources are the names of the sources of executions, in order.
func (e Evidence) Sources() (out []string) {
	for _, source := range []struct {
		name  string
		given bool
	}{
		{SourceSQL, strings.TrimSpace(e.Executions) != ""}, {SourceHTTP, e.HTTP.Path != ""}, {SourceFile, e.File.Path != ""}, {SourceCommand, len(e.Command) > 0}, {SourceProvider, e.Provider.Env != ""},
	} {
		if source.given {
			out = append(out, source.name)
		}
	}
	return append(out, e.Counted...)
}

// Queries are the queries whose rows can be judged as they are: those that name user, endpoint and operation, and those about accounts and positions.
// Rows that name only a key or a token must first be connected with their requests.
func (e Evidence) Queries() evidence.Queries {
	q := evidence.Queries{Accounts: e.Accounts, Positions: e.Positions}
	if e.By == ByOperation {
		q.Orders, q.Audits, q.Replays, q.Records = e.Executions, e.Audits, e.Replays, e.Records
	}
	return q
}

// RowName is the value by which rows name a key: the key itself or its token.
func (t Target) RowName(key string) string {
	if t.Evidence.By == ByToken {
		return Token(key)
	}
	return key
}

func (t Target) validateEvidence() error {
	e := t.Evidence
	switch {
	case len(e.Sources()) == 0 && (t.Running() || e.By != ByKey):
		return errors.New(`evidence.executions: missing, and nothing could be judged; write a query with one row for each execution, such as SELECT id, idem_key AS key FROM orders, or one of http, file, command, provider`)
	case !slices.Contains([]EvidenceBy{ByKey, ByToken, ByOperation}, e.By):
		return fmt.Errorf("evidence.by: %q is unknown; write key or token", e.By)
	case e.Executions != "" && t.Running() && t.Database.URL == "":
		return errors.New("database.url: missing; evidence.executions is asked of the database of a service that idemstorm does not start, such as postgres://user@127.0.0.1:5432/shop")
	}
	if e.Executions != "" {
		if err := validateSelect("evidence.executions", e.Executions); err != nil {
			return err
		}
	}
	for i, word := range e.Command {
		if err := knownAddresses(word, addressFields); err != nil {
			return fmt.Errorf("evidence.command[%d]: %w", i, err)
		}
	}
	if h := e.HTTP; h.Path != "" {
		if _, err := url.Parse(h.Path); err != nil || !strings.HasPrefix(h.Path, "/") && !strings.HasPrefix(h.Path, "http://") && !strings.HasPrefix(h.Path, "https://") {
			return fmt.Errorf("evidence.http.path: %q is neither a path nor a URL; write one such as /internal/orders", h.Path)
		}
		for _, name := range slices.Sorted(maps.Keys(h.Headers)) {
			if !headerName.MatchString(name) {
				return fmt.Errorf("evidence.http.headers: %q is no name of a header; write one such as Authorization", name)
			}
		}
		if err := checkKeyName("evidence.http.key", h.Key, h.Token); err != nil {
			return err
		}
	}
	if f := e.File; f.Path != "" {
		switch {
		case f.Stdout() && t.Running():
			return errors.New("evidence.file.path: stdout is of a service that idemstorm starts; write the path of its log")
		case f.Pattern != "" && f.Key+f.Token+f.ID != "":
			return errors.New("evidence.file.pattern: cannot be combined with key, token or id, which are for JSON lines; remove one of them")
		case f.Pattern == "":
			if err := checkKeyName("evidence.file.key", f.Key, f.Token); err != nil {
				return err
			}
		default:
			pattern, err := regexp.Compile(f.Pattern)
			if err != nil {
				return fmt.Errorf("evidence.file.pattern: %w; write a regular expression such as charged (?P<key>\\S+)", err)
			}
			if groups := pattern.SubexpNames(); slices.Contains(groups, "key") == slices.Contains(groups, "token") {
				return errors.New("evidence.file.pattern: it must have one group named key or token; write one such as charged (?P<key>\\S+)")
			}
		}
	}
	switch p := e.Provider; {
	case p.Env == "" && p.NoDedup:
		return errors.New("evidence.provider.env: missing; write the variable that takes the provider's URL, such as PAYMENT_URL")
	case p.Env != "" && !variableName.MatchString(p.Env):
		return fmt.Errorf("evidence.provider.env: %q is no name of a variable; write one such as PAYMENT_URL", p.Env)
	case p.Env != "" && t.Running():
		return errors.New("evidence.provider: the service runs already and cannot be told the provider's address; leave it out, or write start instead of url")
	}
	return nil
}

// PrintExecutions runs evidence.command, with the environment of the service, and returns what it prints.
func (t Target) PrintExecutions(ctx context.Context, a Addresses) ([]byte, error) {
	return t.runCommand(ctx, a, t.Evidence.Command, nil)
}

func checkKeyName(field, key, token string) error {
	switch {
	case key == "" && token == "":
		return fmt.Errorf("%s: missing; write the name of the member that holds the key, such as idempotency_key, or token for one that holds {{unique}}", field)
	case key != "" && token != "":
		return fmt.Errorf("%s: both key and token are given; keep one", field)
	}
	return nil
}
