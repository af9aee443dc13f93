package target

import (
	"context"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// OriginOf describes the commit, the folder and the shell from which a target is tested. It is zero for the bundled server.
func OriginOf(ctx context.Context, t Target) (o verdict.Origin) {
	if t.PathArgument() == "" {
		return o
	}
	o.Dir, _ = os.Getwd() // without it, paths stay as they are
	o.Folder = filepath.Base(o.Dir)
	out, err := exec.CommandContext(ctx, "git", "rev-parse", "--show-prefix", "HEAD", "--abbrev-ref", "HEAD").Output()
	if lines := strings.Split(string(out), "\n"); err == nil && len(lines) > 2 {
		o.Folder, o.Commit, o.Branch = filepath.Clean(lines[0]), lines[1][:min(len(lines[1]), 10)], strings.TrimSuffix(lines[2], "HEAD")
	}
	if !t.Running() {
		o.Variables, o.Hidden = shellVariables(t)
	}
	return o
}

var (
	// ofEachShell matches the variables that a system, a CI server or a tool sets, and those that the test replaces.
	ofEachShell = regexp.MustCompile(`^(PATH|HOME|USER|LOGNAME|SHELL|SHLVL|(OLD)?PWD|LANG|TERM|COLUMNS|LINES|HOSTNAME|TMPDIR|CI|PORT|DATABASE_URL|` +
		`GO[A-Z]+|MAKE[A-Z]+|(LC|XDG|GITHUB|RUNNER|CI|IDEMSTORM)_.*|.*[a-z].*|.{0,2})$`)
	sourceFile = regexp.MustCompile(`\.([cm]?[jt]s|py|rb|go|java|kt|php|cs|rs|exs?)$`)
	isSwitch   = regexp.MustCompile(`^(\d{1,3}|true|false)$`)
)

// shellVariables finds the variables of this process that the target file or the source code names. A value is shown
// only if it is a switch, or if the code has it as a text, such as "all" for FAULTS=all. Any other may be a secret.
func shellVariables(t Target) (shown, hidden []string) {
	values, named, quoted := map[string]string{}, map[string]bool{}, map[string]bool{}
	for _, entry := range os.Environ() {
		if name, value, _ := strings.Cut(entry, "="); value != "" && !ofEachShell.MatchString(name) {
			values[name], quoted[value] = value, false
			if t.variables != nil && t.variables.Took(name) {
				named[name] = true
			}
		}
	}
	endsName := func(r rune) bool { return r != '_' && !unicode.IsUpper(r) && !unicode.IsDigit(r) }
	endsText := func(r rune) bool { return r == '"' || r == '\'' }
	file, isSource := "", false
	for path, line := range project.Lines(t.WorkDir()) {
		if path != file {
			file, isSource = path, sourceFile.MatchString(path)
		}
		if !isSource {
			continue
		}
		for word := range strings.FieldsFuncSeq(line, endsName) {
			if values[word] != "" {
				named[word] = true
			}
		}
		for text := range strings.FieldsFuncSeq(line, endsText) {
			if _, isValue := quoted[text]; isValue {
				quoted[text] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(named)) {
		value := values[name]
		isTaken := t.variables != nil && t.variables.Took(name) // then even a small number may be a secret
		if line := name + "=" + value; (quoted[value] || !isTaken && isSwitch.MatchString(value)) && redact.New(t.Redact...).Text(line) == line {
			shown = append(shown, name+"="+shellescape.Quote(value))
		} else {
			hidden = append(hidden, name)
		}
	}
	return shown, hidden
}
