package reports

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// Names of the files that SaveConformance writes beside the page, IndexFile.
const (
	ConformanceFile = "conformance.json"
	BadgeFile       = "badge.svg"
)

// SaveConformance writes the page, the badge and the result as JSON.
func SaveConformance(dir string, c verdict.Conformance) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return fmt.Errorf("save the result: %w", err)
	}
	return errors.Join(
		atomicfile.WriteJSON(filepath.Join(dir, ConformanceFile), c, "  "),
		atomicfile.Write(filepath.Join(dir, IndexFile), func(w io.Writer) error { return WriteConformance(w, c) }),
		atomicfile.Write(filepath.Join(dir, BadgeFile), func(w io.Writer) error { return WriteBadge(w, c) }),
	)
}

// rowStatus is the status of a check with the same glyph and colour as a requirement. Red is for what a service must do.
func rowStatus(r verdict.Requirement) verdict.Status {
	switch {
	case r.Result == verdict.Passed:
		return verdict.Held
	case r.Result == verdict.Failed && r.Level.IsRequired():
		return verdict.Violated
	case r.Result == verdict.Failed, r.Level.IsRequired():
		return verdict.Inconclusive
	}
	return verdict.NotJudged
}

// rowSymbol tells results apart without colours.
func rowSymbol(r verdict.Requirement) string {
	return map[verdict.Result]string{verdict.Passed: "✓", verdict.Failed: "✗", verdict.NotTested: "–"}[r.Result]
}

// WriteConformanceText writes the table for people at a terminal, and then what is wrong and how to see it.
func WriteConformanceText(w io.Writer, t Terminal, c verdict.Conformance) error {
	p := t.printer()
	c = escapeResult(c)
	var rows [][]string
	var styles []style
	for _, r := range c.Requirements {
		rows = append(rows, []string{rowSymbol(r) + " " + string(r.Result), string(r.Level), r.Section, r.Text})
		styles = append(styles, statusStyle(rowStatus(r)))
	}
	p.table(0, []column{{Head: "result"}, {Head: "level"}, {Head: "section"}, {Head: "requirement", Flexible: true}}, rows, styles)
	for _, r := range c.Requirements {
		if r.Result == verdict.Passed {
			continue
		}
		p.line("")
		p.paragraph(statusStyle(rowStatus(r)), rowSymbol(r)+" ", r.Text+": "+r.Why)
		if r.Result == verdict.NotTested {
			continue
		}
		for _, e := range r.Exchanges {
			p.paragraph(plain, "    ", e.Sent)
			p.paragraph(plain, "    → ", e.Answer)
		}
	}
	for _, why := range c.Doubts {
		p.line("")
		p.paragraph(yellow, "? ", why)
	}
	p.line("")
	p.paragraph(exitStyle(c.Exit()), exitGlyphs[c.Exit()]+" ", c.Sentence())
	return p.write(w)
}

var conformanceStyle = styleWith("templates/conformance.css")

// conformancePage is the model of the page.
type conformancePage struct {
	pageHead
	C     verdict.Conformance // its requirements are in the order of urgency
	Exit  int
	Glyph string
	Word  string
	Link  string // to the draft
}

// WriteConformance writes the result as one self-contained page.
func WriteConformance(w io.Writer, c verdict.Conformance) error {
	c = escapeResult(c)
	p := conformancePage{
		pageHead: newPageHead(c.Sentence()+" – Idemstorm", conformanceStyle), C: c, Exit: c.Exit(), Glyph: exitGlyphs[c.Exit()],
		Word: c.Word(), Link: "https://datatracker.ietf.org/doc/html/" + c.Draft,
	}
	urgency := func(r verdict.Requirement) int {
		switch {
		case r.Result != verdict.Failed:
			return 3
		case !r.Level.IsRequired():
			return 2
		case r.Level != verdict.Core: // a second execution costs more than a syntax error
			return 1
		}
		return 0
	}
	p.C.Requirements = slices.Clone(c.Requirements)
	slices.SortStableFunc(p.C.Requirements, func(a, b verdict.Requirement) int { return urgency(a) - urgency(b) })
	if err := pages().ExecuteTemplate(w, "conformance", p); err != nil {
		return fmt.Errorf("write the page: %w", err)
	}
	return nil
}

// badge is the model of badge.svg. Its texts are stretched to their lengths, so that any font fits.
type badge struct {
	Left, Right, Color                               string
	Width, Middle, Rest, LeftText, RightX, RightText int
}

// WriteBadge writes a badge for a README.
func WriteBadge(w io.Writer, c verdict.Conformance) error {
	const letter, margin = 7, 6 // pixels
	b := badge{Left: "idempotency-key", Right: c.Word() + " draft " + c.Draft[strings.LastIndex(c.Draft, "-")+1:]}
	b.LeftText, b.RightText = letter*len(b.Left), letter*len(b.Right)-margin
	b.Middle = b.LeftText + 2*margin
	b.RightX, b.Width = b.Middle+margin, b.Middle+b.RightText+2*margin
	b.Rest = b.Width - b.Middle - 3 // the corner is round
	b.Color = map[int]string{verdict.ExitHeld: "#116329", verdict.ExitViolated: "#a40e26", verdict.ExitInconclusive: "#7a4b00"}[c.Exit()]
	if err := pages().ExecuteTemplate(w, "badge", b); err != nil {
		return fmt.Errorf("write the badge: %w", err)
	}
	return nil
}
