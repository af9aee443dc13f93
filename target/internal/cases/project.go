package cases

import (
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/idemstorm/testbinary"
)

// leftOut are the folders that are neither searched for cases nor copied with their parent.
var leftOut = []string{"node_modules", "runs", "testdata"}

// Install returns a new project for a test in Go, with the files that the top of its folder's cases.yaml names.
func Install(t *testing.T) (dir string) {
	t.Helper()
	top, err := read(".")
	must(t, err)
	return top.Files.install(t, ".")
}

// install returns the folder in which the commands run. Without copy, the project is the folder of the cases itself.
func (f files) install(t *testing.T, folder string) (dir string) {
	t.Helper()
	project, err := filepath.Abs(folder)
	must(t, err)
	if len(f.Copy) > 0 {
		project = newFolder(t)
	}
	sources, err := f.sources(folder)
	must(t, err)
	for place, source := range sources {
		must(t, copyFile(source, filepath.Join(project, place)))
	}
	for place, source := range f.Build {
		must(t, testbinary.BuildService(filepath.Join(folder, source), filepath.Join(project, place)))
	}
	for _, place := range f.Npm {
		testbinary.LinkNodeModules(t, filepath.Join(project, place))
	}
	return filepath.Join(project, f.Dir)
}

// sources returns the file to copy for each path of the project.
func (f files) sources(folder string) (map[string]string, error) {
	sources := map[string]string{}
	for _, line := range f.Copy {
		pattern, place, _ := strings.Cut(line, " -> ")
		found, err := filepath.Glob(filepath.Join(folder, pattern))
		if err != nil || len(found) == 0 {
			return nil, fmt.Errorf("copy: no file matches %s", pattern)
		}
		intoFolder := place == "" || strings.HasSuffix(place, "/")
		if !intoFolder { // "testdata/desk -> src" replaces all of src
			maps.DeleteFunc(sources, func(old, _ string) bool { return strings.HasPrefix(old, place+"/") })
		}
		for _, source := range found {
			err := eachFile(source, func(file, below string) {
				if below == "." && intoFolder {
					below = filepath.Base(file)
				}
				sources[filepath.Join(place, below)] = file
			})
			if err != nil {
				return nil, err
			}
		}
	}
	return sources, nil
}

// eachFile visits a file, or the files of a folder apart from tests and cases. below is the path from source.
func eachFile(source string, visit func(file, below string)) error {
	return filepath.WalkDir(source, func(file string, d fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case d.IsDir() && file != source && slices.Contains(leftOut, d.Name()):
			return fs.SkipDir
		case !d.Type().IsRegular() || d.Name() == fileName || strings.HasSuffix(file, "_test.go"):
			return nil
		}
		below, err := filepath.Rel(source, file)
		visit(file, below)
		return err
	})
}

func copyFile(from, to string) error {
	info, err := os.Stat(from)
	if err != nil {
		return err
	}
	data, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	err = os.MkdirAll(filepath.Dir(to), 0o755)
	if err != nil {
		return err
	}
	return os.WriteFile(to, data, info.Mode().Perm()|0o644)
}

// newFolder is t.TempDir without the name of the test, which would reach the output and the options of mounts.
func newFolder(t *testing.T) string {
	t.Helper()
	parent, err := os.MkdirTemp("", "case")
	must(t, err)
	t.Cleanup(func() { must(t, os.RemoveAll(parent)) })
	dir := filepath.Join(parent, "001")
	must(t, os.Mkdir(dir, 0o755))
	return dir
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
