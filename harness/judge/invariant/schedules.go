package invariant

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
)

// Judgement is what the rules say about a schedule, a crash point, or an exploration as a whole.
type Judgement struct {
	Violated   []schedule.Violation
	Open       []string // what could not be decided
	Assumed    []string
	NotChecked []string
	Questions  []result.Question // the first lines of Open, typed
	Ledger     result.Ledger
}

func (j *Judgement) violate(id, sentence string) {
	j.Violated = append(j.Violated, schedule.Violation{Invariant: id, Sentence: sentence, Minor: Minor(id)})
}

// violateAs is violate with all that a counterexample of a run says.
func (j *Judgement) violateAs(id string, v violation) {
	j.violate(id, v.Sentence)
	last := &j.Violated[len(j.Violated)-1]
	last.Expected, last.Seen, last.Repeated, last.Offer = v.Expected, v.Seen, v.Repeated, v.Offer
	last.Harm, last.Witness, last.Called, last.Published = v.Harm, schedule.WitnessOf(v), v.Called, v.Published
	last.InProgress, last.Harms, last.Parts = v.InProgress, v.Harms, v.Parts
	last.OfAnswer, last.Minor = v.OfAnswer, last.Minor || v.OfAnswer
	if v.Harm == "" && len(v.Rows) > 0 && v.Rows[0].Table == evidence.DriftTable {
		last.Expected, last.Seen = v.Rows[0].ID+": "+v.Expected, v.Rows[0].ID+": "+v.Seen
	}
	last.Charged = len(v.Rows) > 0 && v.Rows[0].Table == "charges" && v.Rows[0].In == ""
}

// Add adds what another judgement says, and this one does not.
func (j *Judgement) Add(other Judgement) {
	j.ask(other.Doubts().All()...)
	j.Violated = schedule.AddViolations(j.Violated, other.Violated...)
	j.Assumed, j.NotChecked = schedule.AddNew(j.Assumed, other.Assumed...), schedule.AddNew(j.NotChecked, other.NotChecked...)
	j.Ledger = j.Ledger.Add(other.Ledger...)
}

func (j *Judgement) ask(questions ...result.Question) {
	d := j.Doubts().Add(verdict.Ask(questions...))
	j.Open, j.Questions = d.Open, d.Questions
}

// Doubts is what could not be decided.
func (j Judgement) Doubts() verdict.Doubts {
	return verdict.Doubts{Open: j.Open, Questions: j.Questions}
}

// Costly reports whether a rule is broken that costs money.
func (j Judgement) Costly() bool { return !schedule.Outcome{Violated: j.Violated}.Minor() }

// ScheduleFacts are everything that the judgement of one schedule or crash point follows from.
type ScheduleFacts struct {
	Key        string              `json:"key,omitempty"`
	Operations []history.Operation `json:"operations,omitempty"`
	Events     []history.Event     `json:"events,omitempty"`
	Evidence   evidence.Set        `json:"evidence"`
	Recovery   time.Duration       `json:"recovery_ns,omitempty"` // 0: the key had no time to settle
	Calls      []string            `json:"calls,omitempty"`       // that one key may make only once
	StruckJob  bool                `json:"struck_job,omitempty"`  // the fault has struck a job, and no request
	Unsaved    []int               `json:"unsaved,omitempty"`     // statuses that were answered before the work was saved
	Crashes    []verdict.Crash     `json:"crashes,omitempty"`     // without a fault
	Changes    *effect.Window      `json:"changes,omitempty"`
	Unjudged   *effect.Window      `json:"unjudged,omitempty"` // in place of Changes if the verdict needs none; only for the headline
	Guess      *Guess              `json:"guess,omitempty"`    // came without its work; Events have it as a lost answer

	// Stored says that the service has saved the error of a crash point, and repeats it at any age of the key.
	Stored bool `json:"stored,omitempty"`

	// LikeRepetition says that the last retry of a crash point got the answer of a repetition, and that no work is missing.
	LikeRepetition bool `json:"like_repetition,omitempty"`

	// Of requests that are compared with their serial orders.
	End       *serial.End `json:"end,omitempty"`
	SharedKey []string    `json:"shared_key,omitempty"` // the executions of the one key that all of them have
	Promised  bool        `json:"promised,omitempty"`   // they are deliveries of one operation, and all have succeeded
}

// JudgeSchedule judges a schedule or a crash point by the rules of every run. controls may be nil without Changes.
func JudgeSchedule(c contract.Contract, controls *effect.Model, f ScheduleFacts) (j Judgement) {
	mayRekey := f.Changes != nil && controls.MayRekey(*f.Changes)
	if f.Changes != nil && f.Changes.Misled != 0 { // the client has a final answer, and the effects show what is wrong with it
		f.Recovery = 0
	}
	v := Judge(Input{
		Contract: c, Operations: eachOf(f.Operations), Events: eachOf(f.Events), Evidence: f.withExecution(c, controls),
		Effects: effect.Comparison{Declared: effect.Declared{NoEvidence: f.Evidence.Orders == nil}, MayRekey: mayRekey},
		Limits:  Limits{CrossKeys: -1, Recovery: f.Recovery, FailedKeys: 1},

		retriesGuesses: true,
		finished:       f.LikeRepetition,
	})
	j.Assumed, j.Open = v.Assumed, v.Doubts
	if f.Recovery <= 0 { // nobody had to wait for a final answer
		v.Questions = slices.DeleteFunc(v.Questions, func(q result.Question) bool { return q.Kind == result.Disturbed })
	}
	j.ask(v.Questions...)
	j.addGuess(f.Guess)
	for _, found := range v.Findings {
		switch id := found.Invariant; {
		case id == always.ID && found.Status == result.Violated:
			for _, broken := range found.Violations { // the rows stay, unless they are put back for the serial orders
				j.Violated = append(j.Violated, schedule.Violation{Invariant: id, Sentence: broken.Sentence, Harms: broken.Harms, Lasting: f.End == nil})
			}
		case id == recovers.ID && f.Recovery <= 0:
		case id == recovers.ID && found.Status == result.Violated && f.Stored && !found.Violations[0].OfAnswer:
			j.Violated = append(j.Violated, f.storedFailure(found.Violations[0]))
		case id == idAtMostOnce && found.Status == result.Violated && f.Changes != nil:
			j.violateAs(id, withWorstPlace(found.Violations[0], controls.Compare(*f.Changes).Differences))
		case id == idAtMostOnce && found.Status == result.Violated && f.Unjudged != nil && controls != nil:
			j.violateAs(id, withDoubledAmount(found.Violations[0], controls.Compare(*f.Unjudged).Differences))
		case found.Status == result.Violated:
			j.violateAs(id, found.Violations[0])
		case found.Asked && len(v.Questions) > 0:
		case found.Status == result.Inconclusive && slices.Contains([]string{recovers.ID, someoneSucceeds.ID, always.ID}, id):
			j.Open = append(j.Open, found.Why)
		}
	}
	subject := "Key " + f.Key
	if c.NoKeys {
		subject = "One operation"
	}
	if n := len(f.Calls); n > 1 && mayRekey {
		j.ask(decide.Rekeyed)
	} else if q, asks := f.askAboutMail(controls); asks {
		j.ask(q)
	} else if n > 1 && !(schedule.Outcome{Violated: j.Violated}).Breaks(idAtMostOnce) {
		kinds := strings.Join(slices.Compact(slices.Sorted(slices.Values(f.Calls))), ", ")
		_, calls := effect.CallNames(kinds, controls.MailTitle(f.Calls[0]))
		kinds = cmp.Or(controls.MailTitle(f.Calls[0]), kinds)
		j.Violated = slices.Insert(j.Violated, 0, schedule.Violation{
			Invariant: idAtMostOnce, Call: f.Calls[n-1], Harm: fmt.Sprintf("%d %s for one operation", n, calls),
			Sentence: fmt.Sprintf("%s was executed %d times at another service: %s.", subject, n, kinds),
			Expected: "at most 1 call that takes effect", Seen: fmt.Sprintf("%d calls: %s", n, kinds),
			Harms: nameOfCalls(f.Calls...),
		})
	} else if n > 1 {
		j.nameAlso(nameOfCalls(f.Calls...))
	}
	if n := len(f.SharedKey); n > 1 {
		j.violate(idAtMostOnce, fmt.Sprintf("%s was executed %d times: rows %s.", subject, n, strings.Join(f.SharedKey, ", ")))
	}
	if f.Promised && len(f.SharedKey) == 0 {
		j.violate(idAckedDurable, "Every delivery of the operation was answered with success, but evidence.executions shows no row for it.")
	}
	struck := slices.ContainsFunc(f.Events, func(e history.Event) bool { return e.Fault != nil })
	if !struck && slices.ContainsFunc(f.Unsaved, contract.IsSettlement) { // the work may still be on its way
		j.Violated = slices.DeleteFunc(j.Violated, func(v schedule.Violation) bool { return v.Invariant == idAckedDurable })
	}
	for _, status := range f.Unsaved {
		j.Violated = append(j.Violated, AnsweredUnsaved(status))
	}
	j.addCrashes(f.Crashes)
	if f.Changes == nil {
		return j
	}
	if j.Costly() {
		j.nameEffects(controls, *f.Changes)
		return j
	}
	effects := JudgeEffects(controls.Compare(*f.Changes))
	effects.Add(j)
	return effects
}

// storedFailure says what is wrong with a key that has no final answer since its error is saved.
func (f ScheduleFacts) storedFailure(open violation) schedule.Violation {
	harm := "The service saved an error as its answer, so no retry can finish the operation"
	if len(f.Calls) > 0 {
		harm = f.Calls[0] + " was carried out, and the service saved it as failed"
	}
	v := detailed(recovers.ID, harm, "Each retry got the error of the first request, at any age of its key.")
	v.Stored, v.Called, v.Harms = true, len(f.Calls) > 0, open.Harms
	return v
}

// askAboutMail is for a job that has sent its mail again after a fault. Each job that never loses a mail may do that, so
// it fails only if the target file has chosen the other risk. controls may be nil.
func (f ScheduleFacts) askAboutMail(controls *effect.Model) (q result.Question, asks bool) {
	kinds := slices.Compact(slices.Clone(f.Calls))
	if !f.StruckJob || len(f.Calls) < 2 || len(kinds) > 1 || !controls.LeavesMailOpen(kinds[0]) {
		return q, false
	}
	return decide.AboutResentMail(kinds[0], controls.MailTitle(kinds[0])), true
}

// executionInChanges is the id of an execution that no row of a key shows.
const executionInChanges = "in the captured changes"

// withExecution is the evidence, with the execution of a refused operation if the changes show one.
func (f ScheduleFacts) withExecution(c contract.Contract, controls *effect.Model) evidence.Set {
	set := f.Evidence
	if f.Changes == nil || len(f.Operations) == 0 {
		return set
	}
	if _, executed := controls.Decide(*f.Changes); executed {
		op := f.Operations[0]
		route, _ := c.Route(op.Route)
		set.Orders = []evidence.Order{{
			ID: executionInChanges, Execution: executionInChanges, User: op.User, Endpoint: route.Scope(), Key: op.Key,
			Columns: map[string]string{"table": strings.Join(controls.MainTables(), " and "), "key": op.Key, "id": executionInChanges},
		}}
	}
	return set
}

// AnsweredUnsaved is the violation of a request that was answered with success before its work was saved.
func AnsweredUnsaved(status int) schedule.Violation {
	harm := fmt.Sprintf("A %s was %s before its work was saved", contract.WordsOf(contract.IsSettlement(status)).Request, contract.Answered(status))
	return detailed(idAckedDurable, harm, "If the commit fails or the process dies, the work is lost.")
}

// detailed is a violation whose sentence begins with its harm.
func detailed(id, harm, details string) schedule.Violation {
	v := schedule.Violation{Invariant: id, Harm: harm, Sentence: strings.TrimSpace(harm + ". " + details)}
	v.Parts.Repeats, v.Parts.Details = true, details
	return v
}

func (j *Judgement) addCrashes(crashes []verdict.Crash) {
	for _, crash := range crashes {
		sentence := fmt.Sprintf("The process %s crashed (%s)", crash.Process, crash.ExitStatus())
		if len(crash.Lines) > 0 {
			sentence += ": " + crash.Lines[0]
		}
		j.violate(staysUp.ID, sentence+".")
	}
}

// Serializable and SerialAnswers are the names of what a schedule violates that ends like no serial order.
const (
	Serializable  = "serializable"
	SerialAnswers = "serial-answers"
)

// JudgeSerial compares the end of a schedule with those of the serial orders. names are those of the requests.
func JudgeSerial(orders *serial.Orders, end serial.End, names []string) (schedule.Comparison, []schedule.Violation) {
	if order, found := orders.Match(end); found {
		if difference := orders.Dependence(end, names); difference != "" {
			v := detailed(Serializable, "The result depends on the order (any_order)", difference)
			return schedule.Comparison{As: serial.Name(order, names)}, []schedule.Violation{v}
		}
		return schedule.Comparison{As: serial.Name(order, names)}, nil
	}
	if _, _, unsteady := orders.FindVaryingRuns(); unsteady { // the exploration says that it could not compare
		return schedule.Comparison{}, nil
	}
	harm, details, comparison := serial.Describe(orders, end, names)
	refused := slices.ContainsFunc(end.Answers, func(a serial.Answer) bool { return !a.IsSuccess() })
	if end.WorkOnly && (comparison.Damage == schedule.WrongAnswers || refused && orders.InOtherRows(end)) {
		return schedule.Comparison{}, nil
	}
	v := detailed(Serializable, harm, details)
	if comparison.Damage == schedule.WrongAnswers {
		v.Invariant, v.Minor, v.OfAnswer = SerialAnswers, true, true
	} else {
		v.Harms = serial.Harms(orders, end)
	}
	return comparison, []schedule.Violation{v}
}

// ExplorationFacts are the facts of an exploration that belong to no single schedule.
type ExplorationFacts struct {
	Contract    contract.Contract     `json:"contract"`
	Effects     *effect.Facts         `json:"effects,omitempty"`
	Always      []evidence.AlwaysRows `json:"always,omitempty"`       // queries that returned rows before the first schedule
	SharedCalls []evidence.Call       `json:"shared_calls,omitempty"` // that two requests made with the same Key
	Crashes     []verdict.Crash       `json:"crashes,omitempty"`      // that no schedule shows
	LeftOpen    []string              `json:"left_open,omitempty"`    // last statements of forgotten transactions
	Accounts    *evidence.Set         `json:"accounts,omitempty"`     // with all orders
}

// JudgeExploration judges what no single schedule shows.
func JudgeExploration(f ExplorationFacts) (j Judgement) {
	w := f.Contract.Words()
	for _, q := range f.Always {
		j.violate(always.ID, fmt.Sprintf(
			"The query %s returned %s after %s that were sent one after the other, before the first schedule.", q.Name, q.First(), w.Requests))
		j.Violated[len(j.Violated)-1].Harms = nameOfFailure(always.ID, q.Name)
	}
	if f.Effects != nil {
		j.Add(JudgeEffects(effect.Classify(*f.Effects).Controls()))
	}
	for _, call := range f.SharedCalls {
		j.violate(idAckedDurable, fmt.Sprintf("Two %s under different keys made the call %s with the same idempotency key, %s. "+
			"The service there carries out only the first one, and both were answered with success.", w.Requests, call.Kind, call.Key))
	}
	j.addCrashes(f.Crashes)
	if len(f.LeftOpen) > 0 {
		j.violate(someoneSucceeds.ID, "The service has left a transaction open after an "+w.Answer+", and others wait for its locks. "+
			"Its last statement: "+strings.Join(f.LeftOpen, "; "))
	}
	if f.Accounts != nil {
		for _, v := range JudgeSchedule(f.Contract, nil, ScheduleFacts{Evidence: *f.Accounts}).Violated {
			if v.Invariant == moneyConserved.ID {
				j.Violated = append(j.Violated, v)
			}
		}
	}
	return j
}

func eachOf[T any](list []T) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		for _, v := range list {
			if !yield(v, nil) {
				return
			}
		}
	}
}
