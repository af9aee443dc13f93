// Package draft writes new target files: from the flags of idemstorm test, such as a curl line, or for idemstorm target init.
package draft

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

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// Options describe a service without a target file.
type Options struct {
	Message                                        recorded.Message // in place of lines
	Lines, Allow, Env                              []string
	Record                                         string // in place of lines
	Listen                                         bool   // in place of lines
	Schema, Migrate, Seed, Key, Save, Redis, MySQL string
	Warned                                         bool // see agree
	Surveyed                                       bool // what was found in the project has been printed
	Sealed, Downloads                              bool
	Drafted                                        bool // the target file is from these flags alone, and has never worked
	Given                                          func(flag string) bool
}

// draft makes the target file, and names the flag that describes the operation.
func (f Options) draft(s recorded.Service) (flag string, file recorded.File, err error) {
	if f.Listen {
		file, err = recorded.FromClicks(s)
		return "--listen", file, err
	}
	if f.Record != "" {
		file, err = recorded.FromCommand(f.Record, s)
		return "--record", file, err
	}
	if len(f.Lines) == 0 {
		file, err = recorded.FromMessage(f.Message, s)
		return "--message", file, err
	}
	file, err = recorded.FromCurl(f.Lines, os.Getenv, s)
	return "--curl", file, err
}

// SaveTarget writes the target file, and sets the variables that stand for its credentials.
func (f *Options) SaveTarget(ctx context.Context, w io.Writer, command []string, binDir string) error {
	service := recorded.Service{
		Command: command, Env: map[string]string{}, Key: f.Key, Redis: f.Redis, MySQL: f.MySQL, IsCredential: isCredential,
		Hides: resultsHide, Unsealed: !f.Sealed,
	}
	if f.Given("downloads") {
		service.Downloads = &f.Downloads
	}
	var found target.Survey
	unsealed := !f.Sealed
	service.Survey = func(port int) target.Survey {
		found = survey(ctx, ".", target.Stated{
			Command: command, Port: port, Allow: f.Allow, MySQL: f.MySQL != "",
			HasTables: f.Schema != "", Migrates: f.Migrate != "", Unsealed: unsealed, BinDir: binDir,
		})
		return found
	}
	switch {
	case filepath.Dir(f.Save) != "." || !slices.Contains([]string{".yaml", ".yml"}, filepath.Ext(f.Save)):
		return fmt.Errorf("--save %s: the service starts beside this file; write a name such as orders.yaml", f.Save)
	case f.Schema != "" && f.Migrate != "":
		return errors.New("--schema, --migrate: both create the tables; keep one")
	case f.Schema != "":
		if _, err := os.Stat(f.Schema); err != nil && !strings.ContainsAny(f.Schema, "*?[{") {
			return fmt.Errorf("--schema: %w; name SQL files, or a command with --migrate", err)
		}
		service.Schema = map[string]any{"file": f.Schema}
	case f.Migrate != "":
		service.Schema = map[string]any{"command": f.Migrate}
	}
	var err error
	if service.Reset, err = resetOf(f.Seed); err != nil {
		return err
	}
	for _, assignment := range f.Env {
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
	file.Text = withAllowed(file.Text, f.Allow)
	parsed, err := target.Parse("the target file for "+flag, file.Text)
	if err != nil {
		return err
	}
	unguarded := unnamed.WhyUnguarded(parsed)
	if unguarded != "" && !unsealed && f.Migrate+f.Seed != "" { // one through docker rules out the seal that the survey expected
		unsealed = true
		if _, file, err = f.draft(service); err != nil {
			return fmt.Errorf("%s: %w", flag, err)
		}
		file.Text = withAllowed(file.Text, f.Allow)
	}
	if file.Note != "" {
		console.WriteNote(w, os.Stdout, console.Printable(file.Note)+".")
	}
	saved := "Saved " + f.Save
	before, err := specfile.Read(f.Save)
	_, isDraft := cutDraft(before)
	switch f.Drafted = isDraft || errors.Is(err, os.ErrNotExist); {
	case f.Drafted:
	case !file.IsSavedAs(before):
		return fmt.Errorf("%s exists and says something else; remove it, or name another file with --save", f.Save)
	case !bytes.Equal(before, file.Text):
		saved, found.Lines = "Kept "+f.Save, nil
		if file.Text = file.WithKey(before); !bytes.Equal(before, file.Text) {
			if err := atomicfile.Write(f.Save, file.Write); err != nil {
				return err
			}
		}
	}
	if !unsealed && unguarded == "" { // nothing is at risk, so the set-up shows them in its block
		found.Lines = nil
	}
	f.Surveyed = len(found.Lines) > 0
	for _, line := range found.Lines {
		console.WriteNote(w, os.Stdout, line)
	}
	if err := f.agree(ctx, w, unguarded); err != nil {
		return err
	}
	if f.Drafted {
		if err := atomicfile.Write(f.Save, file.Write); err != nil {
			return err
		}
	}
	if file.Warning != "" {
		console.WriteNote(w, os.Stdout, fmt.Sprintf("Warning about %s: %s.", f.Save, file.Warning))
	}
	next := "idemstorm test " + shellescape.Quote(f.Save)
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
