package project

import (
	"encoding/json"
	"io/fs"
	"iter"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

var (
	manifest = regexp.MustCompile(`^((package|composer)\.json|go\.mod|requirements.*\.txt|(pyproject|Cargo)\.toml|` +
		`Pipfile|Gemfile|pom\.xml|build\.gradle(\.kts)?|mix\.exs|.*\.csproj)$`)
	// noDependency matches comments, what only other libraries need, and the project's own name and description.
	noDependency = regexp.MustCompile(`(?m)^.*// indirect|(^|\s)(#|//).*|(?s:<!--.*?-->)|^\s*<?(module|name|description)\b.*`)
	libraryName  = regexp.MustCompile(`[\w./-]+`)
)

// Libraries are the names in the manifests of the nearest folder that has any, up to the top of the repository, and in
// those of its workspace.
func (p Project) Libraries() []string {
	for dir := range upToRepository(p.Dir) {
		if len(manifestsIn(dir)) > 0 || len(memberPatterns(dir)) > 0 {
			return librariesWithWorkspace(dir)
		}
	}
	return nil
}

// upToRepository yields a folder and those above it, up to the top of its repository. It yields nothing for "".
func upToRepository(dir string) iter.Seq[string] {
	return func(yield func(string) bool) {
		for dir != "" && yield(dir) && firstOf(dir, ".git") == nil && dir != filepath.Dir(dir) {
			dir = filepath.Dir(dir)
		}
	}
}

func manifestsIn(dir string) (files []string) {
	entries, _ := os.ReadDir(dir) // what cannot be read names no library
	for _, e := range entries {
		if manifest.MatchString(e.Name()) {
			files = append(files, filepath.Join(dir, e.Name()))
		}
	}
	split, _ := fs.Glob(os.DirFS(dir), "requirements/*.txt") // the pattern is valid
	for _, name := range split {
		files = append(files, filepath.Join(dir, name))
	}
	return files
}

func librariesOfFolder(dir string) (names []string) {
	for _, file := range manifestsIn(dir) {
		names = append(names, librariesIn(file)...)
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
