package reports

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/schedule"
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
		p.review(group)
	}
	return p.write(w)
}

// WriteChoices writes a question with a number for each of its answers.
func WriteChoices(w io.Writer, t Terminal, q verdict.Question) error {
	p, q := t.printer(), escapeResult(q)
	fixes := q.Fixes
	q.Fixes = nil
	p.line("")
	p.question(nil, q)
	for i, f := range fixes {
		p.paragraph(plain, fmt.Sprintf("  %d  ", i+1), offer(f))
	}
	if len(fixes) > 0 {
		p.paragraph(plain, "  s  ", "Skip. The test goes on, but cannot pass")
	}
	return p.write(w)
}

func (p *printer) question(stages []string, q verdict.Question) {
	p.paragraph(yellow, "? ", cut(sentence(": ", stageNames(stages), q.Text), 4*p.width))
	if q.Example != "" {
		p.paragraph(plain, "  Example: ", cut(q.Example, 2*(p.width-12)))
	}
	for _, f := range q.Fixes {
		p.paragraph(plain, "  ", offer(f))
	}
}

func offer(f verdict.Fix) string {
	if f.Recommended {
		return f.String() + " (recommended)"
	}
	return f.String()
}

// stageNames names the first stages of a list.
func stageNames(stages []string) string {
	if more := len(stages) - mostUnjudged; more > 1 {
		return fmt.Sprintf("%s and %d more", strings.Join(stages[:mostUnjudged], ", "), more)
	}
	return strings.Join(stages, ", ")
}

func questionsText(questions []combined.Question) string {
	p := &printer{width: junitWidth}
	for _, q := range questions {
		p.question(q.Stages, q.Question)
	}
	return p.text.String()
}

// byOwner groups questions by their table, prefix of keys or host. One without a recommendation stands alone.
func byOwner(all []combined.Question) (groups [][]combined.Question) {
	at := map[string]int{}
	for _, q := range all {
		i, known := at[q.Owner]
		switch {
		case q.Owner == "" || !recommends(q):
			groups = append(groups, []combined.Question{q})
		case known:
			groups[i] = append(groups[i], q)
		default:
			at[q.Owner], groups = len(groups), append(groups, []combined.Question{q})
		}
	}
	return groups
}

func recommends(q combined.Question) bool {
	return slices.ContainsFunc(q.Fixes, func(f verdict.Fix) bool { return f.Recommended })
}

// recommendedLines joins the recommendations of some questions into one line for each list.
func recommendedLines(questions []combined.Question) string {
	var joined []verdict.Fix
	for _, q := range questions {
		for _, f := range q.Fixes {
			switch at := slices.IndexFunc(joined, func(old verdict.Fix) bool { return old.List && old.Field == f.Field }); {
			case !f.Recommended:
			case at < 0:
				joined = append(joined, f)
			default:
				joined[at].Value += ", " + f.Value
			}
		}
	}
	var lines []string
	for _, f := range joined {
		lines = schedule.AddNew(lines, f.Line())
	}
	return strings.Join(lines, " and ")
}

// review writes the first question of a group in full, and the recommendations for the others.
func (p *printer) review(group []combined.Question) {
	p.question(group[0].Stages, group[0].Question)
	if rest := group[1:]; len(rest) > 0 {
		more := countOf(len(rest), "more question", "more questions")
		p.paragraph(plain, "  ", fmt.Sprintf("%s has %s. Recommended: %s", group[0].Owner, more, recommendedLines(rest)))
	}
}

// mostInFull is how many groups a summary shows in full. More would not fit on one screen.
const mostInFull = 3

// addReview adds the open questions to a summary.
func (s *screenful) addReview(questions []combined.Question) {
	groups := byOwner(questions)
	for _, group := range groups {
		s.add(func(p *printer) {
			if first := group[0]; len(groups) <= mostInFull || !recommends(first) {
				p.review(group)
			} else {
				p.paragraph(yellow, "? ", cut(cmp.Or(first.Example, first.Text), p.width-2))
				p.paragraph(plain, "  Recommended: ", recommendedLines(group))
			}
		})
	}
}

// answerable reports whether saved facts can be judged with an answer to one of the questions.
func answerable(questions []combined.Question) bool {
	return slices.ContainsFunc(questions, func(q combined.Question) bool { return slices.ContainsFunc(q.Fixes, verdict.Fix.Declares) })
}
