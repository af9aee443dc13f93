package model

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Finding is one fault of the service, whichever stage has found it.
type Finding struct {
	Checks          []string // that fail, the worst first
	Stages          []string
	Title, Sentence string
	worst, also     string // the parts of a Title that names several places
	details         string // what Sentence adds to Title, Expected and Found
	Expected, Found string
	Fault           string // that struck, and where
	Cause           string
	Offer           result.Fix       // in case the place is no effect
	Places          []cause.Location // in the code
	OfScenario      bool
	Repeated        bool   // a plain repetition shows it
	Usual           bool   // the facts do not prove Cause
	outlived        bool   // a request must be slower than its claim lasts
	inTurn          bool   // Cause says that the requests did not overlap
	pair            string // both routes, as a violation names them
	ofTimer         bool   // a timer repeats the work, whatever the requests do
	culprit         string // of a pair, the route that lacks the lock
	overtaken       bool   // a job ran before the commit of its request, and nothing failed
	Rival           string // the other route of a pair
	hasHarm         bool   // Title is not just that of its check
	ofKey           bool   // Sentence only adds the key to Title and Rows
	mistake         string // tells apart the faults that fail the same checks
	harms           string // see Alert
	tier            combined.Tier
	Reproduce       string
	Accepted        string // the reason
	Warning         bool   // only an answer is wrong, and the test passes with it
	Schedule        *ScheduleView
	Rows            *rowPair
	Log             []string
	Page            string // of its first stage, from the folder of the test; "" if that has none
}

// sameAs reports whether a finding of a scenario adds nothing to an earlier one. A minor one is told by its title,
// whose cause only a schedule can prove.
func (f Finding) sameAs(g Finding) bool {
	same := g.OfScenario && f.Cause == g.Cause
	if f.Minor() {
		same = f.Title == g.Title
	}
	return same && slices.Equal(f.Checks, g.Checks) && f.standsLike(g)
}

// staysOpenLike reports whether a key without a final answer adds nothing to a schedule that needs no fault for that.
func (f Finding) staysOpenLike(g Finding) bool {
	isNew := func(check string) bool { return !slices.Contains(g.Checks, check) }
	return g.Schedule != nil && g.Checks[0] == "recovers" && f.Checks[0] == "recovers" && !slices.ContainsFunc(f.Checks, isNew) && f.standsLike(g)
}

// Fails is false for a warning, and for a finding that the target file accepts.
func (f Finding) Fails() bool { return f.Accepted == "" && !f.Warning }

// standsLike reports whether two findings count for the verdict in the same way.
func (f Finding) standsLike(g Finding) bool {
	return f.Accepted == g.Accepted && f.Warning == g.Warning
}

// Minor says that no work was doubled or lost by it.
func (f Finding) Minor() bool {
	return f.Warning || !slices.ContainsFunc(f.Checks, func(id string) bool { return !invariant.Minor(id) })
}

// rank puts first doubled or lost work, then that at a place which may be a log, and last warnings and what is accepted.
func (f Finding) rank() int {
	costly := f.Accepted == "" && !f.Minor()
	return slices.Index([]bool{costly && f.Offer == (result.Fix{}), costly, f.Fails(), f.Warning, true}, true)
}

// order puts doubled or lost work first among the findings of one rank. A lesser finding may come from an earlier stage.
func (f Finding) order() int {
	if slices.Contains(f.Checks, "at-most-once") || slices.Contains(f.Checks, "acked-durable") {
		return 0
	}
	return 1
}

// acceptance is the line of the target file with which a finding no longer fails the test.
func (f Finding) acceptance(w contract.Words) result.Fix {
	reason := "clients retry"
	if w.Consumer {
		reason = "it is delivered again"
	}
	value := fmt.Sprintf("{checks: [%s], reason: %s}", strings.Join(f.Checks, ", "), reason)
	return result.Fix{If: "this is acceptable", Field: "accept", Value: value, List: true}
}

// CauseLabel tells facts from experience.
func (f Finding) CauseLabel() string {
	if f.Usual {
		return "Usual cause"
	}
	return "Cause"
}

// OfferText is the declaration that a finding offers; "" without one.
func OfferText(f result.Fix) string {
	if f == (result.Fix{}) {
		return ""
	}
	return f.String()
}

func WithOffer(v schedule.Violation) string {
	return wording.Sentence(" ", v.Sentence, OfferText(v.Offer))
}

// Failed names the checks and the stages, as accept in a target file does.
func (f Finding) Failed() string {
	return strings.Join(f.Checks, ", ") + " in " + strings.Join(f.Stages, ", ")
}

func OutcomeFinding(o schedule.Outcome, command string, w contract.Words) Finding {
	worst := o.Violated[0]
	f := Finding{Title: cmp.Or(worst.Harm, titleOf(w, worst.Invariant), worst.Invariant+" failed"), Sentence: worst.Sentence, Reproduce: command}
	if witness := worst.Witness; witness != nil {
		f.Rows, f.Log = NewRowPair(witness), witness.Log
	}
	for _, v := range o.Violated {
		f.Checks = schedule.AddNew(f.Checks, v.Invariant)
	}
	f.Expected, f.Found, f.Offer, f.mistake = worst.Expected, worst.Seen, worst.Offer, worst.Call
	f.Repeated, f.ofTimer = worst.Repeated, worst.OfTimer
	f.worst, f.also, f.details = worst.Parts.Worst, worst.Parts.Also, worst.Parts.DetailsOf(f.Sentence)
	f.harms = wording.Sentence(": ", worst.Pair, worst.Harms)
	f.Cause, f.pair = worst.Cause, worst.Pair
	f.hasHarm = worst.Harm != ""
	f.ofKey = f.hasHarm && worst.Invariant == "at-most-once" && (worst.Call != "" || o.Executions > 1 && f.Rows != nil)
	switch {
	case f.Expected != "":
	case worst.Invariant == "at-most-once" && o.Executions > 1:
		f.Expected, f.Found = "at most 1 execution", wording.CountOf(o.Executions, "execution", "executions")
	case w.Consumer && consumerExpectations[worst.Invariant][0] != "":
		f.Expected, f.Found = consumerExpectations[worst.Invariant][0], consumerExpectations[worst.Invariant][1]
	default:
		f.Expected, f.Found = plainExpectations[worst.Invariant][0], plainExpectations[worst.Invariant][1]
	}
	return f
}

// plainExpectations say what was expected and found, for violations that have no figures.
var plainExpectations = map[string][2]string{
	"at-most-once":     {"at most 1 execution", "more than 1"},
	"acked-durable":    {"the work is saved before each success", "a success without its work"},
	"always":           {"no row from the query", "at least 1 row"},
	"someone-succeeds": {"no request fails without a fault", "a request that fails"},
	"stays-up":         {"the service keeps running", "a process crashed"},
}

// addOutcome adds a finding for an outcome that fails a check which no finding has yet, or fails it by another call.
func addOutcome(list []Finding, o schedule.Outcome, command string, w contract.Words) []Finding {
	for _, v := range o.Violated {
		known := func(f Finding) bool {
			return slices.Contains(f.Checks, v.Invariant) && (v.Call == "" || v.Call == f.mistake)
		}
		if !slices.ContainsFunc(list, known) {
			return append(list, OutcomeFinding(o, command, w))
		}
	}
	return list
}

// addAfterwards adds what no single schedule or crash point shows. A repeated effect explains the other checks.
func addAfterwards(list []Finding, violated []schedule.Violation, command string, w contract.Words) []Finding {
	at := slices.IndexFunc(violated, func(v schedule.Violation) bool { return v.Repeated })
	if at < 0 {
		return addOutcome(list, schedule.Outcome{Violated: violated}, command, w)
	}
	known := len(list)
	list = addOutcome(list, schedule.Outcome{Violated: slices.Concat(violated[at:at+1], violated)}, command, w)
	if len(list) > known {
		list[known].Cause = repeatedCause(violated[at], w)
	}
	return list
}

// repeatedCause explains work that a repetition has done again without a race; "" for another violation.
func repeatedCause(v schedule.Violation, w contract.Words) string {
	if !v.Repeated {
		return ""
	}
	return "The " + w.Request + " was repeated after its " + w.Answer + ", and did this work again. " +
		"Check for a duplicate first, and make this change only for a new operation."
}

func orderFindings(r schedule.Result, w contract.Words) (list []Finding) {
	if s := r.Schedule; s != nil && len(s.Outcome.Violated) > 0 {
		f, c := OutcomeFinding(s.Outcome, r.Reproduce, w), cause.OfSearch(r)
		if !f.ofTimer { // otherwise the steps of the requests explain nothing
			f.Cause, f.Places, f.Schedule = c.Explanation(), c.Places, NewScheduleView(s)
			f.outlived, f.culprit, f.inTurn = c.Outlived, c.Culprit, c.InTurn
			if c.Facts == "" && !f.Minor() {
				f.Places = cause.PlacesOfWrites(s)
			}
		}
		if len(s.Actors) == 2 && strings.Contains(s.Actors[1], " /") { // an endpoint has no such name
			f.Rival = s.Actors[1]
		}
		if len(s.Actors) == 2 && strings.HasSuffix(s.Actors[1], schedule.AndRetry) {
			f.Rival, f.Cause, f.Usual = s.Actors[1], latestKeyOnly, true
		}
		loserFails := f.Checks[0] == "someone-succeeds" && s.Outcome.Executions == 1 && !w.Consumer
		hasSQL := slices.ContainsFunc(s.Steps, func(t schedule.Taken) bool { return t.Step.Store.Traits().SQL })
		if f.Cause == "" && !hasSQL && f.Checks[0] == "serializable" {
			f.Cause, f.Usual = lostUpdateInAnyStore, true
		}
		if f.Cause == "" && (s.Outcome.Serial != nil && !f.Minor() || loserFails) {
			f.Cause, f.Usual = Cures[f.Checks[0]], true
		}
		if f.Cause == "" && f.Checks[0] == "recovers" && f.hasHarm && !w.Consumer { // it always gets a 5xx
			f.Cause, f.Usual = "The service finds the work done, and treats that as an error. Send the first answer again, or a 4xx such as 409.", true
		}
		list = append(list, f)
	}
	for _, c := range r.Outcomes {
		list = addOutcome(list, c.Outcome, r.Command+" --all", w)
	}
	for i := range list {
		if list[i].Fault = cmp.Or(list[i].Fault, r.Rounds); r.Stalled && list[i].Checks[0] == "at-most-once" {
			list[i].Cause = cmp.Or(list[i].Cause, Cures["zombie-fenced"])
		}
		if r.Stalled && list[i].Checks[0] == "executed-not-refused" {
			list[i].Cause = cmp.Or(list[i].Cause, commitsAfterRefusal)
		}
		if stepless := r.Rounds != "" || r.Steps == 0; stepless && !r.Stalled && list[i].Cause == "" {
			list[i].Cause, list[i].Usual = list[i].usualInRace(), true
		}
	}
	known := len(list)
	list = addAfterwards(list, r.Afterwards, r.Command, w)
	if len(list) > known && len(r.Repeated) > 0 {
		list[known].Places = cause.PlacesOfRepeated(r.Repeated, repeatedTables(r.Afterwards))
	}
	if len(list) > 0 && len(r.Inside) > 0 {
		list[0].Places = cause.PlacesOfRepeated(r.Inside, nil)
	}
	return list
}

// repeatedTables are those in which a repetition has done work again.
func repeatedTables(violated []schedule.Violation) (tables []string) {
	for _, v := range violated {
		if v.Repeated && v.Witness != nil {
			for _, row := range v.Witness.Rows {
				tables = append(tables, row.Table)
			}
		}
	}
	return tables
}

// usualInRace is the usual cause of a race whose steps are not known; "" if it has none.
func (f Finding) usualInRace() string {
	switch {
	case f.Checks[0] == "at-most-once":
		return "Both duplicates check before either has written. Begin with a write that only one of them can make: " +
			"a row with a unique key, or a conditional UPDATE. Do the work only if that succeeds."
	case f.Checks[0] == "acked-durable" && f.Rows.hasUpdates():
		return "A duplicate that has lost the race still writes to the row of the winner. Let it change nothing."
	case f.Checks[0] == "serializable" && !f.Minor():
		return lostUpdateInAnyStore
	}
	return ""
}

// crashFindings has one finding for each set of checks that fail together, and each cure that they need.
func crashFindings(r schedule.CrashResult, w contract.Words) (list []Finding) {
	for _, p := range r.Points {
		if len(p.Outcome.Violated) == 0 {
			continue
		}
		f, c := OutcomeFinding(p.Outcome, cmp.Or(r.Reproduce, r.Command+" --fault "+p.Fault), w), crashCause(r.Steps, p)
		p.SQL = struckStep(OfAnyOperation(r.Steps), p)
		step := CrashText(p.Kind, p.SQL)
		if p.Kind == schedule.Commit { // a statement outside a transaction has two steps
			step = wording.Sentence(" of ", "the commit", CrashText("", p.SQL))
		}
		f.Fault = fmt.Sprintf("At step %d (%s) %s.", p.Step, wording.Cut(step, 60), FaultStory(r.Steps, p))
		f.Cause, f.Places, f.mistake = c.Explanation(), c.Places, f.mistake+c.Advice
		f.overtaken = p.Fault == schedule.SlowStep
		at := slices.IndexFunc(list, func(g Finding) bool {
			return slices.Equal(f.Checks, g.Checks) && (f.mistake == g.mistake || f.mistake == "" || g.mistake == "")
		})
		switch {
		case at < 0:
			list = append(list, f)
		case list[at].mistake == "" && f.mistake != "": // it explains more
			list[at] = f
		}
	}
	return addAfterwards(list, r.Afterwards, r.Command, w)
}

// struckStep is the step of a crash point as its cause quotes it. A command such as SET idem:KEY has another key in each trial.
func struckStep(steps []schedule.Step, p schedule.CrashPoint) string {
	verb, _, _ := strings.Cut(p.SQL, " ")
	if n := p.Step - 1; n >= 0 && n < len(steps) && !steps[n].Store.Traits().SQL && strings.HasPrefix(steps[n].SQL, verb+" ") {
		return steps[n].SQL
	}
	return p.SQL
}

// AsFinding is the mistake as a test tells it.
func (m Mistake) AsFinding() Finding {
	e := m.Example()
	if e.Harm == "" && m.inTotals() && e.Rows[0].Table == evidence.DriftTable {
		e.Expected, e.Seen = e.Rows[0].ID+": "+e.Expected, e.Rows[0].ID+": "+e.Seen
	}
	f := Finding{
		Checks: append([]string{m.Finding.Invariant}, m.Also...), Title: m.Title(), Sentence: m.Sentence(),
		Expected: e.Expected, Found: e.Seen, Cause: m.Advice(), OfScenario: true, Usual: m.provenCause() == "",
		Offer: e.Offer, Reproduce: m.Run.Reproduce, Rows: NewRowPair(schedule.WitnessOf(e.Violation)), Log: e.Log, harms: e.Harms,
	}
	if explored := m.Explored(); explored != nil {
		f.Fault, f.Places = explored.Fault, m.Places()
	}
	f.hasHarm, f.Accepted, f.Warning = e.Harm != "", m.Finding.Accepted, m.Finding.Warning
	f.worst, f.also, f.details = e.Parts.Worst, e.Parts.Also, e.Parts.DetailsOf(f.Sentence)
	f.ofKey = f.hasHarm && f.Checks[0] == "at-most-once" && e.Key != "" && !m.inTotals() && f.Rows != nil
	return f
}

// ScheduleFinding is the finding of a schedule that breaks a rule.
func ScheduleFinding(s *schedule.Schedule) Finding {
	return orderFindings(schedule.Result{Schedule: s, Steps: len(s.Steps)}, NewScheduleView(s).Words)[0]
}

// FinalFindings are those of a search that no single schedule shows.
func FinalFindings(r schedule.Result) []Finding {
	return addAfterwards(nil, r.Afterwards, "", contract.WordsOf(r.Consumer))
}

// CrashFindings are those of an exploration of crash points.
func CrashFindings(r schedule.CrashResult) []Finding {
	return crashFindings(r, contract.WordsOf(IsDelivered(r.Steps)))
}

func RunFindings(run verdict.Run) (list []Finding) {
	for _, m := range GroupByMistake(run) {
		list = append(list, m.AsFinding())
	}
	for _, f := range run.Verdict.Findings { // a crash of the service is not among the mistakes
		if f.Status == result.Violated {
			v := schedule.Violation{Invariant: f.Invariant, Sentence: NewViolation(f).Sentence}
			if f.Invariant == "stays-up" {
				v.Cause = causeOfCrash(run.Crashes, f)
			}
			list = addOutcome(list, schedule.Outcome{Violated: []schedule.Violation{v}}, run.Reproduce, contract.WordsOf(run.Consumer))
		}
	}
	return list
}

// causeOfCrash quotes the log of the crash that a finding shows; "" if that has no error.
func causeOfCrash(crashes []verdict.Crash, f verdict.Finding) string {
	const longest = 200
	for _, c := range crashes {
		if c.LastError != "" && len(f.Violations) > 0 && c.AtNS == f.Violations[0].AtNS {
			return "The last error in " + c.Log + " before the crash: " + wording.Cut(c.LastError, longest)
		}
	}
	return ""
}

// variationFindings has one finding for each check that fails. Several values that are not compared are one mistake.
func variationFindings(r verdict.Variations, command string) (list []Finding) {
	for _, v := range r.Tried {
		if v.Violation == nil {
			continue
		}
		at := slices.IndexFunc(list, func(f Finding) bool { return f.Checks[0] == v.Invariant })
		if at >= 0 && v.Invariant != "at-most-once" {
			continue
		}
		list = append(list, Finding{
			Checks: []string{v.Invariant}, Title: cmp.Or(v.Violation.Harm, Titles[v.Invariant]), Sentence: v.Violation.Sentence,
			Expected: v.Violation.Expected, Found: v.Violation.Seen, Cause: v.Cause, Offer: v.Violation.Offer,
			Reproduce: command, Rows: NewRowPair(schedule.WitnessOf(*v.Violation)), harms: v.Violation.Harms,
			worst: v.Violation.Parts.Worst, also: v.Violation.Parts.Also, details: v.Violation.Parts.DetailsOf(v.Violation.Sentence),
		})
	}
	return list
}
