package model

import (
	"bytes"
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Mistake is one mistake of the server, as a person would report it. It may violate several invariants in several scenarios.
type Mistake struct {
	Run       verdict.Run     // where it is shown
	Finding   verdict.Finding // the worst invariant that it violates
	Also      []string        // the other invariants
	Scenarios []string
	Count     int64 // counterexamples in all scenarios
	severity  int
}

// Advice says how the mistake is usually made and how to avoid it; "" if the invariant has no usual cause.
func (m Mistake) Advice() string {
	if proven := m.provenCause(); proven != "" {
		return proven
	}
	if e := m.Example(); e.Called || e.Published {
		return cause.OfOutside(m.Finding.Invariant, e.Published)
	}
	isDiscarded := func(a Attempt) bool { return a.Status == contract.StatusDiscarded }
	if m.Finding.Invariant == "acked-durable" && slices.ContainsFunc(m.Example().Attempts, isDiscarded) {
		return DiscardsMessage
	}
	if m.Run.Consumer {
		return consumerCures[m.Finding.Invariant]
	}
	for _, id := range []string{"answer-similar_key", "answer-other_user", "answer-other_request", "answer-corrected"} { // they say more than a success without an effect does
		if slices.Contains(m.Also, id) {
			return Cures[id]
		}
	}
	if list := m.Finding.Violations; len(list) > 0 && slices.ContainsFunc(list[0].Rows, isOfProvider) {
		if rows := list[0].Rows; m.Finding.Invariant == "acked-durable" && (rows[0].Table == "calls" || len(rows) == 1) { // too few
			return keyWithoutUser
		}
		return m.repeatedCall()
	}
	if m.Example().Repeated {
		return beside
	}
	isQueued := func(a Attempt) bool { return a.Status == http.StatusAccepted }
	if m.Finding.Invariant == "acked-durable" && slices.ContainsFunc(m.Example().Attempts, isQueued) {
		return jobNotDone
	}
	if m.Finding.Invariant == "executed-not-refused" && m.hasNoSuccess() {
		return m.refusedAfterCommit()
	}
	if m.inTotals() {
		again, rows := m.Finding.Invariant == "at-most-once", !m.Example().Amount
		switch {
		case again && rows && m.Run.Scenario == "worker-dies":
			return jobAddsAgain
		case again && rows:
			return addedOutsideClaim
		case again && m.Run.Scenario == "worker-dies":
			return jobPaysAgain
		case again:
			return outsideClaim
		case len(m.Run.Faults) > 0:
			return halfDone
		case rows:
			return ""
		}
		return Cures["money-conserved"]
	}
	if first := m.Example().Attempts; m.Finding.Invariant == "acked-durable" && len(first) > 1 && first[0].Outcome != history.Returned {
		return halfDone // a retry took half of the work for all of it
	}
	if m.Finding.Invariant == "recovers" {
		return m.Example().unsettledCause()
	}
	if m.refusesSameRequest() {
		return takenForAnother
	}
	for _, id := range []string{"zombie-fenced", "fail-closed"} {
		if m.Finding.Invariant == "at-most-once" && slices.Contains(m.Also, id) {
			return Cures[id]
		}
	}
	if m.Finding.Invariant == "at-most-once" {
		return wording.Sentence(" ", m.Example().executedAgain(m.Run.Scenario), m.Example().OtherProcess())
	}
	return Cures[m.Finding.Invariant]
}

// Cause is Advice, or says that no cause is known.
func (m Mistake) Cause() string { return cmp.Or(m.Advice(), NoCause) }

// CauseLabel tells facts from experience.
func (m Mistake) CauseLabel() string {
	return Finding{Usual: m.provenCause() == "" && m.Advice() != ""}.CauseLabel()
}

// isOfProvider reports whether a row is a call or a charge that another service has carried out.
func isOfProvider(r history.Row) bool {
	return r.In == "" && (r.Table == "calls" || r.Table == "charges")
}

// OtherProcess says so if two processes have each executed the operation. That is known if each of them gave an answer
// of its own, or if there were no other attempts.
func (e Example) OtherProcess() string {
	told := slices.DeleteFunc(slices.Clone(e.Attempts), func(a Attempt) bool { return !a.succeeded() })
	both := len(told) == 2 && len(e.Attempts) == 2 && e.More+e.Missing == 0
	own := slices.DeleteFunc(slices.Clone(told), func(a Attempt) bool { return a.Class == "replay" })
	slices.SortStableFunc(own, func(a, b Attempt) int { return cmp.Compare(a.DoneNS, b.DoneNS) })
	second := slices.IndexFunc(own, func(a Attempt) bool { return !bytes.Equal(a.Body, own[0].Body) })
	if both && told[0].Replica != told[1].Replica || second > 0 && own[second].Replica != own[0].Replica {
		return cause.OtherProcess
	}
	return ""
}

func (a Attempt) succeeded() bool {
	return slices.Contains([]string{"fresh", "done", "replay"}, a.Class)
}

// inTotals tells whether only a total shows the mistake, such as a balance.
func (m Mistake) inTotals() bool {
	return slices.ContainsFunc(m.Example().Rows, func(r history.Row) bool { return r.Table == evidence.DriftTable })
}

// hasNoSuccess tells whether work was done that no client was told of. If only totals show that, there is a harm and no attempt.
func (m Mistake) hasNoSuccess() bool {
	e := m.Example()
	return (e.Harm != "" || len(e.Attempts) > 0) && !slices.ContainsFunc(e.Attempts, Attempt.succeeded)
}

func (m Mistake) refusedAfterCommit() string {
	if len(m.Run.Faults) > 0 {
		return completedApart
	}
	return keptDespiteRefusal
}

// refusesSameRequest tells whether a request was refused because its key belongs to another one, although all were the same.
func (m Mistake) refusesSameRequest() bool {
	told := m.Example().AttemptsToShow()
	return m.Finding.Invariant == "mismatch-rejected" && len(told) > 0 &&
		!slices.ContainsFunc(told, func(a Attempt) bool { return a.Operation.Request != told[0].Operation.Request })
}

// unsettledCause says why a key had no final answer, by the last one that clients got.
func (e Example) unsettledCause() string {
	told := e.AttemptsToShow()
	switch {
	case len(told) == 0 || told[len(told)-1].Outcome != history.Returned:
		return hangs
	case told[len(told)-1].Status/100 == 5, told[len(told)-1].Class == "failed":
		return stillFails
	}
	return Cures["recovers"]
}

// executedAgain says how a key was executed more than once, by when its requests were sent.
func (e Example) executedAgain(scenario string) string {
	told := e.AttemptsToShow()
	if len(told) == 1 { // the others were retries of the same client
		told = slices.Clone(e.Attempts)
	}
	switch {
	case slices.Contains(workersOutlive, scenario):
		return Cures["zombie-fenced"]
	case len(told) == 1 && e.More == 0:
		return jobAgain
	case len(told) == 0 && len(e.Rows) == 0:
		return beside
	case len(told) == 0:
		return Cures[e.Invariant]
	}
	// Two successes with different answers are those of two executions.
	slices.SortStableFunc(told, func(a, b Attempt) int { return cmp.Compare(a.DoneNS, b.DoneNS) })
	if i := slices.IndexFunc(told, Attempt.succeeded); i >= 0 {
		if n := slices.IndexFunc(told, func(a Attempt) bool { return a.succeeded() && !bytes.Equal(a.Body, told[i].Body) }); n > i {
			met := slices.ContainsFunc(e.Attempts, func(a Attempt) bool {
				return (a.Op != told[i].Op || a.N != told[i].N) && a.SentNS < told[i].DoneNS && a.DoneNS > told[i].SentNS
			})
			if told[n].SentNS > told[i].DoneNS && !met {
				return keyLost
			}
			return Cures[e.Invariant]
		}
	}
	for i, a := range told[1:] {
		if a.SentNS < told[i].DoneNS {
			return Cures[e.Invariant] // they met
		}
	}
	if slices.ContainsFunc(told, func(a Attempt) bool { return !a.succeeded() }) {
		return keyFreed
	}
	return keyLost
}

// Sentence is the smallest counterexample in one sentence.
func (m Mistake) Sentence() string { return NewViolation(m.Finding).Sentence }

// Example is the smallest counterexample.
func (m Mistake) Example() Example {
	if len(m.Finding.Violations) == 0 {
		return Example{}
	}
	return NewExample(m.Run, m.Finding, m.Finding.Violations[0])
}

// Title is the mistake in a few words, for readers who do not know what an invariant is.
func (m Mistake) Title() string {
	w := contract.WordsOf(m.Run.Consumer)
	if harm := m.Example().Harm; harm != "" {
		return harm
	}
	if m.refusesSameRequest() {
		return "A repeated request was refused as a different one"
	}
	if m.Finding.Invariant == "acked-durable" && m.inTotals() {
		return w.Subject + " succeeded, but a part of their work was lost"
	}
	if title := titleOf(w, m.Finding.Invariant); title != "" {
		return title
	}
	return "A request got an answer that the contract does not allow"
}

// Examples are all counterexamples that were kept.
func (m Mistake) Examples() (list []Example) {
	for _, v := range m.Finding.Violations {
		list = append(list, NewExample(m.Run, m.Finding, v))
	}
	return list
}

// ToldMost is the number of answers and of rows that are shown side by side.
const ToldMost = 6

// AttemptsToShow are the attempts that show the mistake, with their answers.
func (e Example) AttemptsToShow() (told []Attempt) {
	for _, a := range e.Attempts {
		if a.Cited && len(told) < ToldMost {
			told = append(told, a)
		}
	}
	return told
}

// TimeText says when an attempt was sent and how long its answer took.
func (a Attempt) TimeText() string {
	sent := "sent at " + wording.Millis(a.SentNS) + " ms"
	if a.Outcome != history.Returned {
		return sent
	}
	return sent + ", " + a.Words.Answered + " in " + wording.Duration(time.Duration(a.DoneNS-a.SentNS))
}

// savedRow is one row in a line of text.
type savedRow struct{ Name, Text string }

// Saved are the rows that show the mistake, without what stands beside them already: the key, the user and the endpoint.
func (e Example) Saved() (list []savedRow) {
	for _, r := range e.Rows[:min(len(e.Rows), ToldMost)] {
		var fields []string
		for _, name := range slices.Sorted(maps.Keys(r.Fields)) {
			if value := r.Fields[name]; value != "" && value != e.Key && value != r.ID && !slices.Contains([]string{"user", "endpoint", "operation"}, name) {
				fields = append(fields, name+": "+value)
			}
		}
		list = append(list, savedRow{wording.Sentence(" ", tableOf(r), r.ID), strings.Join(fields, ", ")})
	}
	return list
}

// HasTrace says whether the attempts carried trace ids.
func (e Example) HasTrace() bool {
	return slices.ContainsFunc(e.Attempts, func(a Attempt) bool { return a.Trace != "" })
}

// GroupByMistake joins findings that show the same mistake: a worse one of the same keys, and the same one in other scenarios. The worst comes first: the
// order of findings is that of the damage.
func GroupByMistake(runs ...verdict.Run) (list []Mistake) {
	for _, run := range runs {
		for severity, f := range run.Verdict.Findings {
			crashed := f.Invariant == "stays-up" && len(run.Crashes) > 0 // the crashes stand above the mistakes
			if f.Status != result.Violated || partOf(run, f) != "" || crashed {
				continue
			}
			i := slices.IndexFunc(list, func(m Mistake) bool { return m.Finding.Invariant == f.Invariant && m.Finding.Fails() == f.Fails() })
			if !f.Fails() {
				severity += len(invariant.AllIDs())
			}
			if i < 0 {
				i = len(list)
				list = append(list, Mistake{Run: run, Finding: f, severity: severity})
			}
			m := &list[i]
			m.Scenarios = append(m.Scenarios, run.Scenario)
			m.Count += max(f.Count, int64(len(f.Violations)))
			for _, other := range run.Verdict.Findings {
				if partOf(run, other) == f.Invariant && !slices.Contains(m.Also, other.Invariant) {
					m.Also = append(m.Also, other.Invariant)
				}
			}
		}
	}
	slices.SortStableFunc(list, func(a, b Mistake) int { return cmp.Compare(a.severity, b.severity) })
	return list
}

// partOf names the worse invariant whose mistake a finding shows too; "" if it is a mistake of its own. A wrong answer
// belongs to a worse finding if the counterexamples of that are all about requests with such an answer.
func partOf(run verdict.Run, f verdict.Finding) string {
	if f.Cause != "" || !strings.HasPrefix(f.Invariant, "answer-") {
		return f.Cause
	}
	for _, worse := range run.Verdict.Findings {
		if worse.Invariant == f.Invariant {
			break
		}
		other := func(v verdict.Violation) bool {
			return !slices.ContainsFunc(NewExample(run, worse, v).Attempts, func(a Attempt) bool {
				return a.Operation.Spelling == contract.Situation(strings.TrimPrefix(f.Invariant, "answer-")).Probe()
			})
		}
		if f.Status == result.Violated && worse.Fails() == f.Fails() && worse.Cause == "" && len(worse.Violations) > 0 && !slices.ContainsFunc(worse.Violations, other) {
			return worse.Invariant
		}
	}
	return ""
}

// Titles name the violation of an invariant in a few words.
var Titles = map[string]string{
	"at-most-once":         "The same request was executed more than once",
	"order-audit-match":    "Orders and their audit rows do not match",
	"acked-durable":        "A client got a success, but its work is missing or doubled",
	"executed-not-refused": "A client was told that its request failed, but it was executed",
	"nothing-unclaimed":    "A request was executed without a record of its key",
	"replay-fidelity":      "A repeated request got a different answer",
	"replay-audited":       "A repeated request is missing in the audit log",
	"mismatch-rejected":    "A request with a used key and another body got the wrong answer",
	"scope-isolated":       "A key of one user or endpoint affected another",
	"fail-closed":          "A request was executed while its key could not be checked",
	"fail-open":            "Requests failed although they do not need the key store",
	"legal-transitions":    "The answers for one key contradict each other",
	"recovers":             "A key never got a final answer",
	"someone-succeeds":     "Valid requests failed although nothing was wrong",
	"zombie-fenced":        "A worker saved its work after another one had taken over",
	"resources-return":     "The server leaked resources after the faults",
	"money-conserved":      "Balances do not match the orders",
	"retention":            "Keys were kept too long, or removed too early",
	"erasure":              "Data of an erased user is still there",
	"gates-respected":      "Requests were executed while new orders were switched off",
	"no-secrets":           "A stored answer or a log contains a credential",
	"metrics-agree":        "The server's counters do not match the requests",
	"malformed-rejected":   "A malformed key or an incomplete request was accepted",
	"stays-up":             "The service crashed",
	"always":               "A query under always returned rows",
	"evidence-agrees":      "The sources of evidence count different executions",
	"serializable":         "Concurrent requests left a result that is impossible one after the other",
	"serial-answers":       "Concurrent requests got answers that are impossible one after the other",
	"answer-mismatch":      "A different request under a used key was not refused",
	"answer-similar_key":   "Two different keys were treated as one",
	"answer-other_user":    "A user got the answer to the request of another user",
	"answer-other_request": "A different request got the stored answer of another one",
}

// Cures are how an invariant is usually violated, and what to do instead.
var Cures = map[string]string{
	"at-most-once": "Two requests with one key overlap, and nothing stops the second one. " +
		"idemstorm explore shows which of their statements conflict.",
	"acked-durable":        "The answer is sent or stored before the work is committed. Commit the work and the stored answer in one transaction, and answer after it.",
	"executed-not-refused": "A duplicate runs into the business checks or a unique constraint of the first request. Look for the key before any check, and return the stored answer.",
	"money-conserved":      "A balance is read, changed in the program and written back. Change it in one UPDATE, in the transaction of the order.",
	"recovers":             "The claim of a request that failed, or whose process died, stays in progress. Free it after an error, and give claims a lifetime, so that a retry can take over.",
	"someone-succeeds":     "A duplicate runs into a unique constraint or a conflict, and the error becomes a 5xx. Answer it as a duplicate, and repeat a transaction that conflicts.",
	"replay-fidelity":      "Only a part of the first answer is stored. Store status, headers and body, and repeat all of them.",
	"mismatch-rejected":    "The request is not compared with the first one. Store a hash of method, path and body with the key.",
	"answer-similar_key":   "Keys are cut, or compared without letter case. Store the whole key in a column that is long enough, and compare it exactly.",
	"answer-other_user":    "Keys are stored without the user. Make the user a part of the unique key.",
	"answer-other_request": "The request is not compared with the first one. Make method and path a part of the unique key, or store a hash of method, path, query, tenant and body with it.",
	"serializable":         lostUpdate,
	"serial-answers":       lostUpdate,
	"answer-corrected":     "The service replays a stored refusal without comparing the request. Compare the request first, or do not store refusals.",
	"scope-isolated":       "Keys are stored without the user or the endpoint. Make both a part of the unique key.",
	"answer-mismatch":      "The request is not compared with the first one. Store a hash of method, path and body with the key.",
	"order-audit-match":    "The order and its audit row are written separately. Write both in one transaction.",
	"nothing-unclaimed":    "The work is committed without the record of its key. Write both in one transaction.",
	"fail-closed":          "The service ignores an error of its key store. Answer 503 if the key cannot be checked.",
	"malformed-rejected":   "The key is used before it is validated. Check its format first, and answer 400 if it is wrong.",
	"zombie-fenced":        "A worker that was slower than its lock commits after another one took over. Check in the transaction that the claim is still its own.",
}

// workersOutlive are the scenarios in which a request stands still until its lock has expired.
var workersOutlive = []string{"stalled-worker", "zombie-worker", "lock-expires"}

const (
	jobAgain = "There was only one request, so the service repeated the work itself: a queue delivered the job twice, or a transaction was repeated that had been committed. " +
		"Give the row that the work creates a unique key."
	keyFreed = "The work was committed although the request failed, and its key was freed or never saved. Commit the work and the key in one transaction, and free a key only if its work was rolled back."
	keyLost  = "The first request had ended, and the next one did not find its key. The key had expired, was deleted, was kept only in memory, or was never saved. " +
		"Save the key in the transaction of the work, and keep it for longer than clients retry."
)

const (
	halfDone   = "The service writes the work in several transactions. An error between them leaves it half done, and no retry completes it. Write all of it in one transaction, together with the key."
	hangs      = "The service hangs: it waits for a lock, or for an answer on a broken connection. Set a time limit for each wait, and roll back after every error."
	stillFails = "The service still fails when its database works again: it uses broken connections, or a transaction was left open. Roll back after every error, and replace connections that are closed."
)

const (
	completedApart = "The work commits first, and its key is completed by a second commit. A fault between the two leaves a key that counts as failed. " +
		"Complete the key in the transaction of the work."
	keptDespiteRefusal = "The service commits the work, and then refuses the request. Check the key and the request first, or roll the work back."
)

const commitsAfterRefusal = "A retry was told that the slow request had failed, and that request then committed. The client will use a new key. " +
	"Retire the claim before that answer, and check in the transaction that the claim is still its own."

const jobNotDone = "The service answers 202, and its job is never queued or stops half-way. " +
	"Save the job together with the request, and let a job that fails run again."

const takenForAnother = "The service compares more than the request, such as a time, or it compares with a record that the first request has not filled in yet. Save method, path and body together with the claim, and compare only these."

const beside = "The service does a part of the work before it checks the key, so each repetition does that part again. Check the key first, and do all of the work after that, in the same transaction."

const (
	outsideClaim      = "The amount changes before the key is claimed, or in another transaction. So a duplicate or a retry changes it again. Claim the key first, and change the amount in the same transaction."
	addedOutsideClaim = "The check for duplicates does not cover this part of the work, so a duplicate or a retry does it again. Do it only if the claim of the operation succeeds, and in the same transaction."
	jobAddsAgain      = "The queue delivered a job again, and the job repeated its work. Give that work a unique key."
	jobPaysAgain      = "The queue delivered a job again. Its row was saved only once, but the amount changed each time. Change the amount in the transaction that inserts the row, and only if the row is new."
)

const latestKeyOnly = "The service remembers only the latest key or id of a row, so the next request makes it forget. Save each one in a row of its own, under a unique index."

const keyWithoutUser = "The service forwards its client's key unchanged. Make the user a part of the key for the other service."

const lostUpdate = "A request reads a row, another one changes it, and the first decides by the old value. Check and change the row in one UPDATE, lock it first with SELECT … FOR UPDATE, " +
	"or use SERIALIZABLE and repeat transactions that conflict."

// lostUpdateInAnyStore names no row lock, which stores such as SQLite and MongoDB lack.
const lostUpdateInAnyStore = "A request reads a row, another one changes it, and the first decides by the old value. " +
	"Check and change the row in one conditional write, and go on only if that has changed the row."
