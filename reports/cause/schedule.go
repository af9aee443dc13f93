package cause

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// Cause explains one violation. The zero value says nothing.
type Cause struct {
	Facts      string // what the steps show
	Conclusion string // what follows from the facts
	Advice     string
	Whole      bool       // the facts say what became of the attempts, too
	Steps      []int      // numbers of the steps that conflict
	Cited      []int      // those of further steps that Facts names
	Places     []Location // in the code, of those steps whose place is known
	Culprit    string     // of two different requests, the one that lacks a lock
	Outlived   bool       // a request must be slower than its claim lasts
	InTurn     bool       // Facts says that the requests did not overlap

	unguarded bool // no statement has looked for the key
}

// String is the facts, the advice, and the places in the code.
func (c Cause) String() string { return join(c.Explanation(), Where(c.Places)) }

// Explanation is the facts and the advice.
func (c Cause) Explanation() string { return join(c.Facts, c.Conclusion, c.Advice) }

func join(sentences ...string) string {
	return strings.Join(slices.DeleteFunc(sentences, func(s string) bool { return s == "" }), " ")
}

// The advice for schedules.
const (
	refuseDuplicate = "Answer it with 409, or let it take over the claim so that the first request can no longer commit."
	fence           = "A lock that expires cannot protect the work. Put a unique index on the table that the work writes to."
	claimFirst      = "Claim the key first, and do the work only if the claim succeeds."
	heedClaim       = "Do the work only if the claim succeeds, or if the first request can no longer commit."
	addIndex        = "No unique index refused the second row. Add one on the key, without columns that may be NULL."
	lockEarlier     = "Take the lock before the transaction begins, or use READ COMMITTED."
	insertFirst     = "Insert a row with a unique key first, and do the work only if that succeeds."
	lockFirst       = "Lock a row that both requests share before this read, with SELECT … FOR UPDATE in the transaction of the write."
	deleteFirst     = "Delete the row before the work, and do the work only if that has deleted one."
	lockRow         = "Lock the row before the work, or roll back if this statement changes no row."
	changeRowFirst  = "Change the row before the call, and skip the call if the statement changes no row."
	repeatConflict  = "Repeat a transaction that ends with this error."
	releaseOwn      = "Store a token with the claim, and change or delete the key only while it holds that token."
	takeAsDone      = "Catch the error of the index, and answer as for finished work."
	releaseLater    = "Release the lock only after the commit."
	readAgain       = "Look for the result again after taking the lock."
	skipConflict    = "An upsert returns a row to every request, so it is no claim. Use ON CONFLICT DO NOTHING, and check the row count."
	useTransaction  = "Send this write through the connection of the transaction."
	replayWhole     = "Store status, headers and body, and send them again unchanged."
	answerBusy      = "Answer a request that finds its key in use with 409, or let it wait."
	setIfAbsent     = "Claim the key with one SET … NX before the work."
	updateOnce      = "Check and change the row in one UPDATE, or let that read lock it, with SELECT … FOR UPDATE in the same transaction."
	updateDocument  = "Put the check into the filter of the update, and go on only if that has matched a document."
	answerAsFirst   = "Answer a request that finds the work of its key with the first result."
	answerDuplicate = "Catch this error, and answer the request as a duplicate."
)

// played is a schedule with its accesses.
type played struct {
	*schedule.Schedule
	*trace
	actor, actors string // what its sentences call one of those that conflict, and several
}

// rules are tried in their order, for the worst invariant that a schedule breaks.
var rules = map[string][]func(played) Cause{
	"at-most-once": {
		played.doubledAfterSteps, played.webhookOvertook,
		played.gaveUp, played.lockExpired, played.releasedEarly, played.lockOverwritten, played.readBeforeLock,
		played.keptAfterRollback, played.lostClaim, played.oldSnapshot, played.bothClaimed, played.bothRead,
		played.lostRow, played.bothWrote,
	},
	"acked-durable":        {played.wentOnAfterRollback, played.webhookTooEarly, played.answeredEarly, played.lostUpdate, played.outlivedClaim},
	"someone-succeeds":     {played.outlivedClaim, played.refusedDuplicate, played.refusedLock, played.conflictNotRepeated},
	"executed-not-refused": {played.outlivedClaim, played.refusedDuplicate, played.refusedLock, played.refusedAfterRead, played.refusedAfterChange, played.conflictNotRepeated},
	"recovers":             {played.outlivedClaim, played.refusedDuplicate, played.conflictNotRepeated},
	"serial-answers":       {played.refusedDuplicate, played.conflictNotRepeated},
	"replay-fidelity":      {played.otherReplay},
	"serializable":         {played.wentOnAfterRollback, played.unlockedInPair, played.lostUpdate, played.unlockedRead, played.bothRead},
	"money-conserved":      {played.wentOnAfterRollback, played.keptAfterRollback, played.lostUpdate},
	"always":               {played.wentOnAfterRollback, played.keptAfterRollback, played.lostUpdate},
}

func read(s *schedule.Schedule) played {
	p := played{s, newTrace(true), "request", "requests"}
	for at, taken := range s.Steps {
		for _, e := range taken.Ended {
			released := at
			for released > 0 && !s.Steps[released].Step.Same(e.Step) {
				released--
			}
			p.add(e, released+1, at+1)
		}
	}
	p.addInTurn()
	return p
}

// OfSchedule explains the worst violation of a schedule.
func OfSchedule(s *schedule.Schedule) Cause {
	if len(s.Outcome.Violated) == 0 {
		return Cause{}
	}
	p := read(s)
	for _, rule := range rules[s.Outcome.Violated[0].Invariant] {
		if c := rule(p); c.Facts != "" {
			for _, number := range slices.Concat(c.Steps, c.Cited) {
				c.addPlace(number, s.Steps[number-1].Step)
			}
			if again := p.redelivery(); again != "" {
				p.actor, p.actors = "delivery", "deliveries"
				c.Facts, c.Advice = join(again, rule(p).Facts), cmp.Or(forConsumers[c.Advice], c.Advice)
			} else if len(c.Steps) > 0 && !slices.ContainsFunc(c.Steps, p.isOfRequest) {
				p.actor, p.actors = "job", "jobs"
				if c.Facts = join(p.leaseEnded(), rule(p).Facts); p.leaseEnded() != "" && byCall(s.Outcome.Violated[0]) {
					c.Advice = keyForCall
				}
			} else if p.inTwoProcesses(c.Steps) {
				c.Conclusion = join(c.Conclusion, p.otherProcess())
			}
			if !strings.Contains(c.Conclusion, p.retriedWrites()) {
				c.Conclusion = join(c.Conclusion, p.retriedWrites())
			}
			return c
		}
	}
	return Cause{Facts: p.retriedWrites()}
}

// isOfRequest reports whether a step, from 1, belongs to an actor that is no job.
func (p played) isOfRequest(number int) bool {
	worked := func(a schedule.Answer) bool {
		return a.Actor == p.Steps[number-1].Step.Actor && a.Class == schedule.Worked
	}
	return !slices.ContainsFunc(p.Steps, func(t schedule.Taken) bool { return slices.ContainsFunc(t.Answers, worked) })
}

// leaseEnded says how two workers came to have one job of a library; "" if they did not.
func (p played) leaseEnded() string {
	library := p.Setup["lease ends in"]
	if library == "" {
		return ""
	}
	ended := "The lease of a job ended while its worker was slow, so " + library + " gave it to a second worker."
	if library == "River" || library == "asynq" { // see their descriptions
		ended += " " + library + " first cancels the context of the job, so this needs a frozen process or a job that ignores its context."
	}
	return ended
}

// byCall says that calls to another service show a violation, and not rows.
func byCall(v schedule.Violation) bool { return v.Call != "" || v.Charged || v.Called }

func explain(advice string, steps []int, format string, args ...any) Cause {
	return Cause{Facts: fmt.Sprintf(format, args...), Advice: advice, Steps: steps}
}

// add states a fact about one more step.
func (c *Cause) add(advice string, a *access, format string, args ...any) {
	c.Facts = join(c.Facts, fmt.Sprintf(format, args...), fmt.Sprintf("(step %d).", a.number))
	c.Advice = join(c.Advice, advice)
	c.Cited = append(c.Cited, a.number)
}

func (p played) gaveUp() Cause {
	if !p.GaveUp {
		return Cause{}
	}
	return Cause{Facts: "A duplicate waited for the first " + p.actor + ", gave up, and did the work itself.", Advice: refuseDuplicate}
}

// lostClaim finds a request that lost the key to another one, and committed the same work all the same.
func (p played) lostClaim() Cause {
	claim := p.first(func(a *access) bool { return a.none && (a.claims || a.duplicate) && p.twin(a) != nil })
	// What follows the answer of the first request is the work of a job, which the claim does not guard.
	work := slices.DeleteFunc(p.workDespite(claim), func(a *access) bool { return p.answered(p.twin(a)) })
	if len(work) == 0 {
		return Cause{}
	}
	// What comes before the first look for the key is done for each attempt, as the renewal of a session is.
	look := p.first(func(a *access) bool { return a.Actor == claim.Actor && a.object == claim.object })
	if guarded := slices.DeleteFunc(slices.Clone(work), func(a *access) bool { return a.number < look.number }); len(guarded) > 0 && look != claim {
		work = guarded
	}
	c := explain("", numbers(append([]*access{claim}, work...)), "In step %d, %s found the key taken in %s, but it committed %s.",
		claim.number, p.Actors[claim.Actor], claim.object, list(work))
	c.Cited = []int{p.twin(work[len(work)-1]).number}
	switch {
	case work[len(work)-1].number < claim.number:
		c.Advice = claimFirst
	case work[0].number > claim.number:
		c.Advice = heedClaim
	}
	return p.afterStaleRead(claim.object, c)
}

// answered reports whether a step came after the answer of its request.
func (p played) answered(a *access) bool {
	return slices.ContainsFunc(p.Steps[:a.number-1], func(t schedule.Taken) bool {
		return slices.ContainsFunc(t.Answers, func(answer schedule.Answer) bool { return answer.Actor == a.Actor })
	})
}

// lostRow finds a request that came too late to change a row, such as a job, and committed the same work all the same.
func (p played) lostRow() Cause {
	late := p.first(func(a *access) bool {
		return a.none && (a.verb == "UPDATE" || a.verb == "DELETE") && p.twin(a) != nil && p.twin(a).durable <= a.ended
	})
	work := p.workDespite(late)
	if len(work) == 0 {
		return Cause{}
	}
	advice := lockRow
	if byCall(p.Outcome.Violated[0]) { // no rollback undoes a call
		advice = changeRowFirst
	}
	c := explain(advice, numbers(append([]*access{late}, work...)),
		"In step %d, %s of %s changed no row, after the same statement in step %d had. The service committed %s all the same.",
		late.number, late.verb, late.object, p.twin(late).number, list(work))
	c.Cited = []int{p.twin(late).number}
	return c
}

// workDespite lists what the request of a write without effect has committed, and another one too.
func (p played) workDespite(lost *access) []*access {
	if lost == nil {
		return nil
	}
	ofLoser := p.where(func(a *access) bool { return a.Actor == lost.Actor && a.durable > 0 })
	if slices.ContainsFunc(ofLoser, func(a *access) bool { return a.object == lost.object && a.verb == lost.verb }) {
		return nil // it succeeded later
	}
	return slices.DeleteFunc(ofLoser, func(a *access) bool {
		return a.object == lost.object || p.twin(a) == nil || a.isCall() && !byCall(p.Outcome.Violated[0])
	})
}

// keptAfterRollback finds a write that a request sent beside its transaction, which was then rolled back.
func (p played) keptAfterRollback() Cause {
	for _, a := range p.where(func(a *access) bool { return a.isSQL() && a.durable > 0 && p.twin(a) != nil }) {
		inTransaction := func(b *access) bool { return b.Actor == a.Actor && b.Conn != a.Conn && b.InTransaction }
		undone := p.first(func(b *access) bool { return inTransaction(b) && b.undone > a.durable })
		if undone != nil && p.first(func(b *access) bool { return inTransaction(b) && b.number < a.number }) != nil {
			return explain(useTransaction, []int{a.number, undone.undone},
				"While its transaction was open, %s committed %s on another connection. That stayed after the rollback in step %d.",
				p.Actors[a.Actor], list([]*access{a}), undone.undone)
		}
	}
	return Cause{}
}

var keepsSnapshot = regexp.MustCompile(`(?i)\bisolation\s+level\s+(repeatable\s+read|serializable)\b`)

func (p played) oldSnapshot() Cause {
	began := map[int]int{} // by actor
	for i, taken := range p.Steps {
		if taken.Step.Store.Traits().Snapshots && keepsSnapshot.MatchString(taken.Step.SQL) {
			began[taken.Step.Actor] = i + 1
		}
		for _, b := range taken.Blocked {
			if at := began[b.Step.Actor]; at > 0 {
				return explain(lockEarlier, []int{at, i + 1}, "In step %d, %s waited for a lock. Its isolation level (step %d) "+
					"kept showing it the data from before.", i+1, p.Actors[b.Step.Actor], at)
			}
		}
	}
	return Cause{}
}

func (p played) bothClaimed() Cause {
	a := p.first(func(a *access) bool { return a.isSQL() && a.claims && a.durable > 0 && p.twin(a) != nil })
	if a == nil || p.partial || p.first(func(b *access) bool { return b.object == a.object && b.verb == "DELETE" }) != nil {
		return Cause{}
	}
	b := p.twin(a)
	call := p.first(func(c *access) bool {
		return c.isCall() && c.Actor == b.Actor && c.number < b.number && p.twin(c) != nil
	})
	if call != nil && byCall(p.Outcome.Violated[0]) { // no index takes a call back
		return p.afterStaleRead(a.object, explain(keyForCall, []int{p.twin(call).number, call.number},
			"Both %s made the call (%s), and inserted their row into %s only afterwards.", p.actors, both(call, p.twin(call)), a.object))
	}
	return p.afterStaleRead(a.object, explain(addIndex, []int{a.number, b.number},
		"Both %s inserted a row into %s (%s) with a statement that skips duplicates.", p.actors, a.object, both(a, b)))
}

// doubled lists the writes that a request has committed after another one.
func (p played) doubled() []*access {
	return p.where(func(a *access) bool { return a.durable > 0 && p.twin(a) != nil && p.twin(a).number < a.number })
}

func (p played) bothWrote() (c Cause) {
	twice := p.doubled()
	if len(twice) == 0 {
		return c
	}
	for _, a := range twice {
		c.Steps = append(c.Steps, p.twin(a).number, a.number)
	}
	wrote := "Both " + p.actors + " committed the same writes, the second time in " + list(twice) + "."
	c.Facts = wrote
	second := p.first(func(a *access) bool { return a.Actor == twice[0].Actor })
	if p.first(func(a *access) bool { return a.Actor != second.Actor && max(a.durable, a.ended) >= second.number }) == nil {
		// The second request may have read a file or memory long before its first step.
		c.InTurn = true
		c.Facts += " They did not overlap, so the service does not recognise this duplicate, or it checks a store that the steps do not show."
	}
	looks := func(a *access) bool { return a.verb != "INSERT" || a.none || conditional.MatchString(a.SQL) }
	if !p.partial && p.first(looks) == nil {
		c.Facts, c.Advice, c.unguarded = wrote+" No statement looked for the key.", insertFirst, true
		c.InTurn = false
	}
	return c
}

var conditional = regexp.MustCompile(`(?i)\b(select|conflict|duplicate|ignore)\b`)

func (p played) refusedDuplicate() Cause {
	for _, a := range p.where(func(a *access) bool { return a.duplicate && p.twin(a) != nil }) {
		wentOn := p.first(func(b *access) bool { return b.Actor == a.Actor && b.number > a.number }) != nil
		for _, taken := range p.Steps {
			for _, answer := range taken.Answers {
				if answer.Actor == a.Actor && answer.Status >= 400 && !wentOn {
					return explain(answerDuplicate, []int{p.twin(a).number, a.number},
						"A unique index of %s refused the row of %s (step %d), which was then %s.",
						a.object, p.Actors[a.Actor], a.number, contract.Answered(answer.Shown()))
				}
			}
		}
	}
	return Cause{}
}

// conflictNotRepeated finds a request whose transaction the database has ended, and which then got a server error.
func (p played) conflictNotRepeated() Cause {
	for i, taken := range p.Steps {
		for _, e := range taken.Ended {
			at := slices.IndexFunc(p.answers(), func(a schedule.Answer) bool { return a.Actor == e.Step.Actor && a.Status >= 500 })
			again := p.first(func(a *access) bool { return a.Actor == e.Step.Actor && a.number > i+1 && p.wasSentBefore(a) })
			if slices.Contains(conflicts, e.Code) && at >= 0 && again == nil {
				advice := repeatConflict
				if slices.Contains(deadlocks, e.Code) {
					advice = join(advice, lockInOrder)
				}
				return explain(advice, []int{i + 1}, "In step %d, the database ended the transaction of %s with the error %s. "+
					"The request was then %s.", i+1, p.Actors[e.Step.Actor], e.Code, contract.Answered(p.answers()[at].Shown()))
			}
		}
	}
	return Cause{}
}

// wasSentBefore tells a repetition from the clean-up after an error, such as the release of a key.
func (p played) wasSentBefore(a *access) bool {
	return slices.ContainsFunc(p.Steps[:a.number-1], func(t schedule.Taken) bool { return t.Step.Actor == a.Actor && t.Step.SQL == a.SQL })
}

// answeredEarly finds a success that came before the commit of its work.
func (p played) answeredEarly() Cause {
	for i, taken := range p.Steps {
		for _, answer := range taken.Answers {
			late := p.where(func(a *access) bool { return a.Actor == answer.Actor && a.isStored() && a.durable > i+1 })
			if answer.Unsaved && len(late) > 0 && !contract.IsSettlement(answer.Status) {
				return explain(awaitCommit, numbers(late), "After step %d, %s was %s. Only then did it commit %s.",
					i+1, p.Actors[answer.Actor], contract.Answered(answer.Shown()), list(late))
			}
		}
	}
	return Cause{}
}

func (p played) answers() (answers []schedule.Answer) {
	for _, taken := range p.Steps {
		answers = append(answers, taken.Answers...)
	}
	return answers
}

// refusedAfterRead finds a request whose last statement found a row in a table that the other one had just added to.
func (p played) refusedAfterRead() Cause {
	for _, taken := range p.Steps {
		for _, answer := range taken.Answers {
			own := p.where(func(a *access) bool { return a.Actor == answer.Actor })
			if answer.Status/100 != 4 || len(own) == 0 {
				continue
			}
			last := own[len(own)-1]
			wrote := p.first(func(a *access) bool {
				return a.Actor != last.Actor && a.does("INSERT") && a.object == last.object && a.durable > 0 && a.durable < last.number
			})
			if last.verb == "" && !last.none && wrote != nil {
				return explain(answerAsFirst, []int{wrote.number, last.number}, "After %s had committed %s, %s found a row there (step %d), and was %s.",
					p.Actors[wrote.Actor], list([]*access{wrote}), p.Actors[last.Actor], last.number, contract.Answered(answer.Shown()))
			}
		}
	}
	return Cause{}
}

// refusedAfterChange finds a request that came too late for a row: it read the other's update, or its own changed nothing.
func (p played) refusedAfterChange() Cause {
	for _, answer := range p.answers() {
		own := p.where(func(a *access) bool { return a.Actor == answer.Actor })
		if answer.Status/100 != 4 || len(own) == 0 {
			continue
		}
		last, did := own[len(own)-1], "read that table"
		wrote := p.first(func(a *access) bool {
			changes := a.does("UPDATE") || a.does("DELETE")
			return a.Actor != last.Actor && changes && a.object == last.object && a.durable > 0 && a.durable <= last.ended
		})
		if last.verb != "" {
			did = "changed no row there"
		}
		if wrote != nil && (last.verb == "" || last.none) {
			return explain(answerAsFirst, []int{wrote.number, last.number}, "After %s had committed %s, %s %s (step %d), and was %s.",
				p.Actors[wrote.Actor], list([]*access{wrote}), p.Actors[last.Actor], did, last.number, contract.Answered(answer.Shown()))
		}
	}
	return Cause{}
}

// otherReplay finds two successes of one execution that differ in their status or body.
func (p played) otherReplay() Cause {
	answers := p.answers()
	if len(answers) != 2 || p.Outcome.Executions != 1 || answers[0].Status/100 != 2 || answers[1].Status/100 != 2 {
		return Cause{}
	}
	switch a, b := answers[0], answers[1]; {
	case a.Shown() != b.Shown():
		return OfReplay("status")
	case a.Body != b.Body:
		return OfReplay("body")
	}
	return Cause{}
}

// OfReplay explains a replay that differs from the first answer in a part.
func OfReplay(part string) Cause {
	return explain(replayWhole, nil, "The request was executed once, and the two answers differ in their %s.", part)
}

// Breaking is the index of the step that does the harm, or -1. For work that was done twice in SQL it is the commit of
// the second row, and not what came after it, such as the release of a lock or the update of a session.
func Breaking(s *schedule.Schedule) int {
	last := 0
	if v := s.Outcome.Violated; len(v) > 0 && v[0].Invariant == "at-most-once" && !byCall(v[0]) {
		p := read(s)
		rows := slices.DeleteFunc(p.doubled(), func(a *access) bool { return !a.isSQL() || a.verb != "INSERT" })
		if len(rows) == 0 { // the explorer follows the transactions of parsed statements itself
			rows = p.where(func(a *access) bool { return a.isSQL() && !a.Store.Traits().Parsed && p.twin(a) != nil })
		}
		for _, a := range rows {
			last = max(last, a.durable, p.twin(a).durable)
		}
	}
	if last == 0 {
		return s.ViolationIndex()
	}
	return last - 1
}

func numbers(accesses []*access) (steps []int) {
	for _, a := range accesses {
		steps = append(steps, a.number)
	}
	return steps
}

func both(a, b *access) string {
	return fmt.Sprintf("steps %d and %d", min(a.number, b.number), max(a.number, b.number))
}

// mostListed is how many writes a cause names.
const mostListed = 3

// listLast names the writes that came last, and the objects of the earlier ones.
func listLast(writes []*access) string {
	if earlier := len(writes) - mostListed; earlier > 0 {
		return fmt.Sprintf("%s, and earlier writes to %s", list(writes[earlier:]), objectsOf(writes[:earlier]))
	}
	return list(writes)
}

// list names the first writes, and the objects of the later ones.
func list(writes []*access) string {
	var names []string
	for _, a := range writes[:min(len(writes), mostListed)] {
		names = append(names, fmt.Sprintf("step %d (%s %s)", a.number, a.verb, strings.TrimPrefix(a.object, a.verb+" ")))
	}
	if len(writes) > mostListed {
		names = append(names, "and later writes to "+objectsOf(writes[mostListed:]))
	}
	return strings.Join(names, ", ")
}

func objectsOf(writes []*access) string {
	var objects []string
	for _, a := range writes {
		objects = schedule.AddNew(objects, a.object)
	}
	if len(objects) > mostListed {
		return strings.Join(objects[:mostListed], ", ") + " and elsewhere"
	}
	return strings.Join(objects, ", ")
}
