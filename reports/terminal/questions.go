package terminal

import (
	"cmp"
	"fmt"
	"io"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// ReviewLines has one text for each question, and then the next step.
func ReviewLines(v model.Test) (lines []string) {
	for _, group := range v.Review() {
		p := &Printer{Width: FileWidth}
		p.group(group)
		lines = append(lines, strings.TrimSpace(strings.TrimPrefix(p.Text.String(), "? ")))
	}
	if next := v.NextStep(); next != nil {
		lines = append(lines, next.String())
	}
	return lines
}

// WriteQuestions writes questions by their owners, with examples and answers.
func WriteQuestions(w io.Writer, t Terminal, questions []result.Question) error {
	p := NewPrinter(t)
	var all []combined.Question
	for _, q := range model.EscapeResult(questions) {
		all = append(all, combined.Question{Question: q})
	}
	for _, group := range model.ByOwner(all) {
		p.group(group)
	}
	return p.write(w)
}

// WriteChoices writes a question with a number for each of its answers.
func WriteChoices(w io.Writer, t Terminal, q result.Question) error {
	p, q := NewPrinter(t), model.EscapeResult(q)
	p.Line("")
	p.question(combined.Question{Question: q})
	for i, f := range q.Fixes {
		text := f.String()
		if f.Recommended {
			text += " (recommended)"
		}
		p.paragraph(plain, fmt.Sprintf("  %d  ", i+1), text)
	}
	if len(q.Fixes) > 0 {
		p.paragraph(plain, "  s  ", "Skip. Without an answer, the test cannot pass")
	}
	return p.write(w)
}

// question writes what was seen. It names the stages only if the question is about no place.
func (p *Printer) question(q combined.Question, changes ...string) {
	if q.Place == "" {
		q.Text = wording.Sentence(": ", model.StageNames(q.Stages), q.Text)
	}
	lines := 4
	if q.Kind == result.Misfit || len(q.Fixes) > 0 { // a quote from the log, or the fault and its line, come last
		lines = 10
	}
	p.paragraph(yellow, "? ", wording.Cut(q.Text, lines*p.Width))
	for _, change := range changes {
		p.paragraph(plain, "  - ", wording.Cut(change, 3*p.Width))
	}
	p.field("Example", wording.Cut(q.Example, 2*(p.Width-labelWidth)))
}

// fix writes a line for the target file, with its condition as a comment. The line is never broken, so it can be copied.
func (p *Printer) fix(label string, f result.Fix) {
	line, comment := labelled(label)+p.styleText(bold, f.Line()), "# if "+f.If
	if labelWidth+ansi.StringWidth(f.Line()+"  "+comment) <= p.Width {
		p.Line(line + "  " + comment)
		return
	}
	p.Line(line)
	p.paragraph(plain, labelled("")+"# ", "if "+f.If)
}

// answer says when to write a line. A long line stands below its condition, and is not broken either.
func (p *Printer) answer(f result.Fix) {
	const indent = "  "
	if ansi.StringWidth(indent+f.String()) <= p.Width {
		p.Line(indent + f.String())
		return
	}
	p.paragraph(plain, indent, "If "+f.If+", write")
	p.Line(indent + "  " + f.Line())
}

func (p *Printer) group(g model.QuestionGroup) {
	p.question(g.Question, g.Changes...)
	p.field("Also", g.More())
	if !model.Recommends(g.Question) {
		for _, f := range g.Fixes {
			p.answer(f)
		}
		return
	}
	for _, f := range g.Recommended() {
		p.fix("Recommended", f)
	}
	for _, f := range g.Alternatives() {
		p.fix("Otherwise", f)
	}
}

// groupBriefly writes one example and the recommendations.
func (p *Printer) groupBriefly(g model.QuestionGroup) {
	p.paragraph(yellow, "? ", wording.Cut(cmp.Or(g.Example, g.Text), p.Width-2))
	for _, f := range g.Recommended() {
		p.Line(labelled("Recommended") + p.styleText(bold, f.Line()))
	}
}

// ReviewText is the whole review, for files that hold plain text.
func ReviewText(v model.Test) string {
	p := &Printer{Width: FileWidth}
	for _, group := range v.Review() {
		p.group(group)
	}
	if next := v.NextStep(); next != nil {
		p.Line(next.String())
	}
	return p.Text.String()
}

// mostInFull is how many groups with a recommendation a summary shows in full.
const mostInFull = 3

// addReview adds the open questions to a summary. If they can be accepted, it shows each recommended line, however many
// there are. It returns the places of the questions that had no room.
func (s *Screenful) addReview(v model.Test) (left []string) {
	groups := v.Review()
	for _, group := range groups {
		write := func(p *Printer) { p.group(group) }
		if len(groups) > mostInFull && model.Recommends(group.Question) {
			write = func(p *Printer) { p.groupBriefly(group) }
		}
		switch {
		case v.Exit == verdict.ExitInconclusive && model.Recommends(group.Question):
			s.force(write)
		case v.ByRoute && group.ExplainedBy(v.Findings):
			left = append(left, group.Subject())
		case s.fit(write):
		case v.Exit == verdict.ExitInconclusive && len(group.Fixes) > 0: // the test cannot pass without its answer
			s.force(write)
		case group.Place != "":
			left = append(left, group.Subject())
		default:
			s.omitted++
		}
	}
	return left
}
