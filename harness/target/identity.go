package target

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/base/throttle"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

const webhookProfile = "webhook"

// ClientsChooseKeys reports whether a client can leave its key out, or send another request under it. That is not so
// if an operation is known by its cart or its event.
func (t Target) ClientsChooseKeys() bool {
	return t.Key.In != KeyInNone && t.Contract.Profile != webhookProfile && !t.Consumes()
}

// Deliveries are the names of the endpoints, if they are different ways in which one operation arrives; otherwise nil.
func (t Target) Deliveries() []string {
	if !t.Key.Shared || t.ClientsChooseKeys() || len(t.Endpoints) < 2 {
		return nil
	}
	return slices.Sorted(maps.Keys(t.Endpoints))
}

// completeWebhook fills in what follows from the sender: the profile, and the place of the event's id.
func (t *Target) completeWebhook() {
	if !t.Webhook.Active() {
		return
	}
	if !t.Answers.stated() {
		t.Contract.Profile = cmp.Or(t.Contract.Profile, webhookProfile)
	}
	if t.Key.In == "" || t.Key.In == KeyInHeader {
		header := cmp.Or(t.Key.Header, t.Key.Name, "Idempotency-Key")
		t.Webhook.Signs = strings.ReplaceAll(t.Webhook.Signs, keyField, "{{header:"+header+"}}")
	}
	if t.Key.In != "" || t.Key.Name+t.Key.Header != "" {
		return
	}
	switch id := t.Webhook.EventID(); {
	case id.Header+id.Member == "", t.Key.Shared, t.withoutEventID() == "":
		t.Key.In = KeyInNone
	case id.Header != "":
		t.Key.Header = id.Header
	default:
		t.Key.In, t.Key.Name = KeyInBody, id.Member
	}
}

// withoutEventID is the field of an endpoint that does not write a new id for each event itself; "" if all do.
func (t Target) withoutEventID() string {
	endpoints := t.fileEndpoints()
	receivers := map[string]bool{} // paths
	for _, e := range endpoints {
		if t.eventID(e.Body, e.Headers) != "" {
			receivers[e.Path] = true
		}
	}
	for _, name := range slices.Sorted(maps.Keys(endpoints)) {
		e := endpoints[name]
		isEvent := !t.Key.Shared || len(receivers) == 0 || receivers[e.Path] // an operation may also come from a client
		if isEvent && !strings.Contains(t.eventID(e.Body, e.Headers), generatedMark) {
			return t.endpointField(name)
		}
	}
	return ""
}

// generatedMark stands for a placeholder. It has no braces, so that a body can be read as JSON.
const generatedMark = "0\x7f"

// eventID is what a request has where its sender puts the id of an event.
func (t Target) eventID(body Body, headers map[string]string) string {
	id := t.Webhook.EventID()
	mark := func(text string) string { return placeholder.ReplaceAllString(text, generatedMark) }
	return gjson.Get(mark(body.Text), id.Member).Raw + mark(headerOf(headers, id.Header))
}

func (t Target) endpointField(name string) string {
	if len(t.Endpoints) == 0 {
		return "request"
	}
	return "endpoints." + name
}

func headerOf(headers map[string]string, name string) string {
	for written, value := range headers {
		if strings.EqualFold(written, name) {
			return value
		}
	}
	return ""
}

// validateIdentity refuses a file whose fields disagree on how operations are known.
func (t Target) validateIdentity() error {
	if err := t.Webhook.Validate(); err != nil {
		return fmt.Errorf("webhook.%w", err)
	}
	if t.Key.In != KeyInNone {
		return nil
	}
	if t.Key.Name != "" {
		return errors.New("key.name: in: none sends no key; leave the name out")
	}
	id := t.Webhook.EventID()
	if field := t.withoutEventID(); t.Key.Shared && id.Header+id.Member != "" && field != "" {
		return fmt.Errorf("%s: with key.shared each event needs an id of its own; write one such as %s: \"paid_{{key}}\"",
			field, id.Header+id.Member)
	}
	return nil
}

// manyRequests is ManyOperations for HTTP.
func (t Target) manyRequests() error {
	if t.Key.In != KeyInNone {
		return nil
	}
	endpoints := t.fileEndpoints()
	for _, name := range slices.Sorted(maps.Keys(endpoints)) {
		e := endpoints[name]
		texts := slices.AppendSeq([]string{e.Path, e.Body.Text}, maps.Values(e.Headers))
		parts, _ := parseTemplate(strings.Join(texts, "\n"), t.requestFields()) // validateEndpoints has parsed them
		if !e.IsRead() && len(t.Steps(SetupForKey)) == 0 && !parts.uses("position") && !slices.ContainsFunc(parts, part.isUnique) {
			return fmt.Errorf("%s: without a key, nothing tells one operation from the next; "+
				"put {{unique}} into it, or create its cart or invoice with setup", t.endpointField(name))
		}
	}
	return nil
}

// addIdentity adds to a contract what follows from the way in which operations are known.
func (t Target) addIdentity(c *contract.Contract) {
	c.NoKeys, c.NoUsers = t.Key.In == KeyInNone, len(t.Users)+len(t.Seed.Command) == 0
	if t.Consumes() {
		t.addSettlements(c)
		return
	}
	if t.Contract.Profile == webhookProfile { // a sender reads only the status, and follows no redirect
		c.Meanings.Undeclared = ""
		c.Meanings.TryAgain = slices.Concat(c.Meanings.TryAgain, []contract.Match{{Redirect: "*"}})
	}
	if t.Key.In != KeyInNone {
		return
	}
	c.MayRefuseDuplicates = c.Promise(contract.Repeated).Does == contract.Unstated
	for _, s := range []contract.Situation{contract.KeyMissing, contract.KeyMalformed, contract.SimilarKey, contract.OtherUser} {
		c.Unstated[s.Invariant()] = "the requests have no key"
	}
	c.Addable = slices.DeleteFunc(c.Addable, func(id string) bool { return strings.HasPrefix(id, "answer-") }) // profiles are for keys
}

// Suspect names the field that most likely explains why a first request got a status, and what to do. Both are "" if
// neither a rate limit, a signature nor a session could.
func (t Target) Suspect(status int) (field, cure string) {
	switch {
	case status == http.StatusNotFound, status == http.StatusMethodNotAllowed, contract.Success(status):
	case status == http.StatusTooManyRequests:
		return "request", throttle.TooLittle
	case t.Webhook.Active():
		return "webhook.secret", "check that the service has the same secret and sender, and then the body of the event"
	case t.actsAsBrowser() && status/100 == 4:
		return "setup", "check that setup gets the session's cookie and the CSRF token, and then the fields of the form"
	}
	return "", ""
}

// receivesWebhooks reports whether a path is that of an endpoint under test, so that setup must sign for it too.
func (t Target) receivesWebhooks(path string) bool {
	return slices.ContainsFunc(t.endpoints, func(e Endpoint) bool { return e.Path == path })
}
