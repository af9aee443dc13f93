package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// WriteQuestions writes questions by their owners, with examples and answers.
func WriteQuestions(w io.Writer, t Terminal, questions []verdict.Question) error {
	p := t.printer()
	var all []combined.Question
	for _, q := range escapeResult(questions) {
		all = append(all, combined.Question{Question: q})
	}
	for _, group := range byOwner(all) {
		p.group(group)
	}
	return p.write(w)
}

// WriteChoices writes a question with a number for each of its answers.
func WriteChoices(w io.Writer, t Terminal, q verdict.Question) error {
	p, q := t.printer(), escapeResult(q)
	p.line("")
	p.question(combined.Question{Question: q})
	for i, f := range q.Fixes {
		text := f.String()
		if f.Recommended {
			text += " (recommended)"
		}
		p.paragraph(plain, fmt.Sprintf("  %d  ", i+1), text)
	}
	if len(q.Fixes) > 0 {
		p.paragraph(plain, "  s  ", "Skip. The test goes on, but cannot pass")
	}
	return p.write(w)
}

// questionGroup is the questions about one table, prefix of keys or host. One without a recommendation stands alone.
type questionGroup struct {
	combined.Question // the first one
	Others            []combined.Question
}

func byOwner(all []combined.Question) (groups []questionGroup) {
	at := map[string]int{}
	for _, q := range all {
		if i, known := at[q.Owner]; known && recommends(q) {
			groups[i].Others = append(groups[i].Others, q)
			continue
		}
		if q.Owner != "" && recommends(q) {
			at[q.Owner] = len(groups)
		}
		groups = append(groups, questionGroup{Question: q})
	}
	return groups
}

func recommends(q combined.Question) bool {
	return slices.ContainsFunc(q.Fixes, func(f verdict.Fix) bool { return f.Recommended })
}

// Recommended joins the recommendations of the group into one line for each list.
func (g questionGroup) Recommended() (joined []verdict.Fix) {
	var seen []string
	for _, q := range append([]combined.Question{g.Question}, g.Others...) {
		for _, f := range q.Fixes {
			switch at := slices.IndexFunc(joined, func(old verdict.Fix) bool { return old.List && old.Field == f.Field }); {
			case !f.Recommended || slices.Contains(seen, f.Line()):
				continue
			case at < 0:
				joined = append(joined, f)
			default:
				joined[at].Value += ", " + f.Value
			}
			seen = append(seen, f.Line())
		}
	}
	return joined
}

// Alternatives are the answers to the first question that are not recommended.
func (g questionGroup) Alternatives() []verdict.Fix {
	return slices.DeleteFunc(slices.Clone(g.Fixes), func(f verdict.Fix) bool { return f.Recommended })
}

// More counts the other questions of the group; "" if there are none.
func (g questionGroup) More() string {
	if len(g.Others) == 0 {
		return ""
	}
	return countOf(len(g.Others), "more question", "more questions") + " about " + g.Owner
}

// question writes what was seen. It names the stages only if the question is about no place.
func (p *printer) question(q combined.Question) {
	if q.Place == "" {
		q.Text = sentence(": ", stageNames(q.Stages), q.Text)
	}
	lines := 4
	if q.Kind == verdict.Misfit { // nothing else was tested, and the quote from the log comes last
		lines = 10
	}
	p.paragraph(yellow, "? ", cut(q.Text, lines*p.width))
	p.field("Example", cut(q.Example, 2*(p.width-labelWidth)))
}

// fix writes a line for the target file, with its condition as a comment. The line is never broken, so it can be copied.
func (p *printer) fix(label string, f verdict.Fix) {
	line, comment := labelled(label)+p.styleText(bold, f.Line()), "# if "+f.If
	if labelWidth+utf8.RuneCountInString(f.Line()+"  "+comment) <= p.width {
		p.line(line + "  " + comment)
		return
	}
	p.line(line)
	p.paragraph(plain, labelled("")+"# ", "if "+f.If)
}

func (p *printer) group(g questionGroup) {
	p.question(g.Question)
	p.field("Also", g.More())
	if !recommends(g.Question) {
		for _, f := range g.Fixes {
			p.paragraph(plain, "  ", f.String())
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
func (p *printer) groupBriefly(g questionGroup) {
	p.paragraph(yellow, "? ", cut(cmp.Or(g.Example, g.Text), p.width-2))
	for _, f := range g.Recommended() {
		p.line(labelled("Recommended") + p.styleText(bold, f.Line()))
	}
}

// stageNames names the first stages of a list.
func stageNames(stages []string) string {
	if more := len(stages) - mostUnjudged; more > 1 {
		return fmt.Sprintf("%s and %d more", strings.Join(stages[:mostUnjudged], ", "), more)
	}
	return strings.Join(stages, ", ")
}

// Review is the open questions by their owners.
func (v combinedView) Review() []questionGroup { return byOwner(v.Questions) }

// nextStep is the command that ends a review, and what it is for.
type nextStep struct{ Purpose, Command string }

// NextStep is nil if no answer can give the test another verdict.
func (v combinedView) NextStep() *nextStep {
	declares := func(q combined.Question) bool { return slices.ContainsFunc(q.Fixes, verdict.Fix.Declares) }
	decidable := func(q combined.Question) bool {
		return slices.ContainsFunc(q.Fixes, func(f verdict.Fix) bool { return f.Recommended && f.Declares() })
	}
	switch {
	case v.Exit != verdict.ExitInconclusive:
	case v.rejudged && slices.ContainsFunc(v.Questions, recommends) && !slices.ContainsFunc(v.Questions, decidable):
		return &nextStep{"With the recommended lines in the target file, test again", "idemstorm test " + shellWord(v.Target)}
	case slices.ContainsFunc(v.Questions, recommends):
		return &nextStep{"To accept the recommended lines", "idemstorm check --accept " + shellWord(v.dir)}
	case len(v.NotRun) == 0 && slices.ContainsFunc(v.Questions, declares):
		return &nextStep{"After you have answered in the target file", "idemstorm check " + shellWord(v.dir)}
	}
	return nil
}

// String is one line; "" for nil.
func (n *nextStep) String() string {
	if n == nil {
		return ""
	}
	return n.Purpose + ": " + n.Command
}

// reviewText is the whole review, for files that hold plain text.
func (v combinedView) reviewText() string {
	p := &printer{width: junitWidth}
	for _, group := range v.Review() {
		p.group(group)
	}
	if next := v.NextStep(); next != nil {
		p.line(next.String())
	}
	return p.text.String()
}

// mostInFull is how many groups with a recommendation a summary shows in full.
const mostInFull = 3

// addReview adds the open questions to a summary. If they can be accepted, it shows each recommended line, however many
// there are. It returns the places of the questions that had no room.
func (s *screenful) addReview(v combinedView) (left []string) {
	groups := v.Review()
	for _, group := range groups {
		write := func(p *printer) { p.group(group) }
		if len(groups) > mostInFull && recommends(group.Question) {
			write = func(p *printer) { p.groupBriefly(group) }
		}
		switch {
		case v.Exit == verdict.ExitInconclusive && recommends(group.Question):
			s.force(write)
		case s.fit(write):
		case group.Place != "":
			left = append(left, cmp.Or(group.Owner, group.Place))
		default:
			s.omitted++
		}
	}
	return left
}
