package project

import (
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// ofOthers are the folders with installed libraries.
var ofOthers = []string{"node_modules", "vendor", "site-packages", "deps"}

// files lists those of the project whose paths match a pattern, the nearest first.
func (p Project) files(pattern *regexp.Regexp) (files []string) {
	const mostEntries = 20_000
	folders := []string{"."}
	for seen := 0; len(folders) > 0 && seen < mostEntries; folders = folders[1:] {
		entries, _ := os.ReadDir(filepath.Join(p.Dir, folders[0])) // what cannot be read proposes nothing
		seen += len(entries)
		for _, e := range entries {
			switch name := path.Join(folders[0], e.Name()); {
			case e.IsDir() && e.Name()[0] != '.' && !slices.Contains(ofOthers, e.Name()):
				folders = append(folders, name)
			case e.Type().IsRegular() && pattern.MatchString(name):
				files = append(files, name)
			}
		}
	}
	return files
}

// filesWith lists those among them that have some text, and whose paths need no quotes in a command.
func (p Project) filesWith(pattern, text *regexp.Regexp) []string {
	return slices.DeleteFunc(p.files(pattern), func(file string) bool {
		return !plainWord.MatchString(file) || !text.MatchString(p.text(file))
	})
}

var (
	isSQL = regexp.MustCompile(`\.sql$`)
	// isSecondary matches the copies of a build, which may be old, and the files of tests and examples.
	isSecondary = regexp.MustCompile(`(^|/)(target|build|dist|out|tests?|testdata|examples?)/`)
)

func (p Project) sqlFiles() []string { return sourcesFirst(p.files(isSQL)) }

func sourcesFirst(files []string) []string {
	var first, last []string
	for _, file := range files {
		if isSecondary.MatchString(file) {
			last = append(last, file)
		} else {
			first = append(first, file)
		}
	}
	return append(first, last...)
}

func (p Project) has(pattern string) bool {
	found, _ := fs.Glob(os.DirFS(p.Dir), pattern) // an invalid pattern matches nothing
	return len(found) > 0
}

// text is that of a file; "" if it cannot be read.
func (p Project) text(file string) string {
	text, _ := variables.ReadText(filepath.Join(p.Dir, file))
	return text
}
