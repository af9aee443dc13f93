package html

import (
	"fmt"
	"io"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// comparePage is the model of compare.html.
type comparePage struct {
	PageHead
	Exit                           int
	Word, Glyph, Meaning, Sentence string
	Parts                          []model.ComparePart
	Stages                         combined.Comparison
}

// WriteComparison writes the comparisons as one self-contained page.
func WriteComparison(w io.Writer, list []verdict.Comparison) error {
	return WriteCompared(w, model.ComparedTests{Runs: list})
}

func WriteCompared(w io.Writer, c model.ComparedTests) error {
	list, exit := c.Runs, c.Exit()
	p := comparePage{Exit: exit, Word: model.CompareWords[exit], Glyph: wording.ExitGlyphs[exit], Meaning: model.CompareMeanings[exit], Sentence: wording.Plural(int64(len(list)), "scenario", "scenarios") + " compared"}
	for _, c := range list {
		p.Parts = append(p.Parts, model.NewComparePart(c))
	}
	if exit == verdict.ExitHeld && len(p.Parts) > 0 && len(p.Parts[0].Gates) > 0 {
		p.Word, p.Meaning = "within the gates", "no check is worse in B, and every gate passed"
	}
	if len(list) == 1 {
		p.Sentence = p.Parts[0].Sentence()
	}
	if p.Stages = model.EscapeResult(c.Stages); len(p.Stages) > 0 {
		p.Sentence = wording.CountOf(len(p.Stages), "stage", "stages") + " compared"
	}
	p.PageHead = NewPageHead(p.Sentence+" – Idemstorm", Stylesheet)
	if err := pages().ExecuteTemplate(w, "compare", p); err != nil {
		return fmt.Errorf("write the comparison: %w", err)
	}
	return nil
}

// trendClass is the CSS class of a trend: that of a similar status.
func trendClass(t verdict.Trend) string {
	switch t {
	case verdict.Worse:
		return "violated"
	case verdict.Better, verdict.NewlyJudged:
		return "held"
	case verdict.NoLongerJudged:
		return "inconclusive"
	}
	return "notjudged"
}
