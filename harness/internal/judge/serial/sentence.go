package serial

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/facts/schedule"
)

// sentence says what went wrong as a person would.
func (x *explanation) sentence(damage schedule.Damage) string {
	var cells, rows []line // that differ from all orders
	for _, l := range x.lines[len(x.names):] {
		switch {
		case !l.Differs || slices.ContainsFunc(l.Then, l.matches):
		case l.cell != cell{}:
			cells = append(cells, l)
		default:
			rows = append(rows, l)
		}
	}
	slices.SortStableFunc(cells, func(a, b line) int { return boolInt(number.MatchString(b.Here)) - boolInt(number.MatchString(a.Here)) })
	effect, instead := "", "" // what is wrong with the rows, as a sentence and as the end of one
	switch {
	case len(cells) > 0:
		what := fmt.Sprintf("%s ends with %s %s", cells[0].cell.row(), cells[0].cell.column, cells[0].Here)
		effect, instead = what+", but every serial order with "+listValues(cells[0].Then), what+" instead of "+listValues(cells[0].Then)
	case len(rows) > 0 && strings.HasPrefix(rows[0].What, sends):
		effect = "the service sent " + rows[0].number() + ", but " + listValues(rows[0].Then) + " in every serial order"
		instead = rows[0].number() + " instead of " + listValues(rows[0].Then)
	case len(rows) > 0:
		what, are := rows[0].number(), "are "
		if rows[0].Here == "1" {
			are = "is "
		}
		effect, instead = "there "+are+what+", but every serial order leaves "+listValues(rows[0].Then), what+" instead of "+listValues(rows[0].Then)
	}
	if damage > schedule.WrongAnswers {
		if text := x.effectsOfRefused(); text != "" {
			return text
		}
	}
	most, refusal := 0, ""
	for _, s := range x.serial {
		succeeded := 0
		for _, answer := range s.Answers {
			if answer.IsSuccess() {
				succeeded++
			} else if refusal == "" {
				refusal = fmt.Sprint(answer.shown())
			}
		}
		most = max(most, succeeded)
	}
	all := !slices.ContainsFunc(x.end.Answers, func(a Answer) bool { return !a.IsSuccess() })
	switch {
	case all && most < len(x.names):
		text := fmt.Sprintf("%s succeed, but in every serial order one is answered %s", x.all(), refusal)
		if instead != "" {
			text += ": " + instead
		}
		return text + "."
	case all && len(cells) > 0 && x.lost(cells[0]):
		c := cells[0]
		return fmt.Sprintf("%s saw %s: %s ends at %s, but every serial order ends at %s.", x.all(), sharedRead(c.cell.column, c.was), c.cell.row(), c.Here, listValues(c.Then))
	case effect != "":
		return capitalize(effect) + "."
	}

	// Each line alone is as after some order.
	var together []string
	for i, l := range x.lines {
		switch {
		case !l.Differs:
		case i < len(x.names) && !slices.ContainsFunc(l.Then, l.matches):
			return fmt.Sprintf("%s was answered %s, but in every serial order %s.", capitalize(x.names[i]), l.Here, listValues(l.Then))
		case i < len(x.names):
			together = append(together, fmt.Sprintf("%s answered %s", x.names[i], l.Here))
		case l.cell != cell{}:
			together = append(together, fmt.Sprintf("%s %s of %s", l.cell.column, l.Here, l.cell.row()))
		default:
			together = append(together, l.number())
		}
	}
	if len(together) == 0 {
		return "Generated values stand in other places than after every serial order."
	}
	return "No serial order ends with all of this: " + strings.Join(together, "; ") + "."
}

// effectsOfRefused says what a request did that was refused. It returns "" if none was refused, or none left anything.
func (x *explanation) effectsOfRefused() string {
	var done []int
	refused := ""
	for request, answer := range x.end.Answers {
		if !answer.Refused() {
			done = append(done, request)
		} else if refused == "" {
			refused = fmt.Sprintf("%s was answered %d", capitalize(x.names[request]), answer.shown())
		}
	}
	for i, s := range x.serial {
		if refused == "" || len(s.Order) != len(done) || slices.ContainsFunc(done, func(request int) bool { return !slices.Contains(s.Order, request) }) {
			continue
		}
		for _, l := range x.lines[len(x.names):] {
			switch {
			case l.Then[i] == l.Here:
			case l.cell != cell{}:
				return fmt.Sprintf("%s, but left something behind: %s ends with %s %s instead of %s.", refused, l.cell.row(), l.cell.column, l.Here, l.Then[i])
			default:
				return fmt.Sprintf("%s, but left something behind: %s instead of %s.", refused, l.number(), l.Then[i])
			}
		}
	}
	return ""
}

// number says how many rows are new or deleted.
func (l line) number() string {
	if what, isSent := strings.CutPrefix(l.What, sends); isSent {
		return l.Here + " × " + what
	}
	if l.Here == "1" {
		return "1 " + strings.Replace(l.What, "rows", "row", 1)
	}
	return l.Here + " " + l.What
}

// lost says whether a value is as if one request had run alone: the other has overwritten it, or was overwritten.
func (x *explanation) lost(l line) bool {
	return slices.ContainsFunc(x.orders.ends, func(e End) bool {
		return len(e.Order) == 1 && x.orders.state(e).value(l.cell, l.was) == l.Here && l.Here != l.was
	})
}

// all names the requests, which have ended in the same way.
func (x *explanation) all() string {
	kinds := map[string]bool{}
	for _, name := range x.names {
		kind, _, _ := strings.Cut(name, " ")
		kinds[kind] = true
	}
	switch {
	case len(kinds) > 1:
		return capitalize(strings.Join(x.names[:len(x.names)-1], ", ") + " and " + x.names[len(x.names)-1])
	case len(x.names) == 2:
		return strings.Replace("Both "+slices.Collect(maps.Keys(kinds))[0]+" requests", "request requests", "requests", 1)
	}
	return fmt.Sprintf("All %d %s requests", len(x.names), slices.Collect(maps.Keys(kinds))[0])
}

// listValues lists what a value is after the serial orders.
func listValues(then []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(then))), " or ")
}

// sharedRead names a value that several requests have read.
func sharedRead(column, value string) string {
	switch {
	case !number.MatchString(value):
		return column + " " + value
	case strings.HasSuffix(column, "s") && !strings.HasSuffix(column, "ss"):
		return value + " " + column
	case strings.ContainsRune("aeiou", rune(column[0])):
		return "an " + column + " of " + value
	}
	return "a " + column + " of " + value
}

func capitalize(text string) string { return strings.ToUpper(text[:1]) + text[1:] }

func boolInt(b bool) int {
	if b {
		return 1
	}
	return 0
}
