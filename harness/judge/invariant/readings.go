package invariant

import (
	"bytes"
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// readings are the assumptions and the open questions about the answers of a run.
type readings struct {
	assumed   []string
	questions []result.Question
	unsure    map[history.Ref]contract.Received // the answers that may be no refusals, although they were read as such
	unclear   map[history.Ref]unclear
	conflicts map[uint64]result.Question // about the answers that can mean "in progress" or "refused", by body
	guessed   map[*scope]*Guess          // the keys whose successes may all report a fault

	limited     bool // a rate limit has refused a request
	lateByLimit bool // so final answers came after the bound
}

func (a *attempt) rateLimited() bool { return contract.RateLimited(int(a.received), a.answer()) }

// unclear is an undeclared answer that does not look like a success.
type unclear struct {
	answer  contract.Received
	isError bool // of GraphQL or JSON-RPC
}

// mostLines bounds the questions and the assumptions: the text of an answer may differ for each key.
const mostLines = 8

func addLine(lines []string, line string) []string {
	if len(lines) == mostLines || slices.Contains(lines, line) {
		return lines
	}
	return append(lines, line)
}

// readAnswer sets what the answer of a returned attempt means.
func (ix *index) readAnswer(a *attempt, e *history.Attempt) {
	route := ""
	if sc := a.op.scope; sc.route != nil && !sc.varied {
		route = sc.route.ID
	}
	got, r := received(route, e), &ix.readings
	read := ix.answers.read(got)
	kept := func() contract.Received { // the reader of the history uses its buffer again
		got.Body = slices.Clone(got.Body)
		return got
	}
	a.out, a.means, a.status = returned, meaningOf(read.Answer), int16(read.Status)
	r.limited = r.limited || a.rateLimited()
	switch {
	case read.Answer == contract.AnswerUnclear:
		a.out, a.status, r.unclear[a.ref()] = lost, 0, unclear{kept(), read.Error}
	case read.Answer == contract.AnswerRejected && ix.mayMeanInProgress(e.Body):
		r.unsure[a.ref()] = kept()
	case read.Answer == contract.AnswerRefused:
		body := ix.bodies.hash(e.Body)
		if _, known := r.conflicts[body]; !known {
			r.conflicts[body] = ix.questionAboutAnswer(got, "")
		}
	}
}

// mayMeanInProgress reports whether the words of a refusal say "in progress", while the target file says nothing of
// such answers. Words only lead to a question.
func (ix *index) mayMeanInProgress(body []byte) bool {
	c := ix.contract
	return c.Meanings.Undeclared == contract.ByControls && len(c.Meanings.Refusal) == 0 &&
		c.Promise(contract.SameInFlight).Does == contract.Unstated && contract.IsInProgress(body)
}

// setUnclear makes the rules treat an answer like a lost one: the client does not know how its request ended.
func (ix *index) setUnclear(a *attempt, answer contract.Received, likely string, tentative bool) {
	a.reread(lost, contract.AnswerUnclear, 0)
	if r := &ix.readings; len(r.questions) < mostLines {
		q := ix.questionAboutAnswer(answer, likely)
		q.Tentative = tentative
		r.questions = result.AddQuestions(r.questions, q)
	}
}

// The meanings that a target file can give to an answer.
const (
	meansTryAgain = "try_again"
	meansSuccess  = "success"
	meansRefusal  = "refusal"
)

// questionAboutAnswer offers each meaning, and recommends the likely one unless that is "".
func (ix *index) questionAboutAnswer(a contract.Received, likely string) result.Question {
	m := &ix.contract.Meanings
	q := result.Question{
		Kind: result.UndeclaredAnswer, Place: "answers: " + m.Declaration(a, "?"), Owner: "answers",
		Text: fmt.Sprintf("it is not known what an answer with status %d means.", a.Status),
	}
	for _, choice := range [][2]string{
		{meansTryAgain, "it tells the client to try again"}, {meansSuccess, "it is a success"}, {meansRefusal, "it is a final refusal"},
	} {
		q.Fixes = append(q.Fixes, result.Fix{If: choice[1], Field: "answers", Value: m.Declaration(a, choice[0]), Recommended: choice[0] == likely})
	}
	return q
}

// likelyMeaning follows from what became of an unclear answer. A client retries it. If it stayed while the request was
// executed, it is a success in other words, unless a fault has left the key in progress. If the retry got a clear
// success, it may have asked for that retry; but so may the retry of a success, so that is tentative.
func (ix *index) likelyMeaning(sc *scope, a *attempt, u unclear) (meaning string, tentative bool) {
	switch {
	case contract.IsInProgress(u.answer.Body):
		return meansTryAgain, false
	case u.isError:
		return "", false
	case sc.find(func(b *attempt) bool { return b.op == a.op && b.sent >= a.done && b.acked() }) != nil:
		if contract.ExtendsSuccess(&ix.contract.Meanings, u.answer) { // a client may well stop there
			return "", true
		}
		return meansTryAgain, true
	case slices.Contains(ix.executedRequests(sc), a.op.request):
		return meansSuccess, len(sc.faults) > 0
	}
	return "", true
}

// doubtUnsureRefusals takes back an unsure guess where the same request was executed: it may have meant "try again".
func (ix *index) doubtUnsureRefusals() {
	if len(ix.readings.unsure) == 0 {
		return
	}
	for _, sc := range ix.scopes {
		executed := ix.executedRequests(sc)
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			answer, unsure := ix.readings.unsure[a.ref()]
			stated := ix.contract.Refuses(contract.Repeated, int(a.status))
			if unsure && !stated && slices.Contains(executed, a.op.request) {
				ix.setUnclear(a, answer, likelyMeaningOfRefusal(sc, a), false)
			}
		}
	}
}

// likelyMeaningOfRefusal is "" for the first attempt under a key: whatever its words are, nothing was in progress.
func likelyMeaningOfRefusal(sc *scope, a *attempt) string {
	if sc.find(func(b *attempt) bool { return b != a && b.sent <= a.done }) == nil {
		return ""
	}
	return meansTryAgain
}

// doubtUnclear asks what each unclear answer means, unless that cannot change the verdict.
func (ix *index) doubtUnclear() {
	if len(ix.readings.unclear) == 0 {
		return
	}
	for _, sc := range ix.scopes {
		for i := range sc.attempts() {
			a := &sc.attempts()[i]
			switch u, is := ix.readings.unclear[a.ref()]; {
			case !is, u.isError && ix.isLikeFailure(sc, a):
			case a.op.malformed: // no control shows its answer, and it has no duplicate
			case ix.isLikeFailure(sc, a) && ix.isErrorPage(u.answer):
				ix.readings.assumed = addLine(ix.readings.assumed, contract.AssumedOfPages)
			case ix.repeatsRefusal(sc, u.answer):
				a.reread(returned, contract.AnswerRejected, http.StatusUnprocessableEntity)
			case ix.mayMeanAnything(sc, a):
				a.reread(returned, contract.AnswerTryAgain, http.StatusConflict)
			default:
				likely, tentative := ix.likelyMeaning(sc, a, u)
				ix.setUnclear(a, u.answer, likely, tentative)
			}
		}
	}
}

func (ix *index) isErrorPage(a contract.Received) bool {
	return contract.DoubtAbout(&ix.contract.Meanings, a) == contract.PageForRedirect
}

// repeatsRefusal reports whether a key ends with the body of one of its refusals, under the status of a success.
func (ix *index) repeatsRefusal(sc *scope, answer contract.Received) bool {
	body, last := ix.bodies.hash(answer.Body), slices.MaxFunc(sc.attempts(), func(a, b attempt) int { return cmp.Compare(a.sent, b.sent) })
	stays := last.settle && bytes.Equal(ix.readings.unclear[last.ref()].answer.Body, answer.Body)
	return stays && len(answer.Body) > 0 && sc.find(func(b *attempt) bool { return b.received/100 == 4 && b.body == body }) != nil
}

// isLikeFailure says that an error is like a 500: it came after a fault had begun, and a later attempt at the same
// request succeeded.
func (ix *index) isLikeFailure(sc *scope, a *attempt) bool {
	struck := slices.ContainsFunc(ix.windows, func(w window) bool { return a.done >= w.struck })
	return struck && sc.find(func(b *attempt) bool { return b.acked() && b.op.request == a.op.request && b.done > a.done }) != nil
}

// mayMeanAnything says that each meaning of an answer to a duplicate is legal: a refusal, because another attempt may have
// done the work by then; a success, because a clear one promises the same; and "try again", because the retry was answered.
func (ix *index) mayMeanAnything(sc *scope, a *attempt) bool {
	mayHaveWorked := func(b *attempt) bool {
		_, unclear := ix.readings.unclear[b.ref()]
		return !unclear && b.sent <= a.done && (!b.hasAnswer() || b.class() != 4)
	}
	succeeded := func(b *attempt) bool { return b.acked() && b.op.request == a.op.request }
	answersRetry := func(b *attempt) bool { return b.op == a.op && b.sent >= a.done && b.hasAnswer() && b.answer().Final() }
	return ix.contract.MayRefuseDuplicates && sc.find(mayHaveWorked) != nil && sc.find(succeeded) != nil && sc.find(answersRetry) != nil
}

// allowedBy reports whether a row of the contract allows the status of an answer.
func (a *attempt) allowedBy(p contract.Promise) bool {
	return p.Accepts(int(a.received), contract.Reading{Answer: a.answer(), Status: int(a.status)})
}

// class is 2 for a success, 4 for a refusal and 5 for a failure.
func (a *attempt) class() int {
	if a.answer() == contract.AnswerTryAgain {
		return 5
	}
	return contract.Class(int(a.status))
}

// report adds the questions and the assumptions to a verdict. While a question is open, the rules that compare answers
// with executions have not passed.
func (r *readings) report(v *verdict.Verdict) {
	if r.lateByLimit {
		v.NotChecked = append(slices.Clip(v.NotChecked), "how soon keys get their final answers, because retries waited for the rate limit (429)")
	}
	v.Assumed = append(v.Assumed, r.assumed...)
	v.Questions = result.AddQuestions(v.Questions, r.questions...)
	for i := range v.Findings {
		switch f := &v.Findings[i]; f.Invariant {
		case ackedDurable.ID:
			if len(r.questions) > 0 && f.Status != result.Violated {
				why := verdict.Ask(r.questions...).Open
				if f.Status == result.Inconclusive {
					why = append(why, f.Why)
				}
				f.Status, f.Why, f.Asked = result.Inconclusive, strings.Join(why, ". "), f.Asked || f.Status != result.Inconclusive
			}
		case executedNotRefused.ID:
			if len(r.questions) > 0 && f.Status == result.Held {
				f.Status, f.Why, f.Asked = result.Inconclusive, whyUnclear, true
			}
		}
	}
}

const whyUnclear = "the meaning of an answer is not declared"
