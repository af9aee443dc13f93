package project

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/base/variables"
)

var (
	manifest = regexp.MustCompile(`^((package|composer)\.json|go\.mod|requirements.*\.txt|(pyproject|Cargo)\.toml|` +
		`Pipfile|Gemfile|pom\.xml|build\.gradle(\.kts)?|mix\.exs|.*\.csproj)$`)
	// noDependency matches comments, what only other libraries need, and the project's own name and description.
	noDependency = regexp.MustCompile(`(?m)^.*// indirect|(^|\s)(#|//).*|(?s:<!--.*?-->)|^\s*<?(module|name|description)\b.*`)
	libraryName  = regexp.MustCompile(`[\w./-]+`)
)

// Libraries are the names in the manifests of the nearest folder that has any, up to the top of the repository.
func (p Project) Libraries() (names []string) {
	for dir, last := p.Dir, p.Dir == ""; !last; dir = filepath.Dir(dir) {
		entries, _ := os.ReadDir(dir) // what cannot be read names no library
		last = dir == filepath.Dir(dir)
		for _, e := range entries {
			if manifest.MatchString(e.Name()) {
				names, last = append(names, librariesIn(filepath.Join(dir, e.Name()))...), true
			}
			last = last || e.Name() == ".git"
		}
	}
	return names
}

func librariesIn(file string) (names []string) {
	text, _ := variables.ReadText(file) // as above
	if filepath.Ext(file) != ".json" {
		return libraryName.FindAllString(noDependency.ReplaceAllString(text, ""), -1)
	}
	var lists struct{ Dependencies, DevDependencies, Require map[string]any }
	_ = json.Unmarshal([]byte(text), &lists) // it keeps what it can read
	for _, list := range []map[string]any{lists.Dependencies, lists.DevDependencies, lists.Require} {
		names = slices.AppendSeq(names, maps.Keys(list))
	}
	return names
}
