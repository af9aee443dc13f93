// Package stripe answers the calls of Stripe's SDKs. The objects that move money have their states and refusals; all
// others are plain objects. callkey.Replayer adds the rules for idempotency keys.
package stripe

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"maps"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"
)

// Host is that of Stripe's API.
const Host = "api.stripe.com"

// Serves reports whether a host is Stripe's. Its SDKs also call files.stripe.com, connect.stripe.com and others.
func Serves(host string) bool { return strings.HasSuffix(host, ".stripe.com") }

// IsCall reports whether one of Stripe's SDKs has sent a request, to whatever address.
func IsCall(h http.Header) bool {
	return h.Get("Stripe-Version") != "" || h.Get("X-Stripe-Client-User-Agent") != ""
}

// Creations are the calls that one operation may make only once, unless the target file lists others.
func Creations() []string {
	return []string{"POST " + intents.path, "POST " + charges.path, "POST " + refunds.path, "POST " + sessions.path}
}

// Payments are further calls that move money. One operation may make several, but its repetition must make none.
func Payments() []string {
	return []string{"POST " + transfers.path, "POST " + payouts.path, "POST " + subscriptions.path, "POST " + invoiceItems.path}
}

// TwoSteps are the calls of a payment that the service confirms itself. Only the second one moves money.
func TwoSteps() (draft, confirmation string) {
	return "POST " + intents.path, "POST " + intents.path + "/{id1}/confirm"
}

// refusal is the member "error" of an answer.
type refusal struct {
	status int // default 400

	Type    string `json:"type"` // default invalid_request_error
	Code    string `json:"code,omitempty"`
	Decline string `json:"decline_code,omitempty"`
	Param   string `json:"param,omitempty"`
	Message string `json:"message"`
	Intent  object `json:"payment_intent,omitempty"` // that was declined
}

// Account holds the objects of one simulated account. Its zero value is empty.
type Account struct {
	// CustomerPays completes a checkout session or an intent that waits for the customer, when it is retrieved.
	CustomerPays bool
	// Announces keeps the events of each call for EventsOf.
	Announces bool

	mu      sync.Mutex
	objects map[string]object   // by id
	listed  map[string][]object // by the name of their resource, oldest first
	details map[string]details  // by id

	touched   []object           // by the present call
	announced map[string]bool    // by the id of an object and the type of its event
	events    map[string][]Event // by the id of a call
}

// details are what the account knows of an object, and does not show in it.
type details struct {
	params    object // of the call that made it
	lineItems []any  // of a checkout session
	foreign   bool   // the account has not made it, and does not know its amount
}

// Forget takes all objects out of lists and searches. They keep their ids.
func (a *Account) Forget() {
	a.mu.Lock()
	defer a.mu.Unlock()
	clear(a.listed)
}

func (a *Account) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	_ = r.ParseForm() // a call that lacks its parameters is refused
	p := nest(r.Form)
	a.mu.Lock()
	defer a.mu.Unlock()
	answer, refused := a.answer(r.Method, r.URL.Path, p)
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("Request-Id", "req_"+rand.Text())
	defer a.announce(r, w.Header().Get("Request-Id"))
	if refused != nil {
		refused.Type = cmp.Or(refused.Type, "invalid_request_error")
		w.WriteHeader(cmp.Or(refused.status, http.StatusBadRequest))
		answer = object{"error": refused}
	}
	for _, path := range p.list("expand") {
		if path, is := path.(string); is && refused == nil {
			answer = a.expand(answer, strings.Split(path, ".")).(object)
		}
	}
	_ = json.NewEncoder(w).Encode(answer) // fails only when the client is gone
}

func notSimulated(method, path string) *refusal {
	return &refusal{
		status:  http.StatusNotFound,
		Message: method + " " + path + " is not simulated; describe it under answers in the target file",
	}
}

func (a *Account) answer(method, path string, p object) (object, *refusal) {
	r, rest, found := resourceAt(path)
	switch {
	case !found:
		return nil, notSimulated(method, path)
	case len(rest) == 1 && rest[0] == "search" && method == http.MethodGet:
		return a.search(r, p)
	case len(rest) > 1 && strings.HasSuffix(rest[1], "s"):
		return a.answerBelow(r, method, path, rest, p)
	}
	return a.answerAt(r, method, path, rest, p)
}

// answerBelow answers for a collection that belongs to an object, such as the reversals of a transfer.
func (a *Account) answerBelow(r resource, method, path string, rest []string, p object) (object, *refusal) {
	if _, refused := a.find(r, rest[0]); refused != nil {
		return nil, refused
	}
	if r == sessions && rest[1] == "line_items" {
		return listOf(path, a.details[rest[0]].lineItems), nil
	}
	if r == invoices && rest[1] == "lines" && method == http.MethodGet {
		return a.objects[rest[0]].inner("lines"), nil
	}
	p[r.name] = rest[0]
	return a.answerAt(resourceCalled(rest[1]), method, path, rest[2:], p)
}

// answerAt answers for a collection. rest may have an id, and after that a verb.
func (a *Account) answerAt(r resource, method, path string, rest []string, p object) (object, *refusal) {
	switch {
	case len(rest) == 0 && method == http.MethodGet:
		return a.list(r, p), nil
	case len(rest) == 0 && method == http.MethodPost:
		return a.create(r, p)
	case len(rest) == 0:
		return nil, notSimulated(method, path)
	}
	call := strings.Join(append([]string{method}, rest[1:]...), " ")
	act, known := rulesOf(r).steps[call]
	if !known {
		act, known = plainSteps[call]
	}
	if !known {
		return nil, notSimulated(method, path)
	}
	if gone := a.objects[rest[0]]; r == customers && call == http.MethodGet && gone["object"] == r.name && gone["deleted"] == true {
		return gone.only("id", "object", "deleted"), nil
	}
	o, refused := a.findIn(r, rest[0], act.from)
	if refused != nil {
		return nil, refused
	}
	if status := o.text("status"); act.from != nil && !slices.Contains(act.from, status) {
		return nil, &refusal{Code: act.code, Message: "the status of this " + r.name + " is " + status}
	}
	if refused := act.do(a, o, p); refused != nil {
		return nil, refused
	}
	return o, nil
}

// create makes an object, as a call asks for it.
func (a *Account) create(r resource, p object) (object, *refusal) {
	rules := rulesOf(r)
	for _, name := range rules.required {
		if p[name] == nil || p[name] == "" {
			return nil, missing(name)
		}
	}
	if refused := checkAmount(r, p, "amount"); refused != nil {
		return nil, refused
	}
	o := newObject(r, cmp.Or(p.text("id"), r.newID()))
	if a.objects[o.id()] != nil {
		return nil, &refusal{Code: "resource_already_exists", Message: "the id " + o.id() + " is taken"}
	}
	o.update(p)
	a.keep(o)
	var refused *refusal
	if rules.create != nil {
		refused = rules.create(a, o, p)
	}
	if refused != nil && refused.status != http.StatusPaymentRequired { // a declined payment stays
		delete(a.objects, o.id())
		return nil, refused
	}
	a.listed[r.name] = append(a.listed[r.name], o)
	return o, refused
}

// add makes an object that belongs to another one, such as the charge of a payment intent.
func (a *Account) add(r resource, members object) object {
	o := newObject(r, r.newID())
	maps.Copy(o, members)
	a.keep(o)
	a.listed[r.name] = append(a.listed[r.name], o)
	return o
}

func newObject(r resource, id string) object {
	o := object{"id": id, "object": r.name, "created": time.Now().Unix(), "livemode": false, "metadata": object{}}
	maps.Copy(o, rulesOf(r).defaults)
	return o
}

func (a *Account) keep(o object) {
	if a.objects == nil {
		a.objects, a.listed = map[string]object{}, map[string][]object{}
	}
	a.objects[o.id()] = o
	a.touch(o)
}

func (a *Account) note(o object, d details) {
	if a.details == nil {
		a.details = map[string]details{}
	}
	a.details[o.id()] = d
}

// The amount of an object that the account has not made.
const (
	foreignAmount   = int64(1000)
	foreignCurrency = "usd"
)

func (a *Account) find(r resource, id string) (object, *refusal) { return a.findIn(r, id, nil) }

// findIn takes an unknown id with the prefix of its resource for an object from elsewhere: from an event, a browser or
// the seed. Such an object has the first of some states; without any, its payment is complete.
func (a *Account) findIn(r resource, id string, states []string) (object, *refusal) {
	o := a.objects[id]
	if a.touch(o); o == nil && r.owns(id) {
		defer a.keepSilentAbout(len(a.touched))
		o = newObject(r, id)
		a.keep(o)
		a.note(o, details{foreign: true})
		if adopt := rulesOf(r).adopt; adopt != nil {
			adopt(a, o, states)
		}
	}
	if o["object"] != r.name || o["deleted"] == true {
		return nil, &refusal{
			status: http.StatusNotFound, Code: "resource_missing", Param: "id",
			Message: "the simulated account has no " + r.name + " " + id,
		}
	}
	return o, nil
}

// newID has a digit, by which the ledger tells an id from a name in a path.
func (r resource) newID() string { return r.prefix + "1" + rand.Text() }
