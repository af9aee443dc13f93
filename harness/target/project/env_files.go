package project

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/variables"
)

// The search for env files ends at this depth below the project's folder, and after this number of entries.
const (
	deepestEnvFile = 3
	mostEntries    = 100_000
)

// foreignFolders hold the files of other projects.
var foreignFolders = []string{"node_modules", "vendor", "venv"}

// EnvFiles reads each file whose name begins with .env: in the folder, below it, and above it in its repository.
// Nothing tells which of them a test suite loads. Those for tests come first.
func (p Project) EnvFiles() (files []Source) {
	outer := func(name string) (string, bool) {
		value := p.Lookup(name)
		return value, value != ""
	}
	for _, path := range slices.Concat(envFilesBelow(p.Dir), envFilesAbove(p.Dir)) {
		if read, err := variables.Library.Read(path, outer); err == nil {
			files = append(files, Source{Name: p.relative(path), Values: read.Values})
		}
	}
	slices.SortStableFunc(files, func(a, b Source) int {
		return cmp.Compare(strings.Count(b.Name, "test"), strings.Count(a.Name, "test"))
	})
	return files
}

// Loading is the project as a process sees it that loads a file before the usual ones.
func (p Project) Loading(file Source) Project {
	at := slices.IndexFunc(p.Sources, func(s Source) bool { return s.Name == Environment })
	p.Sources = slices.Insert(slices.Clone(p.Sources), at+1, file)
	return p
}

// envFilesBelow lists the nearest files first.
func envFilesBelow(dir string) (paths []string) {
	level, seen := []string{dir}, 0
	for range deepestEnvFile + 1 {
		var next []string
		for _, folder := range level {
			if seen > mostEntries {
				return paths
			}
			entries, _ := os.ReadDir(folder) // a suite cannot read it either
			seen += len(entries)
			paths = append(paths, envFilesAmong(folder, entries)...)
			for _, e := range entries {
				if e.IsDir() && !strings.HasPrefix(e.Name(), ".") && !slices.Contains(foreignFolders, e.Name()) {
					next = append(next, filepath.Join(folder, e.Name()))
				}
			}
		}
		level = next
	}
	return paths
}

// envFilesAbove finds none outside a repository.
func envFilesAbove(dir string) (paths []string) {
	for dir != filepath.Dir(dir) {
		if _, err := os.Lstat(filepath.Join(dir, ".git")); err == nil {
			return paths
		}
		dir = filepath.Dir(dir)
		entries, _ := os.ReadDir(dir) // a suite cannot read it either
		paths = append(paths, envFilesAmong(dir, entries)...)
	}
	return nil
}

func envFilesAmong(dir string, entries []fs.DirEntry) (paths []string) {
	for _, e := range entries {
		if !e.IsDir() && strings.HasPrefix(e.Name(), ".env") {
			paths = append(paths, filepath.Join(dir, e.Name()))
		}
	}
	return paths
}
