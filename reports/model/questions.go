package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"al.essio.dev/pkg/shellescape"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// QuestionGroup is the questions about one event, or those with a recommendation about one table, prefix of keys or
// host. Any other question stands alone.
type QuestionGroup struct {
	combined.Question // the first one, or the question about the whole event
	Others            []combined.Question
	Changes           []string // of an event with several places: what was seen at each
	Places            []string // of an event
}

func ByOwner(all []combined.Question) (groups []QuestionGroup) {
	at := map[string]int{}
	for n, q := range all {
		isOther := func(other combined.Question) bool { return !sameEvent(q, other) }
		if !isOther(q) {
			if slices.IndexFunc(all, func(other combined.Question) bool { return sameEvent(q, other) }) == n {
				groups = append(groups, joinEvent(slices.DeleteFunc(slices.Clone(all), isOther)))
			}
			continue
		}
		if i, known := at[q.Owner]; known && Recommends(q) {
			groups[i].Others = append(groups[i].Others, q)
			continue
		}
		if q.Owner != "" && Recommends(q) {
			at[q.Owner] = len(groups)
		}
		groups = append(groups, QuestionGroup{Question: q})
	}
	return groups
}

// Subject names what the group asks about.
func (g QuestionGroup) Subject() string {
	return cmp.Or(StageNames(g.Places), g.Owner, g.Place)
}

// asked words each kind of question as one. %s is its subject.
var asked = map[result.QuestionKind]string{
	result.AmbiguousPlace:    "Is the change of %s a part of the work, or only bookkeeping?",
	result.LateWork:          "Is the late change of %s work of the request?",
	result.UnnamedConnection: "What does the service use %s for?",
	result.UndeclaredAnswer:  "What does this answer of the service mean?",
	result.UndeclaredCall:    "How does %s answer, and may a call there be repeated?",
	result.Repeating:         "May these routes do their work again when a client repeats them?",
	result.UntestedRoute:     "Can these routes get a request that works, or do they need no test?",
	result.OpenDuty:          "Can you remove what has stopped this trial, or do you need no verdict on it?",
	result.InFlow:            "May these steps do the same work, or come in any order?",
	result.NarrowKey:         "Is this number unique for all senders?",
	result.FailsOpen:         "May this route work on while its key store is away?",
}

// Heading is the question itself; "" for a remark that nobody can answer.
func (g QuestionGroup) Heading() string {
	if text := asked[g.Kind]; text != "" {
		return strings.Replace(text, "%s", cmp.Or(g.Subject(), "this place"), 1)
	}
	if len(g.Fixes) > 0 {
		return "Which of these holds for your service?"
	}
	return ""
}

// WayToVerdict is the choice beside lines that only waive a check; "" if a line leads to a verdict itself.
func (g QuestionGroup) WayToVerdict() string {
	if len(g.Fixes) == 0 || slices.ContainsFunc(g.Fixes, func(f result.Fix) bool { return f.Field != result.FieldUntested }) {
		return ""
	}
	return "remove the cause that is named above, and test again"
}

// TargetFile is the file that takes the answers.
func (v Test) TargetFile() string { return cmp.Or(v.Origin.Relative(v.Target), "the target file") }

func Recommends(q combined.Question) bool {
	return slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f.Recommended })
}

// Recommended joins the recommendations of the group into one line for each list.
func (g QuestionGroup) Recommended() (joined []result.Fix) {
	var seen []string
	for _, q := range append([]combined.Question{g.Question}, g.Others...) {
		for _, f := range q.Fixes {
			if f.Recommended && !slices.Contains(seen, f.Line()) {
				joined, seen = addToList(joined, f), append(seen, f.Line())
			}
		}
	}
	return joined
}

// Alternatives are the answers to the first question that are not recommended.
func (g QuestionGroup) Alternatives() []result.Fix {
	return slices.DeleteFunc(slices.Clone(g.Fixes), func(f result.Fix) bool { return f.Recommended })
}

// More counts the other questions of the group; "" if there are none.
func (g QuestionGroup) More() string {
	if len(g.Others) == 0 {
		return ""
	}
	return wording.CountOf(len(g.Others), "more question", "more questions") + " about " + g.Owner
}

// StageNames names the first stages of a list.
func StageNames(stages []string) string {
	if more := len(stages) - mostUnjudged; more > 1 {
		return fmt.Sprintf("%s and %d more", strings.Join(stages[:mostUnjudged], ", "), more)
	}
	return strings.Join(stages, ", ")
}

// Review is the open questions by their owners.
func (v Test) Review() []QuestionGroup { return ByOwner(v.Questions) }

// nextStep is the command that ends a review, and what it is for.
type nextStep struct{ Purpose, Command string }

// Where says where to run the command. One that judges the saved test needs no variable of the service.
func (n nextStep) Where(o verdict.Origin) string {
	if strings.HasPrefix(n.Command, "idemstorm check ") {
		o.Hidden = nil
	}
	return WhereToRun(o)
}

// NextStep is nil if no answer can give the test another verdict.
func (v Test) NextStep() *nextStep {
	if v.Exit != verdict.ExitInconclusive {
		return nil
	}
	anyQuestion := func(is func(combined.Question) bool) bool { return slices.ContainsFunc(v.Questions, is) }
	decidable := func(q combined.Question) bool {
		return slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return f.Recommended && f.Declares() })
	}
	needsChoice := anyQuestion(func(q combined.Question) bool { return len(q.Fixes) > 0 && !Recommends(q) })
	dir := shellescape.Quote(v.Origin.Relative(v.dir))
	test, accept := v.Origin.Command("idemstorm test "+shellescape.Quote(v.Target)), "idemstorm check --accept "+dir
	switch {
	case v.Rejudged && anyQuestion(Recommends) && !anyQuestion(decidable):
		return &nextStep{"With the recommended lines in the target file, test again", test}
	case anyQuestion(Recommends) && needsChoice:
		return &nextStep{"Answer the other questions in the target file. Then accept the recommended lines", accept}
	case anyQuestion(Recommends):
		return &nextStep{"To accept the recommended lines", accept}
	case needsChoice && len(v.NotRun) == 0 && !anyQuestion(mayNeedNewTest):
		return &nextStep{"After you have answered in the target file", "idemstorm check " + dir}
	case needsChoice:
		return &nextStep{"After you have answered in the target file", test}
	case len(v.Pending) > 0:
		return &nextStep{"To test with your answers", test}
	}
	return nil
}

// subjectOf words a place for people: MAIL /any-subject at SMTP becomes the mail "Welcome".
func (v Test) subjectOf(place string) string {
	for _, e := range v.Ledger {
		if rest, found := strings.CutPrefix(place, e.Place); found && e.Title != "" {
			return "the " + e.Title + rest
		}
	}
	return place
}

// mayNeedNewTest reports whether a question offers an answer with which saved facts cannot be judged.
func mayNeedNewTest(q combined.Question) bool {
	return slices.ContainsFunc(q.Fixes, func(f result.Fix) bool { return !f.Declares() })
}

// String is one line; "" for nil.
func (n *nextStep) String() string {
	if n == nil {
		return ""
	}
	return n.Purpose + ": " + n.Command
}

// isCutShort reports whether a question only says that the test ended before a stage did.
func isCutShort(q combined.Question) bool {
	return q.Kind == result.NotRun || q.Kind == result.Interrupted || q.Kind == result.TimeOver
}

// asksUser is false if a question only says why a check could not finish.
func asksUser(q combined.Question) bool {
	return len(q.Fixes) > 0 || q.Kind != result.Unfinished && q.Kind != result.Disturbed
}
