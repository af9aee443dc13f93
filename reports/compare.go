package reports

import (
	"io"
	"path/filepath"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// CompareFile is the page that SaveComparison writes.
const CompareFile = "compare.html"

// SaveComparison writes compare.html into dir.
func SaveComparison(dir string, list []verdict.Comparison) error {
	return atomicfile.Write(filepath.Join(dir, CompareFile), func(w io.Writer) error { return html.WriteComparison(w, list) })
}

// TestComparison compares two tests: all their stages, and their scenarios in detail.
type TestComparison struct {
	Stages combined.Comparison // nil for directories that hold only runs
	Runs   []verdict.Comparison
}

// Exit is the worst exit code of the parts.
func (c TestComparison) Exit() int { return model.ComparedTests(c).Exit() }

// Save writes compare.html into dir.
func (c TestComparison) Save(dir string) error {
	return save(dir, CompareFile, model.ComparedTests(c), html.WriteCompared)
}

// WriteText writes the scenarios, and below them the stages that differ.
func (c TestComparison) WriteText(w io.Writer, t terminal.Terminal) error {
	return terminal.WriteCompared(w, t, model.ComparedTests(c))
}
