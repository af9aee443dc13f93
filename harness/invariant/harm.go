package invariant

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/history"
	"github.com/idemstorm/idemstorm/harness/internal/rule/effect"
)

// describeHarm words a difference for people: as a headline, and as what was expected and found.
func describeHarm(d effect.Difference) (harm, expected, seen string) {
	one, many, counted := unitOf(d)
	amount := func(n string) string {
		if n == "1" {
			return "1 " + one
		}
		return n + " " + many
	}
	switch {
	case d.During == effect.Repetition && counted:
		return "A duplicate caused one more " + one, d.Expected, "one more " + one
	case d.During == effect.Repetition:
		return "A duplicate changed " + d.Place.String(), d.Expected, d.Seen
	case d.During == effect.AtFault:
		return "A message was published for work that was rolled back", d.Expected, d.Seen
	case d.During == effect.Refusal && d.Store == effect.Calls:
		return "The client was refused, but " + d.Table + " was carried out", d.Expected, d.Seen
	case d.During != effect.Tested:
		return "", d.Expected, d.Seen
	case counted && d.More:
		return amount(d.Seen) + " instead of " + d.Expected, "at most " + amount(d.Expected), amount(d.Seen)
	case counted:
		return amount(d.Seen) + " instead of " + d.Expected, "at least " + amount(d.Expected), amount(d.Seen)
	}
	return strings.TrimSuffix(d.Sentence, "."), d.Expected + " for " + d.Place.String(), d.Seen
}

// harmOfAll is the headline of differences, of which the first is the worst. Beside that one it names a call, a message
// or an amount, or else other rows, and it counts the remaining places.
func harmOfAll(list []effect.Difference) string {
	worst := list[0]
	harm, _, _ := describeHarm(worst)
	others := slices.DeleteFunc(slices.Clone(list[1:]), func(d effect.Difference) bool { return d.During != worst.During })
	if harm == "" || len(others) == 0 {
		return harm
	}
	rank := func(d effect.Difference) int {
		_, _, counted := unitOf(d)
		return slices.Index([]bool{counted && (d.Store == effect.Calls || d.Store == effect.Messages), d.Sum && !d.ByOne, true}, true)
	}
	next := slices.MinFunc(others, func(a, b effect.Difference) int { return rank(a) - rank(b) })
	if _, _, counted := unitOf(next); counted && next.During == effect.Tested {
		also, _, _ := describeHarm(next)
		harm += "; " + also
	} else {
		harm += "; " + next.Place.String() + " is wrong too"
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
		return "call of " + d.Table, "calls of " + d.Table, true
	case d.Destination() != "":
		return "message to " + d.Destination(), d.Table, true
	case d.Store == effect.Messages:
		return "message " + d.Table, "messages " + d.Table, true
	}
	return "new row in " + d.Table, "new rows in " + d.Table, true
}

// harmOfExecutions is the headline of several executions under one key; "" if their rows do not say what they are.
func harmOfExecutions(n int, first history.Row) string {
	switch table := first.Fields["table"]; {
	case first.Table == "charges":
		return fmt.Sprintf("%d charges for one operation", n)
	case first.Table == "calls":
		return fmt.Sprintf("%d calls of %s for one operation", n, first.Fields["call"])
	case table != "" && first.Fields["key"] != "" && len(first.Fields) == 3: // see effect.Witness
		return fmt.Sprintf("%d executions in %s for one operation", n, table)
	}
	return ""
}
