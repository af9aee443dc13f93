package html

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

var ConformanceStyle = styleWith("templates/conformance.css")

// conformancePage is the model of the page.
type conformancePage struct {
	PageHead
	C     verdict.Conformance // its requirements are in the order of urgency
	Exit  int
	Glyph string
	Word  string
	Link  string // to the draft
}

// WriteConformance writes the result as one self-contained page.
func WriteConformance(w io.Writer, c verdict.Conformance) error {
	c = model.EscapeResult(c)
	p := conformancePage{
		PageHead: NewPageHead(c.Sentence()+" – Idemstorm", ConformanceStyle), C: c, Exit: c.Exit(), Glyph: wording.ExitGlyphs[c.Exit()],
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
