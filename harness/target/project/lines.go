package project

import (
	"io/fs"
	"iter"
	"os"
	"slices"
	"strings"
)

var notOwn = []string{"node_modules", "vendor", "venv", "runs"}

// Lines yields each line of the project's own files, after the path of its file. It skips what it cannot read.
func Lines(root string) iter.Seq2[string, string] {
	const mostFiles, largestFile = 5000, 256 << 10
	return func(yield func(file, line string) bool) {
		project, files := os.DirFS(root), 0
		_ = fs.WalkDir(project, ".", func(path string, d fs.DirEntry, err error) error {
			files++
			switch {
			case err != nil:
			case files > mostFiles:
				return fs.SkipAll
			case d.IsDir() && path != "." && (strings.HasPrefix(d.Name(), ".") || slices.Contains(notOwn, d.Name())):
				return fs.SkipDir
			case d.Type().IsRegular():
				if info, err := d.Info(); err != nil || info.Size() > largestFile {
					return nil
				}
				text, _ := fs.ReadFile(project, path)
				for line := range strings.Lines(string(text)) {
					if !yield(path, line) {
						return fs.SkipAll
					}
				}
			}
			return nil
		})
	}
}
