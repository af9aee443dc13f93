package explorer

import (
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// goTest is the test that --export writes. Its parts are the package, what the schedule broke, the test's name, and the schedule's file.
const goTest = `package %s

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/idemtest"
)

// %s
func Test%s(t *testing.T) { idemtest.ReplaySchedule(t, %q) }
`

// exportSchedule writes a counterexample as a regression test: a schedule for --replay, or a Go test with the schedule in testdata beside it.
func exportSchedule(path string, s *schedule.Schedule) error {
	base, isGo := strings.CutSuffix(path, "_test.go")
	file := path
	if isGo {
		file = filepath.Join(filepath.Dir(path), "testdata", filepath.Base(base)+".json")
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		return fmt.Errorf("--export: %w", err)
	}
	exported := s.SavedIn(filepath.Dir(file)) // so that both can be committed
	if err := exported.Save(file); err != nil || !isGo {
		return err
	}
	broken := "The order of statements in the file broke a rule."
	if len(s.Outcome.Violated) > 0 {
		broken = schedule.OneLine(s.Outcome.Violated[0].Sentence)
	}
	name := ""
	for _, word := range strings.FieldsFunc(filepath.Base(base), func(c rune) bool { return c == '_' || c == '-' || c == '.' }) {
		name += strings.ToUpper(word[:1]) + word[1:]
	}
	return atomicfile.Write(path, func(w io.Writer) error {
		_, err := fmt.Fprintf(w, goTest, packageIn(filepath.Dir(path)), broken, name, filepath.ToSlash(filepath.Join("testdata", filepath.Base(file))))
		return err
	})
}

// packageIn is the package of the Go files in a directory, or one named after the directory.
func packageIn(dir string) string {
	files, _ := filepath.Glob(filepath.Join(dir, "*.go"))
	for _, file := range files {
		if parsed, err := parser.ParseFile(token.NewFileSet(), file, nil, parser.PackageClauseOnly); err == nil {
			return parsed.Name.Name
		}
	}
	absolute, _ := filepath.Abs(dir)
	return strings.Map(func(c rune) rune {
		if c >= 'a' && c <= 'z' || c >= '0' && c <= '9' {
			return c
		}
		return -1
	}, strings.ToLower("test"+filepath.Base(absolute)))
}
