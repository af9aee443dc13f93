package variation

import (
	"context"
	"fmt"
	"iter"
	"maps"
	"net/mail"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/delta"
	values "github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

// An id that acts as the key may be unique only for one sender or recipient: two chats each have a message 7, and one
// mail reaches two mailboxes with its Message-ID. This file sends a used id with each other value that could name such
// a party. No experiment shows who hands out the ids, so a request that is dropped leads to a question.

// otherSender is how untested names that question.
const otherSender = "other-sender"

// SharedID names the plain number or the id of a mail in the body, by which the operations of a target are known, such
// as "the member message_id". It is "" if there is none, or if the target file needs no verdict on other senders. A
// signed event is left alone, since its provider may never send one that the test has put together.
func SharedID(t target.Target) (name string, ofMail bool) {
	isOutOfReach := t.Running() || t.Consumes() || t.Webhook.Active() || t.Deliveries() != nil
	if isOutOfReach || slices.Contains(t.Untested, otherSender) {
		return "", false
	}
	mayBeShared := func(id string) bool { return isDigits(id) || isAddress(id) }
	e, _ := t.Endpoint(contract.ServiceRoute)
	switch {
	case t.Key.In == target.KeyInBody && mayBeShared(t.Key.Value):
		return "the member " + t.Key.Name, isAddress(t.Key.Value)
	case t.Key.In == target.KeyInForm && mayBeShared(t.Key.Value):
		return "the field " + t.Key.Name, isAddress(t.Key.Value)
	case e == nil || t.Key.In != target.KeyInNone || e.UsesPosition() || len(t.Steps(target.SetupForKey)) > 0:
		return "", false
	}
	generated := generatedParts(t, e)
	isID := func(p part) bool { return isDigits(p.value) || isAddress(p.value) && p.value[0] == '<' } // a bare one is a new user's
	if len(generated) == 0 || slices.ContainsFunc(generated, func(p part) bool { return p.in != inBody || !isID(p) }) {
		return "", false
	}
	return generated[0].name, isAddress(generated[0].value)
}

// isAddress is true for a mailbox, and for a Message-ID.
func isAddress(text string) bool {
	_, err := mail.ParseAddress(text)
	return err == nil
}

func isDigits(text string) bool { return text != "" && strings.Trim(text, "0123456789") == "" }

// generatedParts lists the values that tell one operation from the next.
func generatedParts(t target.Target, e *target.Endpoint) (generated []part) {
	others := partsUnder(t, e, "another")
	for i, p := range partsUnder(t, e, "one") {
		if i >= len(others) || others[i].value != p.value {
			generated = append(generated, p)
		}
	}
	return generated
}

func partsUnder(t target.Target, e *target.Endpoint, key string) []part {
	filled, header := t.Sent(e, target.Usual, key, target.Values{Key: key, Alike: true}, nil)
	return request{filled.Path, header, string(filled.Body)}.parts()
}

// recordedValues has the values of some further requests to a route, by the names of their parts. others may be nil.
func recordedValues(others iter.Seq[target.Target]) map[string][]string {
	found := map[string][]string{}
	if others == nil {
		return found
	}
	for t := range others {
		e, _ := t.Endpoint(contract.ServiceRoute)
		for _, p := range partsUnder(t, e, "one") {
			found[p.name] = schedule.AddNew(found[p.name], p.value)
		}
	}
	return found
}

// mayNameSender is false for a sentence, a flag, a price and a date.
func mayNameSender(value string) bool {
	isFraction := delta.IsDecimal(value) && strings.Contains(value, ".")
	isDate := delta.IsTime(value) && !delta.IsDecimal(value)
	return len(strings.Fields(value)) == 1 && value != "true" && value != "false" && !isFraction && !isDate
}

// planSenders lists the variations of a request that may give it another sender or recipient. A service may refuse a
// made-up one, so those of the recording come first.
func (r *runner) planSenders(users []target.Account) (list []variation, left int) {
	const mostRecorded = 3 // for each part
	key := r.Target.Key.NewKey()
	usual, generated := r.render(key, key), generatedParts(r.Target, r.endpoint)
	_, ofMail := SharedID(r.Target)
	if len(users) > 1 && !maps.Equal(users[0].Headers, users[1].Headers) {
		list = append(list, variation{Name: secondUser, pair: sendAs(users[1])})
	}
	for i, p := range usual.parts() {
		isKey := slices.ContainsFunc(generated, func(g part) bool { return g.name == p.name })
		if isKey || !p.mayVary() || !mayNameSender(p.value) || ofMail && !isAddress(p.value) {
			continue
		}
		recorded := slices.DeleteFunc(slices.Clone(r.recorded[p.name]), func(value string) bool { return value == p.value })
		if len(recorded) == 0 {
			recorded = []string{values.Nearest(p.value)}
		}
		for _, other := range recorded[:min(len(recorded), mostRecorded)] {
			if len(list) == mostValues {
				left++
				continue
			}
			list = append(list, variation{In: p.in, Name: p.name, pair: varyPart(i, func(own string) (string, string) { return own, other })})
		}
	}
	return list, left
}

// secondUser names the variation with the credentials of the target file's next user.
const secondUser = "the user"

func sendAs(user target.Account) func(request) (first, second sample) {
	return func(r request) (first, second sample) {
		other := request{r.path, r.header.Clone(), r.body}
		for name, value := range user.Headers {
			other.header.Set(name, value)
		}
		return sample{request: r}, sample{request: other}
	}
}

// trySenders tries each such variation once, until the service executes one under a used number.
func (r *runner) trySenders(ctx context.Context, users []target.Account) (left int, err error) {
	list, left := r.planSenders(users)
	for _, v := range list {
		next, err := r.try(ctx, v)
		if err != nil {
			return left, err
		}
		if r.judge.usual(next) == executed {
			return 0, nil
		}
	}
	return left, nil
}

// askAboutSenders asks about the senders whose request was dropped under a used number. If the service executes any of
// them, its key has more than the number.
func (j judge) askAboutSenders(r *verdict.Variations, number string, ofMail bool) {
	var dropped, unknown []string
	status := 0
	for _, v := range j.tried {
		if v.Kind != otherValue || len(v.Experiments) == 0 {
			continue
		}
		t := v.Experiments[0]
		if v.Name != secondUser && (!mayNameSender(t.First.Value) || len(t.First.Value) > longText || ofMail && !isAddress(t.First.Value)) {
			continue
		}
		switch j.usual(v) {
		case executed:
			return
		case notAccepted:
			unknown = append(unknown, v.differs())
		case replayed:
			if j.breaks(v) == "" && (v.Name == secondUser || j.keepsAsName(t)) {
				dropped, status = append(dropped, v.differs()), t.Second.Status
			}
		}
	}
	if len(dropped) > 0 {
		d := verdict.Ask(aboutDropped(number, dropped, status)).Add(verdict.Doubts{Open: r.Open, Questions: r.Questions})
		r.Open, r.Questions = d.Open, d.Questions
	} else if len(unknown) > 0 {
		r.NotChecked = append(r.NotChecked, fmt.Sprintf("whether another sender may use the same id in %s. "+
			"The service does no work for a made-up value in %s", number, someOf(unknown)))
	}
}

func aboutDropped(number string, dropped []string, status int) result.Question {
	return result.Question{
		Kind: result.NarrowKey,
		Text: fmt.Sprintf("A request with a used id in %s was answered %d and dropped, although it differed in %s. "+
			"With a new id it is executed. If two senders or recipients can have one id, the work of the second is lost: "+
			"make that party a part of the unique key.", number, status, someOf(dropped)),
		Fixes: []result.Fix{{If: "no two of them can have the same id", Field: result.FieldUntested, Value: otherSender, List: true}},
	}
}

func someOf(names []string) string {
	const mostNamed = 3
	if more := len(names) - mostNamed; more > 0 {
		names = append(names[:mostNamed:mostNamed], fmt.Sprintf("one of %d more values", more))
	}
	return strings.Join(names, " or ")
}

// keepsAsName reports whether the work of both executions has their varied value as it is: in a row, the name of a key,
// a call or a message. A value by which a sum moves is an amount.
func (j judge) keepsAsName(t experiment) bool {
	return j.passesOn(t.First) && j.passesOn(t.control()) && !(j.addsToSum(t.First) && j.addsToSum(t.control()))
}

func (j judge) passesOn(a attempt) bool {
	done := j.placesIn(a.Changes)
	return slices.ContainsFunc(a.Changes.Changes, func(c effect.Change) bool {
		p, _ := j.controls.PlaceOf(c, "")
		if !slices.ContainsFunc(done, func(at effect.Place) bool { return at.Table == p.Table }) {
			return false
		}
		if c.Leaves() || c.Store.HoldsKeys() {
			return strings.Contains(c.Table+c.Row+string(c.New), a.Value)
		}
		for _, value := range delta.Flatten(c.New) {
			if strings.EqualFold(value, a.Value) {
				return true
			}
		}
		return false
	})
}

func (j judge) addsToSum(a attempt) bool {
	amount := number(a.Value)
	return amount != nil && slices.ContainsFunc(a.Changes.Changes, func(c effect.Change) bool {
		return c.Old != nil && slices.ContainsFunc(delta.Of(c.Old, c.New), func(d delta.Delta) bool {
			by := d.Difference()
			return by != nil && by.Abs(by).Cmp(amount) == 0
		})
	})
}
