package target

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/stripe"
	"github.com/idemstorm/idemstorm/harness/provider/webhook"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// CallWebhook is a webhook in which another service announces what a call has done.
type CallWebhook struct {
	Path      string         `yaml:"path"`      // of the endpoint that receives it
	Signature webhook.Signer `yaml:"signature"` // default: as under webhook; with simulate, the secret is enough
	Events    []string       `yaml:"events"`    // simulate: the types that the endpoint takes, such as charge.refunded; default: all

	After   string            `yaml:"after"` // the call that it announces, such as POST /transfers; not needed with simulate
	Headers map[string]string `yaml:"headers"`
	Body    string            `yaml:"body"` // as that of answers, with {{answer.id}} for a member of the call's answer
}

// answerField begins the placeholder of a member of the answer to a call.
const answerField = "answer."

// Event is for the harness itself. It is one webhook, which may be delivered several times.
type Event struct {
	Name  string // its type, or the call that it announces
	Field string // of the target file
	Path  string
	Body  []byte

	header http.Header
	signer webhook.Signer
}

// Sign sets the headers of one delivery.
func (e Event) Sign(h http.Header) {
	maps.Copy(h, e.header)
	e.signer.Sign(h, e.Body, time.Now())
}

// AnnouncesCalls reports whether another service sends webhooks about the calls that it gets.
func (t Target) AnnouncesCalls() bool {
	return slices.ContainsFunc(slices.Collect(maps.Values(t.Calls)), func(c Call) bool { return len(c.Webhooks) > 0 })
}

// EventsOf is for the harness itself. It lists the webhooks about a call. answers is the Handler that has answered it.
// With paid, it lists those that follow when the customer has got the answer to the request, and pays.
func (t Target) EventsOf(call httpwire.Exchange, answers http.Handler, saved map[string]string, paid bool) (events []Event, err error) {
	if call.AnswerHeader.Get("Idempotent-Replayed") != "" {
		return nil, nil
	}
	var simulated []stripe.Event
	if s, is := answers.(simulation); is && paid {
		simulated = s.account.Pay(call.Request, gjson.GetBytes(call.Answer, "id").Str)
	} else if is {
		simulated = s.account.EventsOf(call.AnswerHeader)
	}
	c := t.Calls[call.Service]
	for i, w := range c.Webhooks {
		e := Event{Field: fmt.Sprintf("calls.%s.webhooks[%d]", call.Service, i), signer: t.signerOf(c, w)}
		v := Values{Seed: uuid.NewString(), Saved: maps.Clone(saved), loaded: time.Now()}
		if w.After == "" {
			if err := w.fill(&e, v, nil); err != nil {
				return nil, err
			}
			for _, s := range simulated {
				if e.Name, e.Body = s.Type, s.Body; w.Events == nil || slices.Contains(w.Events, s.Type) {
					events = append(events, e)
				}
			}
		} else if value, fits := c.valuesOf(w.After, call); fits && !paid {
			e.Name = "about " + w.After
			if err := w.fill(&e, v, value); err != nil {
				return nil, err
			}
			events = append(events, e)
		}
	}
	return events, nil
}

func (t Target) signerOf(c Call, w CallWebhook) webhook.Signer {
	s := w.Signature
	if s.Sender+s.Secret == "" {
		return t.Webhook
	}
	s.Sender = cmp.Or(s.Sender, c.Simulate)
	return s
}

// fields are the placeholders of the webhook whose values come from its call.
func (w CallWebhook) fields() []string {
	if w.After == "" {
		return nil
	}
	fields := append(CallAnswer{Request: w.After}.wildcards(), "key")
	for _, m := range placeholder.FindAllStringSubmatch(w.texts(), -1) {
		if strings.HasPrefix(m[1], callField) || strings.HasPrefix(m[1], answerField) {
			fields = append(fields, m[1])
		}
	}
	return fields
}

func (w CallWebhook) texts() string {
	return strings.Join(append(slices.Sorted(maps.Values(w.Headers)), w.Path, w.Body), "\n")
}

// fill gives an event its path, headers and body. value looks up the fields.
func (w CallWebhook) fill(e *Event, v Values, value func(field string) string) error {
	fields := w.fields()
	known := slices.Concat(bodyFields, fields, slices.Collect(maps.Keys(v.Saved)))
	if v.Saved == nil {
		v.Saved = map[string]string{}
	}
	var missing string
	filled := func(text string) []byte {
		t, _ := parseBody(text, known) // validateWebhooks has parsed it
		for i, p := range t {
			if slices.Contains(fields, p.field) {
				t[i].field = ofCall + p.field
				if v.Saved[t[i].field] = value(p.field); v.Saved[t[i].field] == "" {
					missing = p.field
				}
			}
		}
		return t.fill(nil, v)
	}
	e.Path, e.Body, e.header = string(filled(w.Path)), filled(w.Body), http.Header{"Content-Type": {"application/json"}}
	for name, text := range w.Headers {
		e.header.Set(name, string(filled(text)))
	}
	if missing != "" {
		return fmt.Errorf("%s: the call %s has no value for {{%s}}; compare it with the call and its answer", e.Field, w.After, missing)
	}
	return nil
}

// valuesOf returns what looks up a field of a call, if the call fits a method and path. A field is key, call.NAME,
// answer.NAME, or a named part of the path.
func (c Call) valuesOf(request string, call httpwire.Exchange) (value func(field string) string, fits bool) {
	r, mux := call.Request.Clone(context.Background()), http.NewServeMux()
	mux.HandleFunc(request, func(http.ResponseWriter, *http.Request) { fits = true })
	mux.ServeHTTP(unanswered{}, r)
	return func(field string) string {
		params := callkey.Read(r, call.Body)
		if name, is := strings.CutPrefix(field, answerField); is {
			return gjson.GetBytes(call.Answer, name).String()
		} else if name, is := strings.CutPrefix(field, callField); is {
			return params.Fields.Get(name)
		} else if field == "key" {
			return callkey.Rule{Name: c.Key, Guess: true}.Find(r.Header, params).Value
		}
		return r.PathValue(field)
	}, fits
}

// unanswered drops an answer.
type unanswered struct{}

func (unanswered) Header() http.Header         { return http.Header{} }
func (unanswered) Write(p []byte) (int, error) { return len(p), nil }
func (unanswered) WriteHeader(int)             {}

// validateWebhooks checks the webhooks of a service. An error begins with the field below the service.
func (t Target) validateWebhooks(c Call) error {
	for i, w := range c.Webhooks {
		if err := t.validateWebhook(c, w); err != nil {
			return fmt.Errorf("webhooks[%d].%w", i, err)
		}
	}
	return nil
}

func (t Target) validateWebhook(c Call, w CallWebhook) error {
	switch {
	case !isPathStart(w.Path):
		return fmt.Errorf("path: %q does not begin with a slash; write the path of your endpoint, such as /webhooks", w.Path)
	case w.After == "" && (c.Simulate == "" || w.Body != ""):
		return errors.New("after: missing; write the call that the webhook announces, such as POST /transfers")
	case w.After != "" && (!isCall(w.After) || Call{Once: []string{w.After}}.checkRequests() != nil):
		return fmt.Errorf("after: %q is no method and path such as POST /transfers", w.After)
	case w.After != "" && w.Events != nil:
		return errors.New("events: a webhook with after has its own body; leave out one of them")
	case w.After == "" && !t.signerOf(c, w).Active():
		return errors.New("signature.secret: missing; write the secret with which the service verifies Stripe's events")
	}
	if err := t.signerOf(c, w).Validate(); err != nil {
		return fmt.Errorf("signature.%w", err)
	}
	if _, err := parseTemplate(w.texts(), slices.Concat(t.requestFields(), w.fields())); err != nil {
		return fmt.Errorf("body: %w, or one such as {{answer.id}} or {{call.amount}}", err)
	}
	for name := range w.Headers {
		if !headerName.MatchString(name) {
			return fmt.Errorf("headers: %q is no name of a header; write one such as X-Event-Id", name)
		}
	}
	return nil
}

// savedFromCall is where setup finds a value that the service has sent to another one, or got from it.
var savedFromCall = regexp.MustCompile(`^call +([A-Z]+ /\S*) +(\S+)$`)

// SavesFromCalls reports whether a setup request saves a value of a call.
func (t Target) SavesFromCalls() bool {
	return slices.ContainsFunc(t.Setup, func(s SetupStep) bool {
		return slices.ContainsFunc(slices.Collect(maps.Values(s.Save)), savedFromCall.MatchString)
	})
}

// ReadSetupCalls is for the harness itself. It adds the values that a setup step saves from the calls during its
// request. An error says which field to correct.
func (t Target) ReadSetupCalls(place int, calls []httpwire.Exchange, values map[string]string) error {
	s := t.Setup[place]
	for _, name := range slices.Sorted(maps.Keys(s.Save)) {
		from := savedFromCall.FindStringSubmatch(s.Save[name])
		if from == nil {
			continue
		}
		for _, call := range calls {
			if value, fits := t.Calls[call.Service].valuesOf(from[1], call); fits {
				values[name] = value(from[2])
			}
		}
		if values[name] == "" {
			return fmt.Errorf("setup[%d].save.%s: before its answer, %s %s made no call %s with %s; write a call that it makes, "+
				"and a field such as answer.id or call.amount", place, name, s.Request.method(), s.Request.Path, from[1], from[2])
		}
	}
	return nil
}

// validateSavedCall checks where a value is saved from, if that is a call.
func validateSavedCall(from string) error {
	m := savedFromCall.FindStringSubmatch(from)
	if strings.HasPrefix(from, "call ") && (m == nil || Call{Once: []string{m[1]}}.checkRequests() != nil) {
		return fmt.Errorf("%q names no value of a call; write one such as call POST /v1/refunds answer.id", from)
	}
	return nil
}
