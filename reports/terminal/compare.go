package terminal

import (
	"fmt"
	"io"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

func WriteCompared(w io.Writer, t Terminal, c model.ComparedTests) error {
	if err := WriteComparisonText(w, t, c.Runs); err != nil || len(c.Stages) == 0 {
		return err
	}
	p, exit := NewPrinter(t), c.Exit()
	var rows [][]string
	var styles []style
	changed := slices.DeleteFunc(model.EscapeResult(c.Stages), func(s combined.StageChange) bool { return s.Trend == verdict.Same })
	for _, s := range changed {
		rows = append(rows, []string{model.TrendGlyphs[s.Trend] + " " + s.Trend.String(), s.Name, wording.StatusWords[s.A], wording.StatusWords[s.B]})
		styles = append(styles, trendStyle(s.Trend))
	}
	if len(rows) > 0 {
		p.table(0, []model.Column{{Head: "change"}, {Head: "stage"}, {Head: "in A"}, {Head: "in B"}}, rows, styles)
	}
	for _, s := range changed {
		for _, f := range s.New {
			p.paragraph(plain, "✗ ", f.Invariant+" in "+s.Name+": "+f.Sentence)
		}
	}
	p.paragraph(exitStyle(exit), wording.ExitGlyphs[exit]+" ", fmt.Sprintf("B against A: %s; %d of %s changed (exit %d)",
		model.CompareWords[exit], len(changed), wording.CountOf(len(c.Stages), "stage", "stages"), exit))
	return p.write(w)
}

// WriteComparisonText writes comparisons for people at a terminal: clear changes first, then the unclear ones.
func WriteComparisonText(w io.Writer, t Terminal, list []verdict.Comparison) error {
	p := NewPrinter(t)
	for _, c := range list {
		c := model.NewComparePart(c)
		p.paragraph(exitStyle(c.Exit()), wording.ExitGlyphs[c.Exit()]+" ", c.Sentence()+fmt.Sprintf(" (exit %d)", c.Exit()))
		for _, s := range c.Sides {
			p.paragraph(plain, "  "+s.Letter+"  ", wording.Sentence("; ", s.Name, s.Lead.Word, s.Run.Subject, "seed "+fmt.Sprint(s.Run.Seed), model.FormatStartTime(s.Run)))
		}
		p.Line("")
		var rows [][]string
		var styles []style
		for _, i := range c.Changed {
			rows = append(rows, []string{model.TrendGlyphs[i.Trend] + " " + i.Trend.String(), i.Invariant, wording.StatusWords[i.A.Status], wording.StatusWords[i.B.Status], model.FindingNote(i.B)})
			styles = append(styles, trendStyle(i.Trend))
		}
		if len(rows) == 0 {
			p.paragraph(plain, "  ", "No invariant changed.")
		} else {
			p.table(0, []model.Column{{Head: "change"}, {Head: "invariant"}, {Head: "in A"}, {Head: "in B"}, {Head: "", Flexible: true, Optional: true}}, rows, styles)
		}
		p.Line("")
		p.regressions(c.Gates)
		p.latencyChanges("what differs", c.Told)
		p.latencyChanges("cannot tell", c.Untold)
		for _, why := range c.Caveats {
			p.paragraph(faint, "  caveat: ", why)
		}
		p.paragraph(faint, "  ", c.Note)
		p.Line("")
	}
	if _, err := io.WriteString(w, p.Text.String()); err != nil {
		return fmt.Errorf("write the comparison: %w", err)
	}
	return nil
}

func (p *Printer) regressions(list []model.RegressionRow) {
	if len(list) == 0 {
		return
	}
	var rows [][]string
	var styles []style
	for _, r := range list {
		rows = append(rows, []string{wording.Glyphs[r.Status] + " " + wording.StatusWords[r.Status], r.Name, r.Change, r.Limit, r.Interval})
		styles = append(styles, statusStyle(r.Status))
	}
	p.table(0, []model.Column{
		{Head: "gate"},
		{Head: "", Flexible: true},
		{Head: "change", Right: true},
		{Head: "may be worse by", Right: true},
		{Head: "99 % interval", Right: true, Optional: true},
	}, rows, styles)
	for _, r := range list {
		if r.Why != "" {
			p.paragraph(yellow, "  "+r.Name+": ", r.Why)
		}
	}
	p.Line("")
}

func (p *Printer) latencyChanges(head string, list []model.LatencyRow) {
	if len(list) == 0 {
		return
	}
	var rows [][]string
	var styles []style
	for _, l := range list {
		rows = append(rows, []string{model.TrendGlyphs[l.Trend] + " " + l.Trend.String(), l.Name, l.Before(), l.After(), l.Ratio, l.Interval, l.Within})
		styles = append(styles, trendStyle(l.Trend))
	}
	p.table(0, []model.Column{
		{Head: head},
		{Head: "latency", Flexible: true},
		{Head: "A", Right: true},
		{Head: "B", Right: true},
		{Head: "B/A", Right: true},
		{Head: "99 % interval", Right: true},
		{Head: "noise", Right: true, Optional: true},
	}, rows, styles)
	p.Line("")
}

func trendStyle(t verdict.Trend) style {
	switch t {
	case verdict.Worse:
		return red
	case verdict.Better, verdict.NewlyJudged:
		return green
	case verdict.NoLongerJudged:
		return yellow
	}
	return faint
}
