// Package markdown writes results for the job pages of CI servers.
package markdown

import (
	"bytes"
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/template"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// mostMarkdown is the size that CI job summaries take, in bytes, with room for the line that says where it was cut.
const mostMarkdown = 64<<10 - 400

//go:embed summary.md.tmpl
var summaryTemplate string

var summary = template.Must(template.New("summary").Funcs(template.FuncMap{
	"duration": wording.Duration, "count": wording.Count, "looked": model.CountText, "remark": model.FindingNote, "q": model.QuantileText, "gatevalue": model.GateValue, "gateinterval": model.GateInterval, "gatelimit": model.GateLimit, "most": model.FormatMax,
	"lastlines": wording.LastLines, "join": func(lines []string) string { return strings.Join(lines, "\n") },
	"glyph":      func(s result.Status) string { return wording.Glyphs[s] },
	"statusword": func(s result.Status) string { return wording.StatusWords[s] },
	"p99":        model.P99Text, "errors": model.ErrorCount, "capital": wording.Capitalize,
	"ledger": ledgerMarkdown,
	"cell":   func(s string) string { return escapeMarkdown(wording.CutCounted(s, 400)) }, "prose": escapeMarkdown, "code": codeSpan, "fence": codeBlock,
}).Parse(summaryTemplate))

// markdownSection is what one run's part of the summary is made from.
type markdownSection struct {
	Run      verdict.Run
	Lead     model.Lead
	Findings []verdict.Finding
	Unjudged []model.LeftOutGroup
	Losses   *model.LossTable
	Examples []markdownExample
	Faults   []model.FaultRow
	Checks   []model.FaultCheck
	Overlap  string
	Errors   []model.FailureRow
}

type markdownExample struct{ Invariant, Text string }

// WriteMarkdown writes a summary for CI job pages: at most 64 KB. Verdicts come first, then what broke in each run, then
// counterexamples, then tables; what does not fit is left out from the end, and the last line says so. Of several runs, it has
// only what a reader must act on.
func WriteMarkdown(w io.Writer, runs ...verdict.Run) error { return write(w, nil, runs) }

// WriteWithBaseline is WriteMarkdown with the differences from a baseline below the verdicts.
func WriteWithBaseline(w io.Writer, b model.Baseline, runs ...verdict.Run) error {
	differences, err := render("baseline", model.NewBaselineTable(b))
	if err != nil {
		return fmt.Errorf("write summary: %w", err)
	}
	return write(w, differences, runs)
}

func write(w io.Writer, differences []byte, runs []verdict.Run) error {
	sections := make([]markdownSection, len(runs))
	runs = model.EscapeRuns(runs)
	for i, r := range runs {
		s := markdownSection{
			Run: r, Lead: model.NewLead(r), Findings: model.SortFindings(model.Judged(r.Verdict.Findings)), Losses: model.NewLossTable(r.Verdict.Losses, model.MostLostMarkdown),
			Faults: model.FaultRows(r), Checks: model.FaultInvariants(r), Overlap: model.SharedKeysNote(r), Errors: model.NewFailureTable(r).Errors,
		}
		for _, f := range r.Verdict.Findings {
			if len(f.Violations) > 0 { // the first is the smallest; larger formats have the others
				p := &terminal.Printer{Width: terminal.FileWidth}
				p.Example(model.NewExample(r, f, f.Violations[0]))
				s.Examples = append(s.Examples, markdownExample{f.Invariant, p.Text.String()})
			}
		}
		sections[i] = s
	}
	var parts []part
	if len(sections) == 1 {
		s := sections[0]
		s.Unjudged = model.NotJudged(runs...)
		parts = []part{{"section", s, 0}, {"examples", s, 1}, {"tables", s, 2}}
	} else if len(sections) > 1 {
		parts = suiteParts(sections, runs)
	}
	text, err := fillMarkdown(sections, differences, slices.Insert(parts, 0, part{"routes", model.RouteRows(runs...), 1}))
	if err != nil {
		return fmt.Errorf("write summary: %w", err)
	}
	_, err = w.Write(text)
	return err
}

// part is a template with its data. Those of the lowest rank get room first.
type part struct {
	name string
	data any
	rank int
}

// fillMarkdown keeps the text in the order of the parts.
func fillMarkdown(sections []markdownSection, differences []byte, parts []part) ([]byte, error) {
	head, err := render("head", sections)
	if err != nil {
		return nil, err
	}
	head = append(head, differences...)
	room := mostMarkdown - len(head)
	if room < 0 {
		whole := bytes.LastIndexByte(head[:mostMarkdown], '\n') + 1 // half a table row would spoil the page after it
		return append(head[:whole], CutNotice...), nil
	}
	texts := make([][]byte, len(parts))
	cut := false
	for rank := range 3 {
		for i, p := range parts {
			if p.rank != rank {
				continue
			}
			text, err := render(p.name, p.data)
			if err != nil {
				return nil, err
			}
			if len(text) > room {
				cut = true
				continue
			}
			room -= len(text)
			texts[i] = text
		}
	}
	out := slices.Concat(append([][]byte{head}, texts...)...)
	if cut {
		out = append(out, CutNotice...)
	}
	return out, nil
}

const CutNotice = "\n---\n**Cut here:** parts that did not fit into 64 KB were left out. " + model.HTMLFile + " has everything.\n"

func render(name string, data any) ([]byte, error) {
	var b bytes.Buffer
	if err := summary.ExecuteTemplate(&b, name, data); err != nil {
		return nil, err
	}
	return b.Bytes(), nil
}

var markdownEscapes = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "&", "&amp;", "|", `\|`,
	"#", `\#`, "~", `\~`, "@", "@\u200b", "$", `\$`, "://", ":\u200b//", "\n", " ",
)

// escapeMarkdown removes every special meaning: no markup, no HTML, no mention of a user, no link.
func escapeMarkdown(s string) string { return markdownEscapes.Replace(s) }

// codeSpan quotes text with more backticks than it holds.
func codeSpan(s string) string {
	fence := strings.Repeat("`", maxFenceLength(s)+1)
	return fence + " " + strings.ReplaceAll(s, "\n", " ") + " " + fence
}

// codeBlock fences text with more backticks than it holds.
func codeBlock(s string) string {
	fence := strings.Repeat("`", max(3, maxFenceLength(s)+1))
	return fence + "text\n" + strings.TrimRight(s, "\n") + "\n" + fence
}

// maxFenceLength is the length of the longest run of backticks.
func maxFenceLength(s string) int {
	most, run := 0, 0
	for _, r := range s {
		if r != '`' {
			run = 0
			continue
		}
		run++
		most = max(most, run)
	}
	return most
}
