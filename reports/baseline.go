package reports

import (
	"errors"
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/markdown"
	"github.com/idemstorm/idemstorm/reports/internal/model"
	"github.com/idemstorm/idemstorm/reports/internal/terminal"
)

// Baseline is how the runs of a command differ from earlier runs.
type Baseline struct {
	Dir     string               // of the earlier runs
	Runs    []verdict.Comparison // A is the earlier run
	Missing []string             // scenarios without an earlier run
}

// Save writes compare.html into dir, and replaces the summary.md of SaveIndex with one that has the differences.
func (b Baseline) Save(dir string, runs ...verdict.Run) error {
	summary := func(w io.Writer) error { return markdown.WriteWithBaseline(w, model.Baseline(b), runs...) }
	return errors.Join(atomicfile.Write(filepath.Join(dir, model.MarkdownFile), summary), SaveComparison(dir, b.Runs))
}

// WriteText writes the differences in one table.
func (b Baseline) WriteText(w io.Writer, t Terminal) error {
	return terminal.WriteBaseline(w, t, model.Baseline(b))
}
