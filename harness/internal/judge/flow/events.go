package flow

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/facts/delta"
	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// findInEvents finds an object without a row. A provider may announce it in events of two types, such as message and
// mention. Both then lead to the same call, which has no key, and has an id that both events have.
func findInEvents(steps []Step) (found []Twice) {
	senders := map[[3]string]Step{} // the first, by route and call
	for _, step := range steps {
		for _, c := range step.Changes {
			if !isKeylessCall(c) || step.Type == "" {
				continue
			}
			call := [3]string{step.Route, c.TableName(), string(c.New)}
			first, known := senders[call]
			if !known {
				senders[call] = step
				continue
			}
			id := commonID(string(c.New), first, step)
			if first.Type != step.Type && id != "" {
				found = append(found, sentTwice(c, id, first, step))
			}
		}
	}
	return found
}

func isKeylessCall(c effect.Change) bool { return c.Leaves() && delta.At(c.New, "key").Text() == "" }

func sentTwice(call effect.Change, id string, first, second Step) Twice {
	return Twice{
		Route: second.Route, First: first.Request, Second: second.Request,
		Row: id, Place: call.TableName(), Change: "sent the same " + call.TableName(),
	}
}

// commonID is the longest word with a digit that a call and two requests have, apart from their route; "" for none.
func commonID(call string, first, second Step) (id string) {
	has := func(text, code string) bool { return slices.Contains(word.FindAllString(text, -1), code) }
	for _, code := range word.FindAllString(call, -1) {
		if len(code) > len(id) && hasDigit(code) && has(first.Request, code) && has(second.Request, code) && !has(first.Route, code) {
			id = code
		}
	}
	return id
}
