// Package decide says what follows from a difference and its proofs: an entry of the ledger, and for a question the
// lines that answer it. It recommends a line only for a proof. No name counts.
package decide

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

// Case is a difference, with what the target file says.
type Case struct {
	effect.Difference
	File effect.Declared
}

// Row is one line of the table. harness/judge/README.md shows all of them.
type Row struct {
	When       string // for people
	Account    result.Account
	Recommends string // the field of the recommended line; "" for none

	applies func(Case) bool
	ask     func(Case, *result.Question) // adds the answers, and may add to the text
}

const (
	once        = result.FieldOnce
	notCompared = result.FieldNotCompared
)

func asks(when, recommends string, applies func(Case) bool, ask func(Case, *result.Question)) Row {
	return Row{when, result.AccountQuestion, recommends, applies, ask}
}

// Table has the decisions. The first row that applies counts.
var Table = []Row{
	asks("a call is doubled after the test has set a time back, which may have changed its key", "",
		func(c Case) bool { return c.Rekeyed }, askAboutKey),
	{When: "the place is declared or shown to be work", Account: result.AccountViolation, applies: isWork},

	// What the test has not seen.
	asks("the place may hold the records of an unknown job library, and the work shows elsewhere", notCompared,
		func(c Case) bool { return c.JobQueue != nil && !c.In(c.File.Once) }, askAboutJobQueue),
	asks("a library has given up a job after a fault", "",
		func(c Case) bool { return c.Place == effect.LostJobs }, askAboutLostJobs),
	asks("a repetition uses a connection that the test cannot read", "",
		func(c Case) bool { return c.Store == effect.Unnamed }, askAboutConnection),
	asks("the place changes later than the test has waited", "effects_within",
		func(c Case) bool { return c.During == effect.Late }, askAboutWait),
	asks("a state may belong to a job that takes longer than the test has waited", "",
		func(c Case) bool { return c.State && c.File.MayHaveJobs() }, askAboutState),
	asks("the controls cannot predict the place, or a difference came only once", "",
		func(c Case) bool { return c.Class == effect.Unproven }, askAboutVariation),

	// What was lost.
	asks("a call or a message is lost without a fault", "",
		func(c Case) bool { return isLost(c) && c.Faultless }, askAboutLoss),
	asks("a fault loses a mail or a call, and each retry is refused", "", func(c Case) bool { return c.Stranded }, askAboutStranded),
	asks("a fault loses a mail, and the file does not say which risk the service takes", "mail",
		func(c Case) bool { return isLostCall(c) && mailbox.IsMail(c.Table) }, askAboutLostMail),
	asks("a fault loses a call that has a key, and is declared under `once`", once,
		func(c Case) bool { return isLostCall(c) && c.Keyed && slices.Contains(c.File.OnceCalls, c.Table) }, askAboutLostCall),
	asks("a fault loses a call that has a key, so a job could repeat it", "",
		func(c Case) bool { return isLostCall(c) && c.Keyed && c.File.MayHaveJobs() }, askAboutLateCall),
	asks("a fault loses any other call: no service can commit and call in one step", "calls", isLostCall, askAboutLostCall),

	// Proofs of work that stop short of a violation.
	asks("the place is the main effect", once, func(c Case) bool { return c.Main }, askWhat),
	asks("one key was claimed twice", once, func(c Case) bool { return c.Claim && c.More }, askWhat),
	asks("a count is the only trace of the work", "", func(c Case) bool { return c.OnlyTrace && c.More }, askAboutTrace),

	// Proofs of bookkeeping.
	asks("a number rises by one with each attempt, in the record of its key", notCompared,
		func(c Case) bool { return c.ByOne && c.Own && c.More && !c.Taken }, askWhat),
	asks("no execution makes the change, which only adds a row or a kind of row without an amount, a call, or one to a count", notCompared,
		isBesideExecutions, askWhat),
	asks("a job is queued or tried twice, and its work is compared", notCompared, isSpareJob, askWhat),
	asks("a call is a query, or tells the time and nothing of the operation", notCompared,
		func(c Case) bool { return c.Reports }, askWhat),

	asks("a fault loses a change that each execution makes", "",
		func(c Case) bool {
			return c.Usual && !c.More && !c.Faultless && c.During == effect.Tested && c.Destination() == ""
		}, askAboutLostChange),

	asks("anything else", "", func(Case) bool { return true }, askWhat),
}

func isWork(c Case) bool { return c.Class == effect.Effect }

func isLost(c Case) bool     { return isLostCall(c) || c.Destination() != "" && !c.More }
func isLostCall(c Case) bool { return c.Store == effect.Calls && !c.More }

// isSpareJob is false for a call or a message: nothing compares what its receiver does.
func isSpareJob(c Case) bool {
	return c.Queue && c.More && !c.Stays && c.Store != effect.Calls && c.Destination() == ""
}

func isBesideExecutions(c Case) bool {
	adds := !c.Existing && !c.Carries || c.ByOne && !c.Taken
	return !c.Usual && !c.Renewed && c.More && adds && c.During != effect.Idle && c.Destination() == ""
}

// Decision is the row that applies to a case. Question is zero unless that row asks one.
type Decision struct {
	Row
	Question result.Question
}

// Recommended is the line that the decision recommends, if there is one.
func (d Decision) Recommended() (fix result.Fix, found bool) {
	for _, fix := range d.Question.Fixes {
		if fix.Recommended {
			return fix, true
		}
	}
	return fix, false
}

// About decides a difference.
func About(d effect.Difference, file effect.Declared) Decision {
	c := Case{d, file}
	row := Table[slices.IndexFunc(Table, func(r Row) bool { return r.applies(c) })]
	if row.ask == nil {
		return Decision{Row: row}
	}
	q := result.Question{Kind: result.AmbiguousPlace, Place: d.Place.String(), Owner: d.Owner(), Text: d.Sentence}
	if d.Mail != "" { // a sentence that fits any place has its name
		q.Text = strings.ReplaceAll(q.Text, d.Table, "the "+d.Mail)
	}
	if len(d.Example) > 0 {
		q.Example = d.Example[len(d.Example)-1].String()
	}
	row.ask(c, &q)
	if at := slices.IndexFunc(q.Fixes, func(f result.Fix) bool { return f.Field == row.Recommends }); at >= 0 {
		q.Fixes[at].Recommended = true
	}
	q.Owner = cmp.Or(eventOf(c, q), q.Owner)
	return Decision{row, q}
}

// eventOf is the owner of a question that only asks whether a lost or doubled change is work. So a review asks once
// about all places of a job that never ran. It is "" for any other question.
func eventOf(c Case, q result.Question) string {
	isOtherAnswer := func(f result.Fix) bool { return f.Recommended || f.Field != once && f.Field != notCompared }
	switch {
	case q.Kind != result.AmbiguousPlace, len(q.Fixes) == 0, q.Fixes[0].Field != once, slices.ContainsFunc(q.Fixes, isOtherAnswer):
		return ""
	case c.During != effect.Tested && c.During != effect.Repetition:
		return ""
	case c.More:
		return "doubled changes"
	}
	return "lost changes"
}
