package sleeps

import (
	"encoding/json"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/variables"
)

var (
	startFile = regexp.MustCompile(`^(\.env.*|.*\.env|package\.json|Makefile|Procfile.*)$`)
	// unnamedFile matches the files that a launcher or a library reads although no command names them.
	unnamedFile = regexp.MustCompile(`^(\.env(\.development)?(\.local)?|Makefile|Procfile.*)$`)
	pathWord    = regexp.MustCompile(`[\w./-]+`)
	scriptWord  = regexp.MustCompile(`[\w:.-]+`)
	envLine     = regexp.MustCompile(`^\s*($|#|(export\s+)?[\w.]+\s*=)`)
)

// texts are commands, and the contents of files.
type texts []string

func (t texts) String() string { return strings.Join(t, "\n") }

// StartTexts joins a command, the usual files that take part in a start, and the files that those name.
func StartTexts(spec process.Spec) string {
	return commandOf(spec).withFiles(spec.Dir, startFile).withNamedFiles(spec.Dir).String()
}

// startOf returns the texts that a command leads to. A script of package.json that nothing calls is not among them.
func startOf(spec process.Spec) texts {
	return commandOf(spec).withFiles(spec.Dir, unnamedFile).withScripts(spec.Dir).withNamedFiles(spec.Dir)
}

func commandOf(spec process.Spec) texts {
	return texts{strings.Join(append([]string{spec.Path}, spec.Args...), " ")}
}

func (t texts) withFiles(dir string, names *regexp.Regexp) texts {
	entries, _ := os.ReadDir(filepath.Clean(dir)) // the start reports a missing folder
	for _, e := range entries {
		if names.MatchString(e.Name()) {
			t = append(t, readSmall(dir, e.Name()))
		}
	}
	return t
}

func (t texts) withNamedFiles(dir string) texts {
	words := pathWord.FindAllString(t.String(), -1)
	for _, word := range slices.Compact(slices.Sorted(slices.Values(words))) {
		if word != "package.json" {
			t = append(t, readSmall(dir, word))
		}
	}
	return t
}

// withScripts adds the scripts of package.json that the command names, and those that they name.
func (t texts) withScripts(dir string) texts {
	var manifest struct{ Scripts map[string]string }
	_ = json.Unmarshal([]byte(readSmall(dir, "package.json")), &manifest) // the launcher reports a damaged one
	for words := scriptWord.FindAllString(t[0], -1); len(words) > 0; words = words[1:] {
		word := strings.TrimPrefix(words[0], "npm:") // as concurrently names one
		for _, name := range []string{"pre" + word, word, "post" + word} {
			if script, exists := manifest.Scripts[name]; exists {
				delete(manifest.Scripts, name)
				t = append(t, "sh -c "+script)
				words = append(words, scriptWord.FindAllString(script, -1)...)
			}
		}
	}
	return t
}

func readSmall(dir, path string) string {
	const largest = 64 << 10
	if !filepath.IsAbs(path) {
		path = filepath.Join(dir, path)
	}
	info, err := os.Stat(path)
	if err != nil || !info.Mode().IsRegular() || info.Size() > largest {
		return ""
	}
	text, _ := variables.ReadText(path) // the process cannot read it either
	return text
}

// yieldsTo reports whether a text gives a variable a value only if it has none yet, so that ours would displace it.
// An env file does so, and a default in a script. A plain assignment wins by itself.
func (t texts) yieldsTo(name string) bool {
	assigns := regexp.MustCompile(`(?m)^\s*(export\s+)?` + name + `\s*=`)
	defaults := regexp.MustCompile(`\$\{` + name + `:?[-=][^}]|` + name + `\s*(\?|\|\||\?\?)=|(setdefault\(|-[zn]\s+|ifndef\s+)["'${]*` + name)
	return slices.ContainsFunc(t, func(text string) bool {
		return defaults.MatchString(text) || assigns.MatchString(text) && isEnvFile(text)
	})
}

// isEnvFile reports whether most lines of a text assign variables, and it is no script. A value may span lines.
func isEnvFile(text string) bool {
	lines := strings.Split(strings.TrimSpace(text), "\n")
	others := slices.DeleteFunc(slices.Clone(lines), envLine.MatchString)
	return !strings.HasPrefix(text, "#!") && 2*len(others) < len(lines)
}
