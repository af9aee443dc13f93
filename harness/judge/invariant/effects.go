package invariant

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/decide"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// effectVerdict is the rule for effects: the committed changes of all attempts at an operation equal those of one
// execution, or of none. It is a part of three invariants, which its maps name.
type effectVerdict struct {
	effect.Comparison
	violations map[string][]violation
	doubts     map[string][]string
	causes     map[string]effect.Difference // by the sentence of a violation
	questions  []result.Question            // the doubts, typed
	assumed    []string
	lost       []effect.Difference // behind the violations of acked-durable
}

const (
	idAtMostOnce         = "at-most-once"
	idAckedDurable       = "acked-durable"
	idExecutedNotRefused = "executed-not-refused"
)

const noKeyRows = "evidence.executions: missing, and no table shows the key of each execution; write a query that does"

var effectInvariants = []string{idAtMostOnce, idAckedDurable, idExecutedNotRefused}

func judgeEffects(c effect.Comparison) effectVerdict {
	v := effectVerdict{Comparison: c, violations: map[string][]violation{}, assumed: slices.Clone(c.Assumed)}
	v.doubts, v.causes = map[string][]string{}, map[string]effect.Difference{}
	for _, why := range c.Missing {
		v.ask(idAtMostOnce, result.Question{Kind: result.Unfinished, Text: why})
	}
	proven := map[string][]effect.Difference{}
	for _, d := range slices.Concat(c.Differences, c.Uncompared) {
		id := idAckedDurable
		switch {
		case d.During == effect.Refusal:
			id = idExecutedNotRefused
		case d.More:
			id = idAtMostOnce
		}
		switch decided := decide.About(d, c.Declared); decided.Account {
		case result.AccountViolation:
			found := effectViolation(d)
			v.violations[id] = append(v.violations[id], found)
			v.causes[found.Sentence], proven[id] = d, append(proven[id], d)
		default:
			v.ask(id, decided.Question)
		}
	}
	v.lost = proven[idAckedDurable]
	for id, list := range proven {
		nameHarm(&v.violations[id][0], list)
	}
	if doubled := proven[idAtMostOnce]; len(doubled) > 0 && len(v.lost) > 0 {
		leadWithState(&v.violations[idAtMostOnce][0], v.lost[0], doubled)
	}
	return v
}

func (v *effectVerdict) ask(id string, q result.Question) {
	v.doubts[id], v.questions = schedule.AddNew(v.doubts[id], q.String()), result.AddQuestions(v.questions, q)
}

func effectViolation(d effect.Difference) violation {
	v := violation{Sentence: d.Sentence, Repeated: d.During == effect.Repetition && !d.OtherDelivery}
	v.Harm, v.Expected, v.Seen = describeHarm(d)
	v.Harms = nameOfDifference(d)
	if d.During == effect.Tested {
		fields := map[string]string{"changed by": d.Seen, "expected": d.Expected}
		v.Rows = []history.Row{{Table: evidence.DriftTable, ID: d.Table + "." + cmp.Or(d.Column, "rows"), Fields: fields}}
		v.Amount = d.Sum
	}
	_, _, counted := unitOf(d)
	if counted && d.During == effect.Tested {
		v.Sentence = d.Occasion + v.Harm + "."
	}
	if d.During == effect.Tested || d.Headline != "" {
		v.Parts.Repeats, v.Parts.Details = true, strings.TrimSpace(d.Occasion)
	}
	if counted && d.Seen == "0" { // the rows at that place are those of other requests
		d.Example = nil
	}
	v.Rows = append(v.Rows, changedRows(d)...)
	v.Called, v.Published = d.Store == effect.Calls, d.Store == effect.Messages
	switch {
	case d.Destination() != "":
		v.Offer = decide.AllowMessages(d)
	case d.KindIn != "" && !d.Usual && !d.Carries: // once names its table
		v.Offer = decide.Declare(d, decide.RecordsAttempt, "not_compared")
	case d.Table == "", d.Main, d.SameKind, d.During == effect.Refusal && d.Store == effect.Calls:
	case d.Store == effect.Calls && d.Undeclared:
		v.Offer = decide.Declare(d, "this call only reads or reports", "not_compared")
	case d.Store == effect.Messages:
		v.Offer = decide.Declare(d, "its receivers recognise a duplicate", "not_compared")
	case d.Store != effect.Calls && d.Column == "" && !d.Taken && !d.Carries && !d.Asked && !d.Claim: // nothing tells a statistic from a stock
		v.Offer = decide.Declare(d, d.Place.String()+" is only a log", "not_compared")
	}
	return v
}

// withOperation adds the route of a difference, and the key and the attempts of an operation that shows it.
func (ix *index) withOperation(v violation, d effect.Difference) violation {
	const shortest = 8 // a shorter key may stand in a row by chance
	at := -1
	if d.Operation != nil {
		at = int(*d.Operation)
	} else if d.Context != "" {
		at = slices.IndexFunc(ix.scopes, func(sc *scope) bool { return len(sc.key) >= shortest && strings.Contains(d.Context, sc.key) })
	}
	if v.Endpoint = d.Route; at < 0 {
		return v
	}
	sc := ix.scopes[at]
	var attempts []*attempt
	for i := range sc.attempts() {
		attempts = append(attempts, &sc.attempts()[i])
	}
	shown := sc.violation(v.Sentence, attempts...)
	v.Key, v.User, v.Endpoint, v.Ops, v.AtNS = shown.Key, shown.User, shown.Endpoint, shown.Ops, shown.AtNS
	return v
}

// standsIn reports whether an invariant can do without the rows of single keys. The effects of all operations together
// show that each success stands for one execution.
func (v effectVerdict) standsIn(id string) bool {
	return v.Declared.NoEvidence && slices.Contains(effectInvariants, id)
}

// masks says why the effects of all operations together cannot decide an invariant; "" if they can.
func (v effectVerdict) masks(id string) string {
	masked := map[string]bool{idAtMostOnce: v.Masked.Doubled, idAckedDurable: v.Masked.Lost, idExecutedNotRefused: v.Masked.Denied}
	if !masked[id] {
		return ""
	}
	return "the totals do not show which of the " + v.Declared.Words().Requests + " without a success were executed. " + noKeyRows
}

// addTo adds the part of an invariant to its result. If keys are accused already, it only names the worst place.
func (v effectVerdict) addTo(ix *index, id string, res *checked) {
	if res.count > 0 {
		for i := 0; i < len(res.violations) && id == idAtMostOnce && !ix.works.Decided; i++ {
			res.violations[i] = withWorstPlace(res.violations[i], v.Differences)
		}
		return
	}
	var ranked []violation // what hurts most comes first, and not what is smallest
	for _, found := range v.violations[id] {
		ranked = append(ranked, ix.withOperation(found, v.causes[found.Sentence]))
		res.addViolation(ranked[len(ranked)-1])
	}
	res.violations = ranked[:min(len(ranked), verdict.MaxViolations)]
	doubts := v.doubts[id]
	if id == idAckedDurable && len(v.Missing) > 0 {
		doubts = append(slices.Clip(doubts), "not every effect could be compared, see "+idAtMostOnce)
	}
	if len(doubts) > 0 {
		res.doubt = strings.TrimPrefix(res.doubt+". "+strings.Join(doubts, ". "), ". ")
	}
}

// JudgeEffects judges a comparison of effects by itself.
func JudgeEffects(c effect.Comparison) Judgement {
	v := judgeEffects(c)
	j := Judgement{Assumed: v.assumed, NotChecked: c.NotChecked, Ledger: v.Ledger}
	j.ask(v.questions...)
	for _, id := range effectInvariants {
		if list := v.violations[id]; len(list) > 0 {
			list[0].Harms = v.namesOf(id)
			j.violateAs(id, list[0])
		}
	}
	return j
}
