package cases

import (
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"
)

// Run runs the steps of a case in a new project, and returns the output of the last. A wrong result ends the test.
func (c Case) Run(t *testing.T) (output string) {
	t.Helper()
	var processor time.Duration
	return c.run(t, newFolder(t), &processor)
}

// run adds the processor time of the commands, also if the case fails. tmp is the value of <tmp>.
func (c Case) run(t *testing.T, tmp string, processor *time.Duration) (output string) {
	t.Helper()
	dir := c.files.install(t, c.folder)
	if c.files.Dotenv {
		lines := strings.Join(c.steps[0].running(tmp).variables(), "\n")
		must(t, os.WriteFile(filepath.Join(dir, ".env"), []byte(lines), 0o644))
	}
	for i, written := range c.steps {
		s := written.running(tmp)
		s.prepare(t, dir)
		got := Run(t, dir, s.variables(), s.words...)
		*processor += got.processor
		output = got.Output
		t.Logf("step %d: %q with %q: exit code %d\n%s", i+1, s.words, s.variables(), got.Exit, output)
		wrong := s.judge(got)
		if len(wrong) > 0 {
			t.Fatalf("%s, %s, step %d: %s", filepath.Join(c.folder, fileName), c.Name, i+1, strings.Join(wrong, "; "))
		}
	}
	return output
}

func (s step) variables() (env []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Env)) {
		env = append(env, name+"="+s.Env[name])
	}
	return env
}

func (s step) prepare(t *testing.T, dir string) {
	t.Helper()
	for _, line := range s.Before {
		got := Run(t, dir, s.variables(), "sh", "-ec", line)
		if got.Exit != 0 {
			t.Fatalf("%s: exit code %d\n%s", line, got.Exit, got.Output)
		}
	}
	for name, text := range s.Write {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	for name, text := range s.Append {
		file, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_APPEND, 0)
		must(t, err)
		_, err = file.WriteString(text)
		must(t, errors.Join(err, file.Close()))
	}
}

// judge says what is wrong with a result.
func (s step) judge(got Result) (wrong []string) {
	if got.Exit != *s.Exit {
		wrong = append(wrong, fmt.Sprintf("the exit code is %d, want %d", got.Exit, *s.Exit))
	}
	said := strings.Join(strings.Fields(got.Output), " ")
	for _, text := range s.Says {
		if !strings.Contains(said, text) {
			wrong = append(wrong, fmt.Sprintf("the output lacks %q", text))
		}
	}
	for _, text := range s.Once {
		if n := strings.Count(said, text); n != 1 {
			wrong = append(wrong, fmt.Sprintf("the output has %q %d times, want once", text, n))
		}
	}
	for _, text := range s.Lacks {
		if strings.Contains(said, text) {
			wrong = append(wrong, fmt.Sprintf("the output must not have %q", text))
		}
	}
	for _, pattern := range s.Matches {
		if !regexp.MustCompile(pattern).MatchString(got.Output) {
			wrong = append(wrong, fmt.Sprintf("the output does not match %q", pattern))
		}
	}
	return wrong
}
