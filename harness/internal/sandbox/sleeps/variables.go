package sleeps

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/base/process"
	"github.com/idemstorm/idemstorm/harness/internal/base/variables"
)

const nodeFile = "node.cjs"

// Variables returns those that load the preloads into a process, before whatever the user loads.
func (p *Preloads) Variables(spec process.Spec) []string {
	if p == nil {
		return nil
	}
	return VariablesFor(p.Dir(), spec)
}

// VariablesFor is Variables for any folder with node.cjs, and perhaps python/sitecustomize.py and ruby.rb.
func VariablesFor(dir string, spec process.Spec) (added []string) {
	env, start := slices.Concat(os.Environ(), spec.Env), StartTexts(spec)
	add := func(name, value, separator string) {
		switch own := lastValue(env, name); {
		case own != "":
			added = append(added, name+"="+value+separator+own)
		case !usesVariable(start, name): // an env file or a script sets a variable only if it has no value yet
			added = append(added, name+"="+value)
		}
	}
	has := func(name string) bool {
		_, err := os.Stat(filepath.Join(dir, name))
		return err == nil
	}
	if has("python") {
		add("PYTHONPATH", filepath.Join(dir, "python"), string(filepath.ListSeparator))
	}
	needsQuotes := strings.ContainsAny(dir, ` "\`) // which not every program that passes the options on keeps
	if !needsQuotes && !restrictsNode.MatchString(start+lastValue(env, "NODE_OPTIONS")) {
		add("NODE_OPTIONS", "--require="+filepath.Join(dir, nodeFile), " ")
	}
	if has("ruby.rb") && !needsQuotes {
		add("RUBYOPT", "-r"+filepath.Join(dir, "ruby.rb"), " ")
	}
	return added
}

// usesVariable reports whether a text sets or reads a variable. A word in a sentence does neither, as in the error
// message "available on your PYTHONPATH environment variable" of each manage.py.
func usesVariable(text, name string) bool {
	return regexp.MustCompile(`(?m)\$` + name + `|` + name + `(\S|\s*$|\s*[:?+]?=)`).MatchString(text)
}

// restrictsNode matches what would forbid a preload outside the project.
var restrictsNode = regexp.MustCompile(`--(experimental-)?(permission|policy)\b|\bdeno\b`)

func lastValue(env []string, name string) string {
	for _, assignment := range slices.Backward(env) {
		if value, is := strings.CutPrefix(assignment, name+"="); is {
			return value
		}
	}
	return ""
}

var (
	startFile = regexp.MustCompile(`^(\.env.*|.*\.env|package\.json|Makefile|Procfile.*)$`)
	pathWord  = regexp.MustCompile(`[\w./-]+`)
)

// StartTexts joins a command, the usual files that take part in a start, and the files that those name.
func StartTexts(spec process.Spec) string {
	const largest = 64 << 10
	read := func(path string) string {
		if !filepath.IsAbs(path) {
			path = filepath.Join(spec.Dir, path)
		}
		info, err := os.Stat(path)
		if err != nil || !info.Mode().IsRegular() || info.Size() > largest {
			return ""
		}
		text, _ := variables.ReadText(path) // the process cannot read it either
		return text
	}
	texts := append([]string{spec.Path}, spec.Args...)
	entries, _ := os.ReadDir(filepath.Clean(spec.Dir)) // the start reports a missing folder
	for _, e := range entries {
		if startFile.MatchString(e.Name()) {
			texts = append(texts, read(e.Name()))
		}
	}
	words := pathWord.FindAllString(strings.Join(texts, "\n"), -1)
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		texts = append(texts, read(word))
	}
	return strings.Join(texts, "\n")
}
