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

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
)

// This file writes clicks as a file that a team can commit.

// exportClicks records the clicks, which shows their secrets, and writes them with the target file Options.Export. It
// sets their variables for the test that follows.
func (r *recorder) exportClicks(ctx context.Context) (combined.Result, error) {
	result := r.setup.notBegun(errors.New("the clicks were only exported"))
	heard, err := r.recordClicks(ctx, record.Names{})
	if err != nil {
		return result, err
	}
	o := r.setup.o                                                  // with the repairs of the recording
	if heard.Stale != "" || len(heard.Kept)+len(heard.Quiet) == 0 { // a page that was not served has shown no password
		return result, noClickKept(o, heard)
	}
	copied, needed, err := copyOfTargetFile(o)
	if err != nil {
		return result, fmt.Errorf("--export: %w", err)
	}
	text, values, err := r.sources().(*record.Player).Clicks.Export(o.Target, heard)
	if err != nil {
		return result, err
	}
	file := target.ExportedClicks(o.Export)
	err = errors.Join(os.WriteFile(file, text, 0o644), os.WriteFile(o.Export, copied, 0o644), setVariables(o, values))
	if err != nil {
		return result, err
	}
	needed = slices.Compact(slices.Sorted(slices.Values(slices.AppendSeq(needed, maps.Keys(values)))))
	o.tell(fmt.Sprintf("Wrote %s. What you have typed and uploaded stands in it, so read it before you commit it.", file) +
		variablesForCI(o.Target, needed))
	o.tell(fmt.Sprintf("Commit %s too. This now runs as it will in CI: %s", o.Export, commandWith(needed, o.Export)))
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
func copyOfTargetFile(o Options) (text []byte, needed []string, _ error) {
	original, err := specfile.Read(o.File)
	if err != nil {
		return nil, nil, err
	}
	text, values, err := target.Exported(o.Target, original)
	if err = cmp.Or(err, setVariables(o, values)); err != nil {
		return nil, nil, err
	}
	if earlier, err := os.ReadFile(o.Export); err == nil {
		text = earlier
	}
	copied, err := target.Parse(o.Export, text)
	needed = target.TakenVariables(copied, text)
	for name := range values {
		if bytes.Contains(text, []byte("${"+name+"}")) { // the shell of a command reads it
			needed = append(needed, name)
		}
	}
	return text, needed, err
}

// setVariables sets the variables that have no value yet.
func setVariables(o Options, values map[string]string) (err error) {
	for name, value := range values {
		if target.Variable(o.Target, name) == "" {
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
