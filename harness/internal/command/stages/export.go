package stages

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/specfile"
	"github.com/idemstorm/idemstorm/harness/internal/judge/combined"
	"github.com/idemstorm/idemstorm/harness/internal/probe"
	"github.com/idemstorm/idemstorm/harness/internal/probe/record"
	"github.com/idemstorm/idemstorm/harness/internal/target"
)

// This file writes clicks as a file that a team can commit, and finds that file again.

// exportClicks records the clicks, which shows their secrets, and writes them with the target file Options.Export. It
// sets their variables for the test that follows.
func (t *Test) exportClicks(ctx context.Context) (combined.Result, error) {
	result := t.notBegun(errors.New("the clicks were only exported"))
	heard, err := t.recordClicks(ctx, record.Names{})
	if err != nil {
		return result, err
	}
	if heard.Stale != "" || len(heard.Kept)+len(heard.Quiet) == 0 { // a page that was not served has shown no password
		return result, t.noClickKept(heard)
	}
	copied, needed, err := t.copyOfTargetFile()
	if err != nil {
		return result, fmt.Errorf("--export: %w", err)
	}
	text, values, err := t.sources().(*record.Player).Clicks.Export(t.o.Target, heard)
	if err != nil {
		return result, err
	}
	file := target.ExportedClicks(t.o.Export)
	err = errors.Join(os.WriteFile(file, text, 0o644), os.WriteFile(t.o.Export, copied, 0o644), t.setVariables(values))
	if err != nil {
		return result, err
	}
	needed = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(needed, maps.Keys(values)))))
	t.tell(fmt.Sprintf("Wrote %s. What you have typed and uploaded stands in it, so read it before you commit it.", file) +
		variablesForCI(t.o.Target, needed))
	t.tell(fmt.Sprintf("Commit %s too. This now runs as it will in CI: %s", t.o.Export, commandWith(needed, t.o.Export)))
	return result, nil
}

// commandWith is the command that tests a file, with a gap for the value of each variable.
func commandWith(variables []string, file string) (line string) {
	for _, name := range variables {
		line += name + "=… "
	}
	return line + probe.TestCommand(file)
}

// copyOfTargetFile returns the text of Options.Export, and the variables that it needs. An earlier copy stays as it is,
// with the answers that it has got since.
func (t *Test) copyOfTargetFile() (text []byte, needed []string, _ error) {
	original, err := specfile.Read(t.o.File)
	if err != nil {
		return nil, nil, err
	}
	text, values, err := target.Exported(t.o.Target, original)
	if err = cmp.Or(err, t.setVariables(values)); err != nil {
		return nil, nil, err
	}
	if earlier, err := os.ReadFile(t.o.Export); err == nil {
		text = earlier
	}
	copied, err := target.Parse(t.o.Export, text)
	needed = target.TakenVariables(copied, text)
	for name := range values {
		if bytes.Contains(text, []byte("${"+name+"}")) { // the shell of a command reads it
			needed = append(needed, name)
		}
	}
	return text, needed, err
}

// setVariables sets the variables that have no value yet.
func (t *Test) setVariables(values map[string]string) (err error) {
	for name, value := range values {
		if target.Variable(t.o.Target, name) == "" {
			err = errors.Join(err, os.Setenv(name, value))
		}
	}
	return err
}

// variablesForCI returns the sentences that say where CI gets the variables of an export. Each begins with a space.
func variablesForCI(of target.Target, names []string) (text string) {
	byFile := map[string][]string{}
	for _, name := range names {
		file := target.FileOfVariable(of, name)
		byFile[file] = append(byFile[file], name)
	}
	for _, file := range slices.Sorted(maps.Keys(byFile)) {
		list := strings.Join(byFile[file], ", ")
		switch file {
		case "":
			text += fmt.Sprintf(" Its secrets are variables; set %s in CI.", list)
		case of.EnvFile:
			text += fmt.Sprintf(" It reads %s from %s. CI needs that file; if it is empty there, set the variables.", list, file)
		default:
			text += fmt.Sprintf(" It reads %s from %s. If CI lacks that file, set the variables there.", list, file)
		}
	}
	return text
}

// clicksFile prefers the exported clicks of the target file, so that it tests the same on each machine.
func (t *Test) clicksFile() (file string, isExported bool) {
	exported := target.ExportedClicks(t.o.File)
	if _, err := os.Stat(exported); err == nil {
		return exported, true
	}
	return record.ClicksFile(t.o.File), false
}
