package reports

import (
	"fmt"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// TestComparison compares two tests: all their stages, and their scenarios in detail.
type TestComparison struct {
	Stages combined.Comparison // nil for directories that hold only runs
	Runs   []verdict.Comparison
}

// Exit is the worst exit code of the parts.
func (c TestComparison) Exit() int { return comparedTests(c).Exit() }

// comparedTests is a comparison of two tests as all formats show it.
type comparedTests struct {
	Stages combined.Comparison // nil for directories that hold only runs
	Runs   []verdict.Comparison
}

// Exit is the worst exit code of the parts.
func (c comparedTests) Exit() int {
	if len(c.Stages) == 0 {
		return CompareExit(c.Runs)
	}
	codes := []int{c.Stages.Exit()}
	for _, run := range c.Runs {
		codes = append(codes, run.Exit())
	}
	return verdict.Worst(codes...)
}

// Save writes compare.html into dir.
func (c TestComparison) Save(dir string) error {
	return save(dir, CompareFile, comparedTests(c), writeCompared)
}

// WriteText writes the scenarios, and below them the stages that differ.
func (c TestComparison) WriteText(w io.Writer, t Terminal) error {
	return writeComparedText(w, t, comparedTests(c))
}

func writeComparedText(w io.Writer, t Terminal, c comparedTests) error {
	if err := WriteComparisonText(w, t, c.Runs); err != nil || len(c.Stages) == 0 {
		return err
	}
	p, exit := t.printer(), c.Exit()
	var rows [][]string
	var styles []style
	changed := slices.DeleteFunc(escapeResult(c.Stages), func(s combined.StageChange) bool { return s.Trend == verdict.Same })
	for _, s := range changed {
		rows = append(rows, []string{trendGlyphs[s.Trend] + " " + s.Trend.String(), s.Name, statusWords[s.A], statusWords[s.B]})
		styles = append(styles, trendStyle(s.Trend))
	}
	if len(rows) > 0 {
		p.table(0, []column{{Head: "change"}, {Head: "stage"}, {Head: "in A"}, {Head: "in B"}}, rows, styles)
	}
	for _, s := range changed {
		for _, f := range s.New {
			p.paragraph(plain, "✗ ", f.Invariant+" in "+s.Name+": "+f.Sentence)
		}
	}
	p.paragraph(exitStyle(exit), exitGlyphs[exit]+" ", fmt.Sprintf("B against A: %s; %d of %s changed (exit %d)",
		compareWords[exit], len(changed), countOf(len(c.Stages), "stage", "stages"), exit))
	return p.write(w)
}
