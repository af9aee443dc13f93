package flow

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// findInEvents finds an object without a row. A provider may announce it in events of two types, such as message and
// mention. Both then lead to the same call, which has no key, and has an id that both events have.
func findInEvents(steps []Step) (found []Twice) {
	const mostSenders = 20            // of one call; the last ones are compared
	senders := map[[3]string][]Step{} // by route and call
	for _, step := range steps {
		for _, c := range step.Changes {
			if !isKeylessCall(c) {
				continue
			}
			call := [3]string{step.Route, c.TableName(), string(c.New)}
			earlier := senders[call]
			for _, first := range earlier[max(0, len(earlier)-mostSenders):] {
				if typesOf(first, step) == "" {
					continue
				}
				if id := commonID(string(c.New), first, step); id != "" {
					found = append(found, sentTwice(c, id, first, step))
					break
				}
			}
			senders[call] = append(earlier, step)
		}
	}
	return found
}

func isKeylessCall(c effect.Change) bool { return c.Leaves() && delta.At(c.New, "key").Text() == "" }

func sentTwice(call effect.Change, id string, first, second Step) Twice {
	return Twice{
		Route: second.Route, First: first.Request, Second: second.Request,
		Row: id, Place: call.TableName(), Change: sentSame(call), Types: typesOf(first, second),
	}
}

// commonID is the longest word with a digit that a call and two requests have, apart from their route. Without one, it
// is the longest word of the call that both requests have in one field, such as the booking code QXRTZK; "" for none.
func commonID(call string, first, second Step) (id string) {
	has := func(text, code string) bool { return slices.Contains(word.FindAllString(text, -1), code) }
	for _, code := range word.FindAllString(call, -1) {
		if len(code) > len(id) && hasDigit(code) && has(first.Request, code) && has(second.Request, code) && !has(first.Route, code) {
			id = code
		}
	}
	if id != "" {
		return id
	}
	for _, code := range first.Fields.sharedWith(second.Fields) {
		if len(code) > len(id) && has(call, code) {
			id = code
		}
	}
	return id
}
