package target

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

// Reset brings the service back to its first state before it is tested, in one of four ways; sql may also follow another. It runs when the servers
// are ready, so it also seeds a service that creates its tables itself.
type Reset struct {
	Command []string `yaml:"command"` // runs with the server's environment
	SQL     string   `yaml:"sql"`
	File    string   `yaml:"file"`    // SQL file, or folder or glob of such
	Request Request  `yaml:"request"` // is sent to each process
	Found   bool     `yaml:"found"`   // the command is from a file of the project, so it runs only on a copy of the user's files
	Drafted bool     `yaml:"drafted"` // the check has made up the rows of sql, so a finding that they can explain is a question
}

func (r Reset) stated() bool {
	return len(r.Command) > 0 || r.SQL != "" || r.File != "" || r.Request.Path != ""
}

// Restore runs the reset of the file, if there is one. execute runs SQL in the service's database. Errors begin with the field.
func (t Target) Restore(ctx context.Context, a Addresses, bases []string, execute func(sql string) error) error {
	switch {
	case len(t.Reset.Command) > 0:
		if _, err := t.runCommand(ctx, a, t.Reset.Command, nil); err != nil {
			return fmt.Errorf("reset.command: %w", err)
		}
	case t.Reset.File != "":
		if err := t.executeFile(t.Reset.File, execute); err != nil {
			return fileError("reset.file", err)
		}
	case t.Reset.Request.Path != "":
		for _, base := range bases {
			req, err := t.newRequest("reset.request", t.Reset.Request, base, t.ListedAccounts().Users[0].Headers, Values{Key: t.Key.NewKey()})
			if err != nil {
				return err
			}
			resp, err := seal.Client.Do(req.WithContext(ctx))
			if err != nil {
				return fmt.Errorf("reset.request: %w", err)
			}
			resp.Body.Close()
			if resp.StatusCode/100 != 2 {
				return fmt.Errorf("reset.request: %s %s was answered %s; check its method, path and headers", req.Method, t.Reset.Request.Path, resp.Status)
			}
		}
	}
	if t.Reset.SQL != "" {
		if err := execute(t.Reset.SQL); err != nil {
			return fmt.Errorf("reset.sql: %w", err)
		}
	}
	return nil
}

func (t Target) executeFile(path string, execute func(sql string) error) error {
	scripts, err := sqlschema.Read(t.path(path))
	if err == nil && t.WantsSeal() {
		err = sqlschema.CheckContained(scripts, SQLRunsInMySQL(t))
	}
	if err != nil {
		return err
	}
	for _, s := range scripts {
		if err := execute(s.SQL); err != nil {
			return fmt.Errorf("%s: %w", filepath.Base(s.File), err)
		}
	}
	return nil
}

func (t Target) validateReset() error {
	r := t.Reset
	if !r.stated() {
		return nil
	}
	given := slices.DeleteFunc([]bool{len(r.Command) > 0, r.File != "", r.Request.Path != ""}, func(is bool) bool { return !is })
	switch {
	case len(given) > 1:
		return errors.New("reset: more than one of command, file and request is given; keep one")
	case r.SQL != "" && t.Running() && t.Database.URL == "":
		return errors.New("database.url: missing; reset.sql runs there")
	case r.File != "" && t.Running() && t.Database.URL == "":
		return errors.New("database.url: missing; reset.file runs there")
	case r.Request.Path != "" && !strings.HasPrefix(r.Request.Path, "/"):
		return fmt.Errorf("reset.request.path: %q does not begin with a slash; write the path alone, such as /test/reset", r.Request.Path)
	case !slices.Contains(append(methods, http.MethodGet), r.Request.method()):
		return fmt.Errorf("reset.request.method: %q is unknown; write one of GET, %s", r.Request.Method, strings.Join(methods, ", "))
	}
	for i, word := range r.Command {
		if err := knownAddresses(word, addressFields); err != nil {
			return fmt.Errorf("reset.command[%d]: %w", i, err)
		}
	}
	if _, err := parseTemplate(r.Request.Body.Text, bodyFields); err != nil {
		return fmt.Errorf("reset.request.body: %w", err)
	}
	return nil
}
