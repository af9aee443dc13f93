package decide

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/provider/mailbox"
)

// This file words the questions, and lists their answers. The table chooses among them.

// RecordsAttempt says when not_compared may name one kind of row.
const RecordsAttempt = "this kind of row only records the attempt"

// Declare is the line that names the place of a difference in a list.
func Declare(d effect.Difference, when, field string) result.Fix {
	return result.Fix{If: when, Field: field, Value: d.Declaration(), List: true}
}

// AllowMessages is the line that allows what has happened to the messages of a queue.
func AllowMessages(d effect.Difference) result.Fix {
	when, mayBe := "its receivers can do without a message", "lost"
	if d.More {
		when, mayBe = "its receivers recognise a duplicate", "repeated"
	}
	queue := effect.Place{Table: d.Destination()}.Declaration()
	return result.Fix{If: when, Field: "publishes", Value: fmt.Sprintf("{%s: {may_be: %s}}", queue, mayBe)}
}

func (c Case) once() result.Fix { return Declare(c.Difference, "this is an effect", once) }

// ignore is the line that stops comparing the place. The main effect has none.
func (c Case) ignore(when string) []result.Fix {
	if c.Main {
		return nil
	}
	return []result.Fix{Declare(c.Difference, cmp.Or(c.HarmlessIf, when), notCompared)}
}

// askWhat asks whether a place is work or bookkeeping.
func askWhat(c Case, q *result.Question) {
	switch q.Fixes = []result.Fix{c.once()}; {
	case c.Destination() != "":
		q.Fixes = append(q.Fixes, AllowMessages(c.Difference))
	case slices.Contains(c.File.OnceCalls, c.Table):
		q.Fixes = c.ignore("it may be repeated")
	case c.Store == effect.Calls:
		q.Fixes = append(q.Fixes, c.ignore("the call may be repeated")...)
	case c.KindIn != "":
		q.Fixes = append(q.Fixes, c.ignore(RecordsAttempt)...)
	default:
		q.Fixes = append(q.Fixes, c.ignore("it only counts or logs")...)
	}
}

func askAboutTrace(c Case, q *result.Question) {
	askWhat(c, q)
	q.Text += " No other place would show whether the work was done again. Look at what the code does when it counts."
}

func askAboutVariation(c Case, q *result.Question) {
	q.Fixes = c.ignore(c.File.Words().Requests + " may change it in different ways")
}

func askAboutState(c Case, q *result.Question) {
	q.Text += " It may be the state of work that takes longer than the test has waited. If so, write that time in effects_within."
	q.Fixes = []result.Fix{Declare(c.Difference, "it only moves on with time", notCompared)}
}

func askAboutWait(c Case, q *result.Question) {
	q.Kind = result.LateWork
	q.Fixes = append([]result.Fix{{If: c.File.Words().Requests + " cause this", Field: "effects_within", Value: "5s"}}, c.ignore("they do not")...)
}

func askAboutConnection(c Case, q *result.Question) {
	q.Kind, q.Example = result.UnnamedConnection, ""
	q.Text += " If it must not happen twice, name that service under calls or stores."
	q.Fixes = []result.Fix{Declare(c.Difference, "the service may reach it with each attempt", "allow")}
	to, err := netip.ParseAddrPort(c.Place.Table)
	if err == nil && to.Addr().IsLoopback() { // the user's database may listen there
		q.Fixes = nil
	}
}

func askAboutLostJobs(_ Case, q *result.Question) {
	q.Fixes = []result.Fix{{If: "you retry such jobs by hand, or can do without them", Field: "jobs", Value: "{may_be: lost}"}}
}

func askAboutLoss(c Case, q *result.Question) {
	q.Text += " Nothing had failed, so may_be: lost does not excuse it."
	q.Fixes = append([]result.Fix{Declare(c.Difference, "each operation must send it", once)}, c.ignore("only some operations send it")...)
}

func askAboutLostChange(c Case, q *result.Question) {
	q.Text += " A failure has lost that change, and no retry made up for it."
	q.Fixes = append([]result.Fix{Declare(c.Difference, "it must never be lost", once)}, c.ignore("it may be lost or repeated")...)
}

// AboutResentMail asks about a mail that a job has sent again after a fault. title names it for people.
func AboutResentMail(kind, title string) result.Question {
	d := effect.Difference{Place: effect.Place{Table: kind}, Store: effect.Calls}
	q := result.Question{Kind: result.AmbiguousPlace, Place: kind, Owner: d.Owner(), Text: "After a fault, a job sent the " + title + " again."}
	askAboutLostMail(Case{}, &q)
	q.Fixes[0].If, q.Tentative = "a mail must never be sent twice", false
	return q
}

// askAboutLostMail is tentative: another fault may show that the loss is worse.
func askAboutLostMail(_ Case, q *result.Question) {
	q.Tentative = true
	q.Text += " No service can commit and send a mail in one step."
	q.Fixes = []result.Fix{
		{If: "a crash may lose a mail", Field: "mail", Value: "{may_be: lost}"},
		{If: "a mail must never be lost", Field: "mail", Value: "{may_be: repeated}"},
	}
}

func askAboutLostCall(c Case, q *result.Question) {
	q.Tentative = true // as in askAboutLostMail
	q.Text += " No service can commit and call in one step."
	service := effect.Place{Table: c.Owner()}.Declaration()
	q.Fixes = []result.Fix{
		Declare(c.Difference, "it must never be lost", once),
		{If: "a crash may lose this call", Field: "calls", Value: "{" + service + ": {may_be: lost}}"},
	}
}

// askAboutStranded recommends nothing. The client was told of the failure, and cannot repair it.
func askAboutStranded(c Case, q *result.Question) {
	q.Text = strings.TrimSpace(strings.TrimPrefix(q.Text, c.Occasion) + " " + c.Occasion) // what is missing comes first
	if mailbox.IsMail(c.Table) {
		askAboutLostMail(c, q)
	} else {
		askAboutLostCall(c, q)
	}
	q.Tentative = false
}

func askAboutLateCall(c Case, q *result.Question) {
	askAboutLostCall(c, q)
	q.Text += " But this call has an idempotency key, so a job can repeat it. If yours does so later, write recovers_within."
}

// askAboutKey is about a doubled call whose key the test may have changed; see effect.Model.MayRekey.
func askAboutKey(_ Case, q *result.Question) { *q = Rekeyed }

// Rekeyed is that question.
var Rekeyed = result.Question{
	Kind: result.Unconfirmed, Owner: "at-most-once",
	Text: "A job made a call twice, after Idemstorm had set back the times in its row to end its lease. That may have changed the " +
		"idempotency key of the call. Shorten the lease for tests, and write how long it takes: recovers_within: 10s",
}

// askAboutJobQueue is one question for all places of the queue.
func askAboutJobQueue(c Case, q *result.Question) {
	q.Place, q.Owner = c.JobQueue.String(), c.JobQueue.String()
	q.Text = q.Place + " may hold the records of a job library that Idemstorm does not know. " +
		"Describe that library under job_libraries, and Idemstorm also lets its delays and leases pass."
	q.Tentative = len(c.JobQueue.Parts) == 1 // another stage may also have seen its channels
	var parts []string
	for _, p := range c.JobQueue.Parts {
		parts = append(parts, p.Declaration())
	}
	q.Fixes = []result.Fix{
		{If: "it only holds jobs, whose work is still compared", Field: notCompared, Value: strings.Join(parts, ", "), List: true},
		Declare(c.Difference, "this part of it is an effect", once),
	}
}
