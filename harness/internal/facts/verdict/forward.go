package verdict

import "github.com/idemstorm/idemstorm/harness/internal/facts/result"

// The parts of a result. Package internal/result describes them.
type (
	Status       = result.Status
	Question     = result.Question
	QuestionKind = result.QuestionKind
	Fix          = result.Fix
	Ledger       = result.Ledger
	Entry        = result.Entry
	Account      = result.Account
)

// The statuses.
const (
	NotJudged    = result.NotJudged
	Held         = result.Held
	Violated     = result.Violated
	Inconclusive = result.Inconclusive
)

// The kinds of questions.
const (
	AmbiguousPlace    = result.AmbiguousPlace
	UnnamedConnection = result.UnnamedConnection
	LateWork          = result.LateWork
	Unfinished        = result.Unfinished
	UndeclaredAnswer  = result.UndeclaredAnswer
	UndeclaredCall    = result.UndeclaredCall
	Unordered         = result.Unordered
	NoSteps           = result.NoSteps
	Misfit            = result.Misfit
	Unconfirmed       = result.Unconfirmed
	TooSlow           = result.TooSlow
	Disturbed         = result.Disturbed
	TimeOver          = result.TimeOver
	Interrupted       = result.Interrupted
	NotRun            = result.NotRun
	NeedsRun          = result.NeedsRun
)

// The accounts of a ledger.
const (
	AccountViolation = result.AccountViolation
	AccountQuestion  = result.AccountQuestion
	AccountCompared  = result.AccountCompared
	AccountDeclared  = result.AccountDeclared
	AccountHarmless  = result.AccountHarmless
)

// The fields of a target file that only change how facts are judged.
const (
	FieldOnce        = result.FieldOnce
	FieldNotCompared = result.FieldNotCompared
)

// RuleDeadLetter is the Rule of the messages that a consumer gave up, and a dead-letter queue took.
const RuleDeadLetter = result.RuleDeadLetter

// UnnamedUse begins each line of Network.Unnamed.
const UnnamedUse = "what the service sends to "

// AddQuestions appends the questions that a list does not ask yet. It asks once about each place.
func AddQuestions(list []Question, more ...Question) []Question {
	return result.AddQuestions(list, more...)
}

// AskEach makes a question of one kind of each text.
func AskEach(kind QuestionKind, texts ...string) []Question { return result.AskEach(kind, texts...) }
