package suite

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/model"
)

// removeSummaries removes the files that this run replaces at its end. If it is killed before, they would show the
// verdict of an earlier run as its own.
func (f Options) removeSummaries() error {
	if f.part != nil { // a share writes none
		return nil
	}
	paths := []string{f.JUnit}
	for _, name := range []string{model.IndexFile, model.JUnitFile, model.MarkdownFile, reports.SARIFFile} {
		paths = append(paths, filepath.Join(f.Out, name))
	}
	for _, path := range paths {
		if info, err := os.Lstat(path); err != nil || !info.Mode().IsRegular() {
			continue
		}
		if err := os.Remove(path); err != nil {
			return fmt.Errorf("remove a result of an earlier run: %w", err)
		}
	}
	return nil
}
