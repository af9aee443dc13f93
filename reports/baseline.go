package reports

import (
	"errors"
	"io"
	"os"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Baseline is how the runs of a command differ from earlier runs.
type Baseline struct {
	Dir     string               // of the earlier runs
	Runs    []verdict.Comparison // A is the earlier run
	Missing []string             // scenarios without an earlier run
}

// Save writes compare.html into dir, and replaces the pages of Save and SaveIndex, and the summary of all runs, with
// ones that have the differences. Each run has the folder with the name of its scenario.
func (b Baseline) Save(dir string, runs ...verdict.Run) error {
	compared := model.Baseline(b)
	var errs []error
	var entries []html.Entry
	for _, run := range runs {
		entries = append(entries, html.Entry{Dir: run.Scenario, Run: run})
		own := filepath.Join(dir, run.Scenario)
		page := func(w io.Writer) error { return html.WriteWithBaseline(w, run, &compared) }
		errs = append(errs, os.MkdirAll(own, 0o755), atomicfile.Write(filepath.Join(own, model.HTMLFile), page))
	}
	index := func(w io.Writer) error { return html.WriteIndexWithBaseline(w, entries, &compared) }
	summary := func(w io.Writer) error { return markdown.WriteWithBaseline(w, compared, runs...) }
	return errors.Join(
		errors.Join(errs...),
		atomicfile.Write(filepath.Join(dir, model.IndexFile), index),
		atomicfile.Write(filepath.Join(dir, model.MarkdownFile), summary),
		SaveComparison(dir, b.Runs),
	)
}

// WriteText writes the differences in one table.
func (b Baseline) WriteText(w io.Writer, t terminal.Terminal) error {
	return terminal.WriteBaseline(w, t, model.Baseline(b))
}
