package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
)

// QuestionKind says why a question is asked.
type QuestionKind string

// The kinds of questions.
const (
	AmbiguousPlace    QuestionKind = "ambiguous-place"    // a place changes, and may be an effect or bookkeeping
	UnnamedConnection QuestionKind = "unnamed-connection" // the service uses an address that the target file does not name
	LateWork          QuestionKind = "late-work"          // a place changes after the answer
	Unfinished        QuestionKind = "unfinished"         // a check could not look, or could not finish
	UndeclaredAnswer  QuestionKind = "undeclared-answer"  // the target file does not say what an answer of the service means
	UndeclaredCall    QuestionKind = "undeclared-call"    // the target file does not say whether a call may be repeated
	Unordered         QuestionKind = "unordered"          // requests may meet where the explorer cannot order them
	NoSteps           QuestionKind = "no-steps"           // the service's only store runs inside it, so nothing can be ordered
	Misfit            QuestionKind = "misfit"             // the target file does not fit the service
	Unconfirmed       QuestionKind = "unconfirmed"        // a violation was seen only once, or the test itself may have caused it
	TooSlow           QuestionKind = "too-slow"           // a latency limit of a scenario was passed
	Disturbed         QuestionKind = "disturbed"          // a busy machine, or Idemstorm itself, has kept a check from looking
	TimeOver          QuestionKind = "time-over"          // the time of the test ended a stage
	Interrupted       QuestionKind = "interrupted"        // a signal ended a stage
	NotRun            QuestionKind = "not-run"            // a stage did not begin
	Repeating         QuestionKind = "repeating"          // routes without a key do their work again
	UntestedRoute     QuestionKind = "untested-route"     // routes have no request that works
	OpenDuty          QuestionKind = "open-duty"          // no stage has done something that the route needs
	InFlow            QuestionKind = "in-flow"            // two recorded steps do the same work, or their order matters
	NarrowKey         QuestionKind = "narrow-key"         // a number acts as the key, and may be unique only for one sender
	FailsOpen         QuestionKind = "fails-open"         // a route works on while its key store is away
	NeedsRun          QuestionKind = "needs-run"          // the saved facts do not show what follows from an answer
)

// Question is something that keeps a result from passing until the user has answered it.
type Question struct {
	Kind    QuestionKind `json:"kind"`
	Place   string       `json:"place,omitempty"`   // as a target file names it
	Owner   string       `json:"owner,omitempty"`   // the table, prefix of keys or host under which a review lists it; or the check of an unconfirmed violation
	Text    string       `json:"text"`              // what was seen, in whole sentences
	Example string       `json:"example,omitempty"` // a row that shows it
	Fixes   []Fix        `json:"fixes,omitempty"`   // the possible answers

	Tentative bool `json:"tentative,omitempty"` // its recommendation gives way to a firm one about the same place

	WouldWarn string `json:"would_warn,omitempty"` // the check whose warning is all that would follow if the doubt were proved
}

// AddQuestions appends the questions that a list does not ask yet. It asks once about each place.
// A doubt that could end in a failure replaces the same doubt about a warning.
func AddQuestions(list []Question, more ...Question) []Question {
	for _, q := range more {
		if at := slices.IndexFunc(list, q.Same); at < 0 {
			list = append(slices.Clip(list), q)
		} else if list[at].Tentative && !q.Tentative || list[at].WouldWarn != "" && q.WouldWarn == "" {
			list = slices.Replace(slices.Clone(list), at, at+1, q)
		}
	}
	return list
}

// AskEach makes a question of one kind of each text.
func AskEach(kind QuestionKind, texts ...string) (questions []Question) {
	for _, text := range texts {
		questions = append(questions, Question{Kind: kind, Text: text})
	}
	return questions
}

// Same reports whether two questions ask the same. Questions about one place may quote different values.
func (q Question) Same(other Question) bool {
	return q.Kind == other.Kind && q.Place == other.Place && (q.Place != "" || q.Text == other.Text)
}

// Fix is a line of the target file that answers a question.
type Fix struct {
	If    string `json:"if"`             // when it applies, such as "this is an effect"
	Field string `json:"field"`          // at the top level of the file
	Value string `json:"value"`          // in YAML
	List  bool   `json:"list,omitempty"` // the field is a list, and Value is one more element

	Recommended bool `json:"recommended,omitempty"` // a review writes it when the user accepts; at most one fix of a question is
}

// The fields of a target file that only change how facts are judged.
const (
	FieldOnce        = "once"
	FieldNotCompared = "not_compared"
	FieldMayRepeat   = "may_repeat"
	FieldMayFailOpen = "may_fail_open"
	FieldUntested    = "untested"
)

// Declares reports whether saved facts can be judged with the fix. Any other fix needs a new run.
func (f Fix) Declares() bool {
	return IsTried(f) || slices.Contains([]string{FieldOnce, FieldNotCompared, FieldMayRepeat, FieldUntested}, f.Field) ||
		f.Field == FieldMayFailOpen && f.List ||
		f.Field == "calls" && strings.HasSuffix(f.Value, ": {may_be: lost}}") || f.Line() == "mail: {may_be: lost}"
}

// IsTried reports whether the stages of a test run as if the target file had a fix that the check asks for.
func IsTried(f Fix) bool {
	return f.Field == "contract" && strings.HasPrefix(f.Value, "{replay: ") || strings.Contains(f.Value, ": {contract: {replay: ")
}

// Line is the fix as a line of YAML.
func (f Fix) Line() string {
	if f.List {
		return fmt.Sprintf("%s: [%s]", f.Field, f.Value)
	}
	return f.Field + ": " + f.Value
}

// String says when to write which line.
func (f Fix) String() string { return fmt.Sprintf("If %s, write %s", f.If, f.Line()) }

// String is the question with its answers.
func (q Question) String() string {
	var fixes []string
	for _, f := range q.Fixes {
		fixes = append(fixes, f.String())
	}
	return strings.TrimSpace(q.Text + " " + strings.Join(fixes, ". "))
}

// AskAboutTwins is the question about a harm that only a guessed second process of some workers has shown.
func AskAboutTwins(workers []string, v Violation) Question {
	text := fmt.Sprintf("with two processes of %s: %s. One process has not shown that. If two ever run at once, as during a "+
		"deployment, write replicas: 2 under companions. Otherwise write replicas: 1",
		strings.Join(workers, " and "), strings.TrimSuffix(cmp.Or(v.Harm, v.Sentence, v.Invariant), "."))
	return Question{Kind: Unconfirmed, Owner: v.Invariant, Text: text}
}
