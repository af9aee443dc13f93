package controls

import (
	"cmp"
	"context"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/engine/operation"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/request"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/target"
)

const (
	mostVaried = 4 // numbers of a request
	noSuchPage = "/idemstorm-no-such-page"
)

// Experiment asks what the controls of Learn have left open. It sends the request to a page that does not exist,
// without its values, and with each of its fixed numbers changed. An experiment that the service does not take shows nothing.
func (l *Learner) Experiment(ctx context.Context, c *service.Client) {
	if !l.observer.Active() || c.Target.Running() {
		return
	}
	refuses := !c.Target.Consumes() // a consumer has no pages, and may hand back a message without values for ever
	if refuses && l.observer.Model().NeedsNoWork() {
		elsewhere := func(_, body string) (string, string) { return noSuchPage, body }
		if l.try(ctx, c, effect.NoWork, elsewhere) {
			l.try(ctx, c, effect.NoWork, elsewhere)
		}
	}
	if refuses && l.observer.Active() && l.observer.Model().NeedsNoWork() {
		empty := func(path, body string) (string, string) { return path, emptyLike(body) }
		if l.try(ctx, c, effect.Invalid, empty) {
			l.try(ctx, c, effect.Invalid, empty)
		}
	}
	if !l.observer.Active() || !l.observer.Model().NeedsVaried() && !l.HasTimers {
		return
	}
	fixed := fixedNumbers(l.observer.Facts().Controls)
	for _, n := range fixed[:min(len(fixed), mostVaried)] {
		l.try(ctx, c, effect.Varied, func(path, body string) (string, string) { return path, raise(body, n) })
	}
	if len(fixed) > 0 { // it puts back what the others have overwritten
		l.try(ctx, c, effect.WarmUp, func(path, body string) (string, string) { return path, body })
	}
}

// emptyLike is a body of the same type without any value.
func emptyLike(body string) string {
	if strings.HasPrefix(strings.TrimSpace(body), "{") {
		return "{}"
	}
	return ""
}

// try sends a changed request under a new key. It reports whether that has become a control.
func (l *Learner) try(ctx context.Context, c *service.Client, kind effect.Kind, change func(path, body string) (string, string)) bool {
	endpoint, _ := c.Target.Endpoint(contract.ServiceRoute)
	user := c.Bed.Accounts.Users[0]
	if c.RateLimit() != nil || !l.observer.Active() { // it would wait in vain again
		return false
	}
	var request Request
	prepare := func(ctx context.Context) error {
		key, err := c.PrepareKey(ctx, user)
		if err != nil {
			return err
		}
		values := target.Values{Key: key, Saved: c.Bed.Saved(target.Sender{Key: key, User: user.ID})}
		usual, headers := c.Target.Sent(endpoint, target.Usual, key, values, user.Headers)
		path, body := change(usual.Path, string(usual.Body))
		request = Request{Key: key, Body: body, Send: func(ctx context.Context) (int, []byte, error) {
			a, err := c.Send(ctx, endpoint.Method, strings.TrimSuffix(c.Bed.URLs()[0], "/")+path, []byte(body), headers)
			return a.Status, a.Body, err
		}}
		return nil
	}
	before := len(l.observer.Facts().Controls)
	if l.sendOne(ctx, operation.Operation{Purpose: operation.Control, Prepare: prepare}, &request, kind) != nil {
		_ = c.ReviveFirst(ctx) // the next request fails if this does
	}
	return len(l.observer.Facts().Controls) > before
}

// wasTaken reports whether the service has answered an experiment as that needs it. Any other control counts.
func wasTaken(kind effect.Kind, status int) bool {
	switch kind {
	case effect.NoWork:
		return status == http.StatusNotFound
	case effect.Invalid:
		return status == http.StatusBadRequest || status == http.StatusUnprocessableEntity
	case effect.Varied, effect.WarmUp:
		return contract.Success(status)
	}
	return true
}

// fixedNumbers lists the numbers of the body, apart from the key, that are the same in all fresh controls. The smallest
// come first: those are most often equal to another value by chance.
func fixedNumbers(controls []effect.Window) []request.Field {
	fresh := slices.DeleteFunc(slices.Clone(controls), func(w effect.Window) bool { return w.Kind != effect.Fresh })
	if len(fresh) == 0 {
		return nil
	}
	fixed := request.BodyFields(fresh[0].Request)
	for _, w := range fresh {
		sent := request.BodyFields(w.Request)
		fixed = slices.DeleteFunc(fixed, func(f request.Field) bool {
			_, _, isNumber := f.Number()
			isSame := func(other request.Field) bool { return other.SamePlace(f) && other.Value == f.Value }
			return !isNumber || f.Value == w.Key || !slices.ContainsFunc(sent, isSame)
		})
	}
	slices.SortStableFunc(fixed, func(a, b request.Field) int {
		first, _, _ := a.Number()
		second, _, _ := b.Number()
		return cmp.Compare(first, second)
	})
	return fixed
}

// raise adds one to a fixed number of a body: 9.50 becomes 10.50.
func raise(body string, number request.Field) string {
	whole, fraction, _ := number.Number()
	return request.Request{Body: body}.With(number, fmt.Sprint(whole+1, fraction)).Body
}
