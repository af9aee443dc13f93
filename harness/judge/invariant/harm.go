package invariant

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// lostWork begins the headline of a place that has changed less than it should.
const lostWork = "Lost work: "

// describeHarm words a difference for people: as a headline, and as what was expected and found.
func describeHarm(d effect.Difference) (harm, expected, seen string) {
	one, _, counted := unitOf(d)
	switch {
	case d.Headline != "":
		return d.Headline, d.Expected, d.Seen
	case d.During == effect.Repetition && counted:
		return "A duplicate caused one more " + one, d.Expected, "one more " + one
	case d.During == effect.Repetition:
		return "A duplicate changed " + d.Place.String(), d.Expected, d.Seen
	case d.During == effect.Idle && counted:
		return "One request causes a " + one + " again and again", d.Expected, d.Seen
	case d.During == effect.AtFault:
		return "A message was published for work that was rolled back", d.Expected, d.Seen
	case d.During == effect.Refusal && d.Store == effect.Calls:
		return "The client was refused, but " + cmp.Or(d.Mail, d.Table) + " was carried out", d.Expected, d.Seen
	case d.During != effect.Tested:
		return "", d.Expected, d.Seen
	case counted && d.More:
		return amountOf(d, d.Seen) + " instead of " + d.Expected, "at most " + amountOf(d, d.Expected), amountOf(d, d.Seen)
	case counted:
		return lostWork + amountOf(d, d.Seen) + " instead of " + d.Expected, "at least " + amountOf(d, d.Expected), amountOf(d, d.Seen)
	}
	harm = strings.TrimSuffix(strings.TrimPrefix(d.Sentence, d.Occasion), ".")
	if !d.More {
		harm = lostWork + harm
	}
	return harm, d.Expected + " for " + d.Place.String(), d.Seen
}

// amountOf is a figure of a counted difference, with its unit.
func amountOf(d effect.Difference, n string) string {
	one, many, _ := unitOf(d)
	if n == "1" {
		return "1 " + one
	}
	return n + " " + many
}

// nameHarm gives a violation the headline of differences, of which the first is the worst.
func nameHarm(v *violation, list []effect.Difference) {
	worst := list[0]
	v.Harm, _, _ = describeHarm(worst)
	addOthers(v, slices.DeleteFunc(slices.Clone(list[1:]), func(d effect.Difference) bool { return d.During != worst.During }))
}

// leadWithState lets a wrong state lead a finding whose doubled work is only spare rows, such as a basket that is open
// again beside a second address. The check and the names of the harms stay, since target files accept them.
func leadWithState(v *violation, state effect.Difference, doubled []effect.Difference) {
	isWorse := func(d effect.Difference) bool {
		_, _, counted := unitOf(d)
		return !counted || d.Rank <= state.Rank || d.Carries || effect.Change{Store: d.Store}.Leaves()
	}
	if !state.IsWrongState() || slices.ContainsFunc(doubled, isWorse) {
		return
	}
	v.Harm, v.Expected, v.Seen = describeHarm(state)
	addOthers(v, doubled)
	v.Sentence = state.Sentence + " " + v.Sentence
	v.Rows, v.Offer = append(changedRows(state), v.Rows...), result.Fix{}
}

// addOthers adds further places to a headline.
func addOthers(v *violation, others []effect.Difference) {
	if v.Harm == "" || len(others) == 0 {
		return
	}
	v.Parts.Worst, v.Parts.Also = v.Harm, harmOfOthers(others)
	v.Harm += "; " + v.Parts.Also
}

// addDetails ends a sentence that so far only repeats the harm, or what was expected and seen.
func addDetails(v *violation, details string) {
	v.Sentence += details
	v.Parts.Repeats, v.Parts.Details = true, strings.TrimSpace(details)
}

// harmOfOthers ends a headline. It names a call, a message or an amount, or else other rows, and it counts the remaining
// places.
func harmOfOthers(others []effect.Difference) string {
	rank := func(d effect.Difference) int {
		_, _, counted := unitOf(d)
		return slices.Index([]bool{counted && (d.Store == effect.Calls || d.Store == effect.Messages), d.Sum && !d.ByOne, true}, true)
	}
	next := slices.MinFunc(others, func(a, b effect.Difference) int { return rank(a) - rank(b) })
	harm := next.Place.String() + " is wrong too"
	if _, _, counted := unitOf(next); counted && next.During == effect.Tested {
		harm = amountOf(next, next.Seen) + " instead of " + next.Expected
	} else if next.During == effect.Tested && next.Seen != "" && next.Expected != "" {
		harm += ": " + next.Seen + " instead of " + next.Expected
	}
	switch more := len(others) - 1; more {
	case 0:
		return harm
	case 1:
		return harm + " (and 1 more place)"
	default:
		return fmt.Sprintf("%s (and %d more places)", harm, more)
	}
}

// unitOf names what the figures of a difference count, if these are new rows, calls or messages.
func unitOf(d effect.Difference) (one, many string, counted bool) {
	switch {
	case d.Column != "" || d.Sum || d.Existing || d.Store == effect.Files || d.Store.HoldsKeys():
		return "", "", false
	case d.Store == effect.Calls:
		one, many = effect.CallNames(d.Table, d.Mail)
		return one, many, true
	case d.Destination() != "":
		return "message to " + d.Destination(), d.Table, true
	case d.Store == effect.Messages:
		return "message " + d.Table, "messages " + d.Table, true
	}
	return "new row in " + d.Table, "new rows in " + d.Table, true
}

// harmOfExecutions is the headline of several executions under one key; "" if their rows do not say what they are.
func harmOfExecutions(n int, first history.Row) string {
	switch {
	case first.Table == "charges":
		return fmt.Sprintf("%d charges for one operation", n)
	case first.Table == "calls":
		_, calls := effect.CallNames(first.Fields["call"], "")
		return fmt.Sprintf("%d %s for one operation", n, calls)
	case first.In != "":
		return fmt.Sprintf("One operation was saved %d times in %s", n, first.In)
	}
	return ""
}

// withWorstPlace lets the most harmful place lead a violation that captured rows with the key have shown. Those rows may
// only be a log of the doubled work.
func withWorstPlace(v violation, differences []effect.Difference) violation {
	doubled := slices.DeleteFunc(slices.Clone(differences), func(d effect.Difference) bool {
		return d.Class != effect.Effect || !d.More || d.During != effect.Tested || d.Route != "" && d.Route != v.Endpoint
	})
	if len(v.Rows) == 0 || v.Rows[0].In == "" || len(doubled) == 0 {
		return v
	}
	own := slices.IndexFunc(doubled, func(d effect.Difference) bool {
		return d.Place == effect.Place{Table: v.Rows[0].In} || nameOfDifference(d) == v.Harms
	})
	if own >= 0 && doubled[own].Rank <= doubled[0].Rank {
		addOthers(&v, slices.Delete(doubled, own, own+1))
		return v
	}
	_, v.Expected, v.Seen = describeHarm(doubled[0])
	nameHarm(&v, doubled)
	v.Rows = append(changedRows(doubled[0]), v.Rows...)
	return v
}

// withDoubledAmount is withWorstPlace for differences that no further control has confirmed. Only the amount that each
// execution moves may then lead.
func withDoubledAmount(v violation, differences []effect.Difference) violation {
	at := slices.IndexFunc(differences, func(d effect.Difference) bool { return d.Class == effect.Effect && d.More })
	if at < 0 || !differences[at].Sum || !differences[at].Main {
		return v
	}
	return withWorstPlace(v, slices.DeleteFunc(differences, func(d effect.Difference) bool { return !d.Usual }))
}

// changedRows are the changes that show a difference.
func changedRows(d effect.Difference) (rows []history.Row) {
	for _, e := range d.Example {
		rows = append(rows, *rowOfExample(e))
	}
	return rows
}

// harmOfLoss is the headline of a success whose work, or a part of it, is missing.
func harmOfLoss(acked *attempt, part bool) string {
	what, lost := "A request was ", "its work"
	if contract.IsSettlement(int(acked.received)) {
		what = "A message was "
	}
	if part {
		lost = "a part of its work"
	}
	if int(acked.received) == contract.StatusDiscarded {
		return what + acked.answered() + ", so " + lost + " was lost"
	}
	return what + acked.answered() + ", but " + lost + " was lost"
}
