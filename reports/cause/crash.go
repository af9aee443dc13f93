package cause

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// The advice for crash points.
const (
	keyInCallee    = "No transaction spans both services. Send the key with the call, and let the other service commit it with its work."
	commitTogether = "Commit the writes to the database in one transaction."
	finishWithWork = "Mark the job as done in the transaction of its work."
	jobRunsTwice   = "A job may always run twice. Give its row a unique key, or make its write conditional."
	noteWithWork   = "A job may always run twice. Write a row that says it is done in the transaction of its work, and skip the work if that row is there."
	finishInRetry  = "No transaction spans both stores. Let a retry make the missing write too, such as a job with the key as its id, or use an outbox."
	runJobAgain    = "Let a job that fails run again, and let it skip only the work that is committed."
	doubtfulCommit = "An error does not mean that nothing was committed. Mark the operation as failed only if its row is still open."
	keyForCall     = "Give each attempt the same idempotency key for the other service. If it accepts none, record the call before you make it."
	keyOrNoRetry   = "Give each attempt the same idempotency key for the other service. If it accepts none, do not repeat a call whose outcome is unknown."
	expireClaim    = "Free the claim after an error, and give it a lifetime, so that a retry can take over."
	claimWithWork  = "Claim the key in the transaction of the work, so that a failure frees it. A claim that is committed first needs a lifetime."
	expireAtOnce   = "Set the key and its lifetime in one command: SET … NX PX."
	awaitCommit    = "Answer only after the commit has returned, and check its error."
	markLast       = "Mark the key as done only when the work is committed."
	uniqueWork     = "No transaction spans both stores. Give the row of the work a unique key, so that a retry cannot add another."
	callFromOutbox = "No transaction can hold a call. Commit a job with the work, and let it call under an idempotency key until it succeeds."
	stayOpen       = "A call without an answer may have been carried out. Answer 5xx, store nothing, and let the retry call again under the same key."
	queueLast      = "Queue the job after the commit, and again if a retry finds its work undone. Or let the job fail until it finds the rows."
	answerDoubt    = "An error does not mean that nothing was committed. Answer 5xx for an error of the database."
	answerError    = "Answer 5xx for an error of a store, also in the check of a log-in."
	repeatSafely   = "A write without an answer may have taken effect. Give it an id by which its store or its receiver knows a repetition, or turn the client's retries off."
	readPrimary    = "Look for the key at the address where it is written, or let a unique index refuse the second row."
	keepKey        = "An error does not mean that nothing was committed. Keep the key unless its work was rolled back."
)

// Faults that let their step happen, and the one that leaves it open. All others keep the step from its store.
var afterStep = []string{"cut-after", "kill-server-after", "answer-too-late", "answers-lost"}

const duringStep = "cut-in-flight"

// OfCrash says what was durable when a fault struck, and what was not. steps are those of a request without a fault.
func OfCrash(steps []schedule.Step, point schedule.CrashPoint) (c Cause) {
	if point.Fault == failingWrite {
		return ofFailingWrite(point)
	}
	if point.Fault == schedule.ReplicaLags {
		return ofLag(steps, point)
	}
	t := newTrace(false)
	for i, step := range steps {
		t.add(schedule.Ended{Step: step}, i+1, i+1)
	}
	var durable, unsure, missing []*access
	for _, a := range t.where(func(a *access) bool { return a.durable > 0 }) {
		switch struck := a.durable == point.Step; {
		case a.durable < point.Step, struck && slices.Contains(afterStep, point.Fault):
			durable = append(durable, a)
		case struck && point.Fault == duringStep:
			unsure = append(unsure, a)
		default:
			missing = append(missing, a)
		}
	}
	if len(durable)+len(unsure)+len(missing) == 0 || len(point.Outcome.Violated) == 0 {
		return c
	}
	nothing := "nothing"
	if t.partial {
		nothing = "no write that Idemstorm can read"
	}
	lost := stillMissing(slices.Concat(unsure, missing), point.Outcome)
	rest := "Not done: " + cmp.Or(list(missing), nothing) + "."
	if point.Outcome.Violated[0].Stored { // a later statement may have run, with other values
		rest = "Then the service saved the failure."
	} else if len(lost) > 0 {
		rest = "Missing at the end: " + list(lost) + "."
	} else if len(unsure) > 0 {
		rest += " Perhaps done: " + list(unsure) + "."
	}
	c.Facts = fmt.Sprintf("Done before the fault: %s. %s", cmp.Or(listLast(durable), nothing), rest)
	c.Conclusion, c.Advice = crashed{point, durable, missing}.explain()
	if beside := (crashed{point, durable, missing}).besideTransaction(steps); beside != "" {
		c.Conclusion, c.Advice = beside, useTransaction
	}
	if point.Fault == schedule.SlowStep && point.Outcome.Violated[0].Invariant == "acked-durable" && len(missing) > 0 {
		c = Cause{Facts: "The job ran before the commit of " + list(missing) + ".", Advice: queueLast}
	} else if facts, advice := (crashed{point, durable, missing}).explainMessages(steps); facts != "" {
		c = Cause{Facts: facts, Advice: advice, Whole: true}
	}
	worst := point.Outcome.Violated[0]
	for _, a := range durable { // the work that was repeated comes first
		if worst.Invariant == "at-most-once" && (a.isCall() && byCall(worst) || showsRowsOf(worst, a.object)) {
			c.addPlace(a.number, a.Step)
		}
	}
	if point.Step >= 1 && point.Step <= len(steps) {
		c.addPlace(point.Step, steps[point.Step-1])
	}
	for _, a := range slices.Concat(lost[:min(len(lost), 1)], missing[:min(len(missing), 1)], durable[max(len(durable)-1, 0):]) {
		c.addPlace(a.number, a.Step)
	}
	return c
}

func ofLag(steps []schedule.Step, p schedule.CrashPoint) (c Cause) {
	if len(p.Outcome.Violated) == 0 {
		return c
	}
	c.Conclusion, c.Advice = "The retry read from a replica that did not have the first request yet.", readPrimary
	for i, step := range steps {
		if step.Kind == schedule.Statement && !step.Writes && !step.InTransaction {
			c.addPlace(i+1, step)
		}
	}
	return c
}

// failingWrite is the fault of a store inside the service, where nobody sees what was committed before it.
const failingWrite = "write-fails"

func ofFailingWrite(p schedule.CrashPoint) (c Cause) {
	if len(p.Outcome.Violated) == 0 {
		return c
	}
	c.Facts = "Not done: " + p.SQL + "."
	c.addPlace(p.Step, schedule.Step{SQL: p.SQL})
	switch worst := p.Outcome.Violated[0].Invariant; {
	case worst == "acked-durable" && succeeded(p.Saw):
		c.Conclusion, c.Advice = "The service did not wait for this write, or ignored its error.", awaitCommit
	case worst == "acked-durable":
		c.Conclusion, c.Advice = "The retry found what was saved before it, and skipped the rest.", commitTogether
	case worst == "at-most-once":
		c.Conclusion, c.Advice = "The retry repeated what was done before it.", commitTogether
	case worst == "recovers" && p.Final == "in-flight":
		c.Conclusion, c.Advice = "The claim stayed, and no retry took it over.", expireClaim
	}
	return c
}

// crashed is a crash point with the writes that were durable at its fault, and those that were not.
type crashed struct {
	schedule.CrashPoint
	durable, missing []*access
}

func succeeded(class string) bool { return slices.Contains([]string{"fresh", "done", "replay"}, class) }

// OfOutside is the usual cause of calls or messages that break an invariant. No transaction can hold them.
func OfOutside(invariant string, published bool) string {
	switch {
	case invariant == "executed-not-refused":
		return "The other service carried out the call, and the client was refused. " + stayOpen
	case invariant == "at-most-once" && published:
		return "A duplicate or a retry publishes the message again. Check the key before you publish. " + declareCopies
	case invariant == "at-most-once":
		return "A duplicate or a retry makes the call again. Check the key before the call. " + keyForCall
	case published:
		return "The service commits, fails before it publishes, and no retry publishes. " + publishFromOutbox
	}
	return "The service commits, fails before its call, and no retry makes the call. " + callFromOutbox
}

// showsRowsOf reports whether a violation has rows of a table, in any database.
func showsRowsOf(v schedule.Violation, table string) bool {
	return v.Witness != nil && slices.ContainsFunc(v.Witness.Rows, func(r history.Row) bool { return strings.HasSuffix("."+cmp.Or(r.In, r.Table), "."+table) })
}

// explain says what follows from the writes and the answers together.
func (p crashed) explain() (conclusion, advice string) {
	has := func(list []*access, wanted func(*access) bool) bool { return slices.ContainsFunc(list, wanted) }
	stored := func(a *access) bool { return !a.isCall() }
	inRows := has(p.durable, (*access).isRow) && has(p.missing, (*access).isRow)
	split := inRows && !has(p.durable, (*access).isKey) && !has(p.missing, (*access).isKey)
	worst := p.Outcome.Violated[0]
	lost := worst.Invariant == "acked-durable" && p.Outcome.Executions < 2
	again := worst.Invariant == "at-most-once" && p.Tries > 1
	seemsDone := succeeded(p.Final) || slices.Contains([]string{"refused", "rejected", "failed"}, p.Final) // as a completed key may be
	inCallee := func(a *access) bool { return a.Sender != "" && showsRowsOf(worst, a.object) }
	marks := func(a *access) bool { return a.verb != "DEL" && a.verb != "UNLINK" } // a removed key marks nothing as done
	takesKey := func(a *access) bool { return a.claims || strings.Contains(strings.ToUpper(a.SQL), "ON CONFLICT") }
	struckCall := func(a *access) bool { return a.isCall() && a.number == p.Step }
	ofJob := func(a *access) bool { return a.Actor > 0 && a.isSQL() }
	ofRequest := func(a *access) bool { return a.Actor == 0 }
	keyOfRequest := func(a *access) bool { return ofRequest(a) && a.isKey() }
	rowOfRequest := func(a *access) bool { return ofRequest(a) && a.isRow() }
	isDoubled := func(a *access) bool {
		return a.number == p.Step && ofRequest(a) && (showsRowsOf(worst, a.object) || worst.Published && a.isKey())
	}
	inJob := len(p.missing) > 0 && !has(p.missing, ofRequest)
	// No SQL transaction can mark a job as done that its request has queued in another store.
	queuedElsewhere := has(p.durable, func(a *access) bool { return ofRequest(a) && !a.isSQL() && !a.isCall() })
	switch {
	case worst.Invariant == "at-most-once" && byCall(worst) && p.Tries == 1 && has(p.durable, struckCall):
		return "The service made the call again by itself, and the other service carried out both.", keyOrNoRetry
	case worst.Invariant == "at-most-once" && byCall(worst) && (has(p.durable, (*access).isCall) || worst.Called):
		return "The retry made the call again, and the other service carried out both.", keyForCall
	case worst.Invariant == "at-most-once" && has(p.durable, (*access).isCall) && has(slices.Concat(p.durable, p.missing), inCallee):
		return "The call to your other service was made again, and that service did its work again.", keyInCallee
	case worst.Invariant == "recovers" && (p.Final == "in-flight" || worst.InProgress) && len(p.durable) > 0:
		if has(p.missing, func(a *access) bool { return strings.Contains(a.verb, "EXPIRE") }) {
			return "The claim stayed without a lifetime.", expireAtOnce
		}
		if split && !has(slices.Concat(p.durable, p.missing), (*access).isCall) {
			return "The claim stayed, and no retry took it over.", claimWithWork
		}
		return "The claim stayed, and no retry took it over.", expireClaim
	case worst.Stored && has(p.durable, (*access).isCall):
		return "The other service carried out the call, and no retry can learn that.", stayOpen
	case worst.Stored:
		return "No retry does the work, although the fault is over.", freeAfterError
	case worst.Invariant == "recovers" && p.Final == "failed" && p.Tries > 2:
		return "The fault was over, so the service has kept the failure: it stored the error as the answer, or it still uses a broken connection.", ""
	case worst.Invariant == "executed-not-refused" && has(p.durable, (*access).isCall):
		return "The other service carried out the call, and the service treated the fault as a refusal.", stayOpen
	case worst.Invariant == "executed-not-refused" && p.Tries == 1 && slices.Contains([]string{"cut-after", duringStep}, p.Fault):
		return "The write took effect, and the service answered its error with a refusal, which no client repeats.", answerDoubt
	case worst.Invariant == "executed-not-refused" && len(p.durable) == 0 && p.Final == "rejected":
		return "The service answered the fault with a refusal, although an earlier request had done the work.", answerError
	case lost && worst.Published:
		return "The fault stopped the message, and no retry published it.", publishFromOutbox
	case lost && succeeded(p.Final) && has(p.durable, stored) && has(p.missing, (*access).isCall) && (split || !has(p.missing, stored)):
		return "The retry found the saved part, and skipped the call.", callFromOutbox
	case lost && worst.Called:
		return "The fault stopped the call, and no retry made it.", callFromOutbox
	case again && worst.Published:
		return "The retry published the message again.", declareCopies
	case p.ignoredRollback():
		return "The database rolled back the whole transaction, and the service went on without its earlier writes.", repeatWhole
	case lost && inJob:
		return "The fault stopped the job, and no later run did the rest.", runJobAgain
	case lost && succeeded(p.Saw) && has(p.missing, stored):
		return "The service answered before these writes were committed, or ignored their error.", awaitCommit
	case lost && seemsDone && has(p.durable, stored) && split:
		return "The retry found the saved part, and skipped the rest.", commitTogether
	case lost && seemsDone && has(p.durable, (*access).isRow) && has(p.missing, keyOfRequest) && !has(p.missing, rowOfRequest):
		return p.savedWithoutJob(), finishInRetry
	case lost && seemsDone && has(p.durable, stored) && len(p.missing) > 0:
		return "The retry found the saved part, and skipped the rest.", markLast
	case again && p.Outcome.Executions == 0 && p.Final == "rejected" && slices.Contains([]string{"cut-after", duringStep}, p.Fault):
		return "The commit took effect, and the service took its error for a failure.", doubtfulCommit
	case again && split && !inJob:
		return "The retry repeated the part that was done.", commitTogether
	case worst.Invariant == "at-most-once" && has(p.missing, ofJob) && (split || has(p.durable, ofJob)):
		if queuedElsewhere {
			return "The job ran again, and repeated the part that was done.", noteWithWork
		}
		return "The job was not marked as done, so it ran again, and repeated the part that was done.", finishWithWork
	case worst.Invariant == "at-most-once" && has(p.durable, ofJob):
		return "Its queue had not learned that the job was done, so the job ran again.", jobRunsTwice
	case again && has(p.missing, func(a *access) bool { return a.isKey() && marks(a) }) && has(p.durable, func(a *access) bool { return a.isSQL() && a.verb == "INSERT" }):
		return "The retry repeated the part that was done.", uniqueWork
	case again && !has(p.missing, marks) && p.Saw == "failed" && has(p.durable, takesKey):
		return "The claim was saved, and the retry did the work again, so the service deleted the key after the error.", keepKey
	case worst.Invariant == "at-most-once" && p.Tries == 1 && p.Fault == "cut-after" && has(p.durable, isDoubled):
		return "The answer to this write was lost, and the service or its client library sent the write again.", repeatSafely
	case again && len(p.durable) == 0 && succeeded(p.Saw):
		return "The service ignored the error, and did the work without its claim. So the retry found no key.", refuseWithoutKeyStore
	case worst.Invariant == "executed-not-refused" && split:
		return "The work was committed, and its key was not marked as completed.", completeWithWork
	}
	return "", ""
}

// savedWithoutJob explains a request that has saved a row, and has lost its next write, which goes to another store.
// Only the steps of a worker prove that this write queues a job.
func (p crashed) savedWithoutJob() string {
	row := p.durable[slices.IndexFunc(p.durable, (*access).isRow)]
	if slices.ContainsFunc(p.missing, func(a *access) bool { return a.Actor > 0 }) {
		return fmt.Sprintf("The row in %s was saved, and its job was never queued: the retry found the row, and skipped the rest.", row.object)
	}
	return fmt.Sprintf("The row in %s was saved, so the retry skipped the rest. If that queues a job, the job was never queued.", row.object)
}

const (
	refuseWithoutKeyStore = "Answer 503 if the key cannot be claimed. If the route may run twice then, name it under may_fail_open."
	freeAfterError        = "Store only answers that a retry cannot change. After an error of a store or another service, leave the key open."
	completeWithWork      = "Complete the key in the transaction of the work."
)
