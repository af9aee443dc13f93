package markdown

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// WriteTest writes the test of one route.
func WriteTest(w io.Writer, v model.Test) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s %s: %s\n\n", v.Glyph, wording.Capitalize(v.Word), escapeMarkdown(v.Title))
	if line := v.StoppedLine(); line != "" {
		fmt.Fprintf(&b, "%s\n\n", escapeMarkdown(line))
	}
	b.WriteString("| stage | result | |\n|---|---|---|\n")
	for _, row := range v.Rows {
		fmt.Fprintf(&b, "| %s | %s | %s |\n", row.Name, row.Word, escapeMarkdown(row.Tried))
	}
	limits := slices.Concat(v.SinceAccepted, v.Duties, v.DeadLetters, v.Unnamed, v.Coverage)
	if v.Guessed != "" {
		limits = slices.Insert(limits, 0, v.Guessed)
	}
	for _, group := range v.Optional {
		limits = append(limits, "Not checked: "+group.String())
	}
	details := wording.Sentence("\n", terminal.FindingsText(v.Findings), terminal.ReviewText(v), v.UntestedLine(), v.RewindLine(), strings.Join(limits, "\n"), v.MoreTime)
	if details != "" {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(details))
	}
	_, err := io.WriteString(w, b.String()+ledgerMarkdown(v.Ledger, v.Consumer))
	return err
}

// WriteRoutes writes the test of several routes.
func WriteRoutes(w io.Writer, v model.Routes) error {
	var b strings.Builder
	fmt.Fprintf(&b, "## %s %s: %s\n\n| route | result |\n|---|---|\n", v.Glyph, wording.Capitalize(v.Word), escapeMarkdown(v.Title))
	p := &terminal.Printer{Width: terminal.FileWidth}
	for _, l := range v.Lines {
		fmt.Fprintf(&b, "| %s %s | %s |\n", l.Glyph(), escapeMarkdown(l.Title), escapeMarkdown(l.Story()))
		p.Failures(l)
	}
	if details := wording.Sentence("\n", p.Text.String(), v.Guessed, terminal.ReviewText(v.Test), strings.Join(slices.Concat(v.SinceAccepted, v.Unnamed, v.Coverage), "\n")); details != "" {
		fmt.Fprintf(&b, "\n%s\n", codeBlock(details))
	}
	_, err := io.WriteString(w, b.String())
	return err
}
