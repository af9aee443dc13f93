package target

import (
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"reflect"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/idemstorm/idemstorm/harness/provider/callkey"
	"github.com/idemstorm/idemstorm/harness/provider/sample"
)

// Call is another service that the servers call over HTTP: its base URL, or {answers: …}, with which Idemstorm answers in its place.
type Call struct {
	URL     string       `yaml:"url"`     // base URL
	Answers []CallAnswer `yaml:"answers"` // instead of url
	From    string       `yaml:"from"`    // an OpenAPI document, a HAR, or one example in JSON or XML; it answers the calls that have no line under answers
	Once    []string     `yaml:"once"`    // calls that one key may make only once, such as POST /transfers; {id} in a path stands for any part; [] for none
	Key     string       `yaml:"key"`     // header or field by which the other service tells a repeated call, such as client_ref; none if it carries out each one; default Idempotency-Key, in any spelling
	MayBe   string       `yaml:"may_be"`  // lost: a crash may lose a call, which the other service would not recognise a second time; a host needs no other field for this

	Simulate string `yaml:"simulate"` // stripe: answers its SDKs, instead of url
	Mismatch string `yaml:"mismatch"` // what answers does with a used key and other parameters: refuses (default for Idempotency-Key) or replays

	CustomerPays *bool `yaml:"customer_pays"` // simulate: a checkout session or an intent is paid when the service retrieves it; default: true with webhooks, or if webhook.sender is stripe

	Webhooks []CallWebhook `yaml:"webhooks"` // in which the other service announces what the calls have done

	samples *sample.Set // of From
}

// CallAnswer is how Idemstorm answers a call.
type CallAnswer struct {
	Request string            `yaml:"request"` // method and path, such as POST /charges; {id} in a path stands for any part
	Status  int               `yaml:"status"`  // default 200
	Headers map[string]string `yaml:"headers"`
	Body    string            `yaml:"body"` // {{unique}} is another text in each answer, {{key}} the key of the call, {{id}} that part of its path, {{call.amount}} one of its fields
}

// UnmarshalYAML takes a text as the short form.
func (c *Call) UnmarshalYAML(n *yaml.Node) error {
	type mapping Call // without this method
	if n.Kind == yaml.ScalarNode {
		return n.Decode(&c.URL)
	}
	return n.Decode((*mapping)(c))
}

// Example says what a target file may have here.
func (Call) Example() string {
	return "write a URL, or {answers: [{request: POST /charges, status: 201}]}"
}

// CountsOnce returns what finds the line of Once that a call belongs to; "" for none. It is nil if the target file does not say which calls these are.
func (c Call) CountsOnce() func(*http.Request) string {
	if c.Once == nil {
		return nil
	}
	mux := http.NewServeMux()
	for _, request := range c.Once {
		mux.Handle(request, http.NotFoundHandler())
	}
	return func(r *http.Request) string {
		_, pattern := mux.Handler(r)
		return pattern
	}
}

// CallsServices reports whether the servers call other services that Idemstorm stands before.
func (t Target) CallsServices() bool { return len(t.Calls) > 0 || t.Evidence.Provider.Env != "" }

// Handler answers calls as the target file says; nil if a real service does.
func (c Call) Handler() http.Handler {
	if c.URL != "" {
		return nil
	}
	mux := http.NewServeMux()
	for _, a := range c.Answers {
		mux.Handle(a.Request, a.handler(callkey.Rule{Name: c.Key, Guess: true}))
	}
	return c.withUnanswered(mux)
}

// CountedCalls lists the fields that name calls which one key may make only once.
func (t Target) CountedCalls() (fields []string) {
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		if env == t.Mail.Service() {
			fields = append(fields, "mail")
		} else if len(t.Calls[env].Once) > 0 {
			fields = append(fields, "calls."+env+".once")
		}
	}
	return fields
}

// OnceCalls names those calls as results do, such as "POST /transfers at BANK_URL". It adds the other payments of a simulated Stripe.
func (t Target) OnceCalls() (kinds []string) {
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		for _, request := range slices.Concat(t.Calls[env].Once, t.Calls[env].otherPayments()) {
			kinds = append(kinds, request+" at "+env)
		}
	}
	return append(kinds, t.undeclaredPayments()...)
}

// LosableCalls names the calls that may be lost: "* at NAME" for each service with may_be.
func (t Target) LosableCalls() (kinds []string) {
	for _, name := range slices.Concat(slices.Sorted(maps.Keys(t.Calls)), t.losingHosts) {
		if c, described := t.Calls[name]; !described || c.MayBe == MayBeLost {
			kinds = append(kinds, "* at "+name)
		}
	}
	return kinds
}

// takeLosingHosts takes the hosts out of Calls that have nothing but may_be. Such a line only says how their calls are
// judged, so they answer as hosts that the file does not name.
func (t *Target) takeLosingHosts() {
	t.Calls = maps.Clone(t.Calls)
	for _, name := range slices.Sorted(maps.Keys(t.Calls)) {
		if IsHost(name) && t.WantsSeal() && reflect.DeepEqual(t.Calls[name], Call{MayBe: MayBeLost}) {
			t.losingHosts = append(slices.Clip(t.losingHosts), name)
			delete(t.Calls, name)
		}
	}
}

// readSamples reads the files under from.
func (t *Target) readSamples() (err error) {
	for _, name := range slices.Sorted(maps.Keys(t.Calls)) {
		if c := t.Calls[name]; c.From != "" {
			if c.samples, err = sample.Read(t.path(c.From), name); err != nil {
				return fileError("calls."+name+".from", err)
			}
			t.Calls[name] = c
		}
	}
	return nil
}

func (t Target) validateCalls() (err error) {
	if len(t.Calls) > 0 && t.Running() {
		return errors.New("calls: the service runs already, and calls others by itself; leave them out, or write start instead of url")
	}
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		c, field := t.Calls[env], "calls."+env
		if err := t.validateCallName(env); err != nil {
			return err
		}
		switch u, parseErr := url.Parse(c.URL); {
		case c.URL+c.Simulate+c.From == "" && len(c.Answers) == 0:
			return fmt.Errorf("%s: no service; %s", field, c.Example())
		case c.URL != "" && len(c.Answers) > 0:
			return fmt.Errorf("%s: url and answers exclude each other; leave out one of them", field)
		case c.From != "" && c.URL+c.Simulate != "":
			return fmt.Errorf("%s.from: the service has url or simulate, and answers by itself; leave out one of them", field)
		case !slices.Contains([]string{"", callkey.Refuses, callkey.Replays}, c.Mismatch):
			return fmt.Errorf("%s.mismatch: %q is unknown; write refuses or replays", field, c.Mismatch)
		case c.MayBe != "" && c.MayBe != MayBeLost:
			return fmt.Errorf("%s.may_be: %q is unknown; write lost, or leave a call that may be repeated out of once", field, c.MayBe)
		case c.URL != "" && c.Mismatch != "":
			return fmt.Errorf("%s.mismatch: the service at url decides that itself; leave it out", field)
		case c.URL != "" && (parseErr != nil || u.Host == "" || !strings.HasPrefix(u.Scheme, "http")):
			return fmt.Errorf("%s: %q is no URL such as https://payments.example", field, c.URL)
		}
		for i, request := range c.Once {
			if !isCall(request) {
				return fmt.Errorf("%s.once[%d]: %q is no method and path such as POST /charges", field, i, request)
			}
		}
		for i, a := range c.Answers {
			if !isCall(a.Request) {
				return fmt.Errorf("%s.answers[%d].request: %q is no method and path such as POST /charges", field, i, a.Request)
			}
			if a.Status != 0 && (a.Status < 200 || a.Status > 599) {
				return fmt.Errorf("%s.answers[%d].status: %d is no status between 200 and 599", field, i, a.Status)
			}
		}
		if err := c.checkRequests(); err != nil {
			return fmt.Errorf("%s: %w", field, err)
		}
		if err := t.validateWebhooks(c); err != nil {
			return fmt.Errorf("%s.%w", field, err)
		}
	}
	return t.validateCAFiles()
}

func isCall(request string) bool {
	method, path, _ := strings.Cut(request, " ")
	return method != "" && strings.HasPrefix(path, "/")
}

// checkRequests refuses requests that contradict each other.
func (c Call) checkRequests() (err error) {
	defer func() {
		if problem := recover(); problem != nil { // the multiplexer says so in this way alone
			err = fmt.Errorf("%v", problem)
		}
	}()
	c.Handler()
	c.CountsOnce()
	return nil
}
