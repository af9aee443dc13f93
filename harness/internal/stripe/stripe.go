// Package stripe answers the calls with which Stripe's SDKs take and return money. Every payment method succeeds.
// callkey.Replayer adds the rules for idempotency keys.
package stripe

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"net/http"
	"net/url"
	"strings"
	"sync"
	"time"
)

// object is a resource as it is sent.
type object map[string]any

// resource is one kind of object.
type resource struct {
	path, name, prefix string
}

var (
	intents  = resource{"/v1/payment_intents", "payment_intent", "pi_"}
	charges  = resource{"/v1/charges", "charge", "ch_"}
	refunds  = resource{"/v1/refunds", "refund", "re_"}
	sessions = resource{"/v1/checkout/sessions", "checkout.session", "cs_test_"}
)

// Creations are the calls that make a new object.
func Creations() []string {
	return []string{"POST " + intents.path, "POST " + charges.path, "POST " + refunds.path, "POST " + sessions.path}
}

// refusal is an error of the type invalid_request_error.
type refusal struct {
	status        int
	code, message string
}

// account holds the objects that were made.
type account struct {
	mu      sync.Mutex
	objects map[string]object
}

// action answers a call. id is that of its path.
type action func(id string, form url.Values) (object, *refusal)

// New returns an empty account. other answers the calls that it does not know.
func New(other http.Handler) http.Handler {
	a, mux := &account{objects: map[string]object{}}, http.NewServeMux()
	mux.Handle("/", other)
	for r, create := range map[resource]action{
		intents: a.createIntent, charges: a.createCharge, refunds: a.createRefund, sessions: a.createSession,
	} {
		mux.Handle("POST "+r.path, a.serve(create))
		mux.Handle("GET "+r.path+"/{id}", a.serve(func(id string, _ url.Values) (object, *refusal) { return a.find(r, id) }))
	}
	mux.Handle("POST "+intents.path+"/{id}/confirm", a.serve(a.step(a.confirm, needsMethod, needsConfirmation)))
	mux.Handle("POST "+intents.path+"/{id}/capture", a.serve(a.step(a.capture, needsCapture)))
	mux.Handle("POST "+intents.path+"/{id}/cancel", a.serve(a.step(cancel, needsMethod, needsConfirmation, needsCapture)))
	return mux
}

func (a *account) serve(act action) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		_ = r.ParseForm() // an action refuses a call that lacks its parameters
		a.mu.Lock()
		defer a.mu.Unlock()
		answer, refused := act(r.PathValue("id"), r.Form)
		w.Header().Set("Content-Type", "application/json")
		if refused != nil {
			w.WriteHeader(cmp.Or(refused.status, http.StatusBadRequest))
			answer = object{"error": object{"type": "invalid_request_error", "code": refused.code, "message": refused.message}}
		}
		_ = json.NewEncoder(w).Encode(answer) // fails only when the client is gone
	}
}

func (a *account) find(r resource, id string) (object, *refusal) {
	if o := a.objects[id]; o["object"] == r.name {
		return o, nil
	}
	return nil, &refusal{http.StatusNotFound, "resource_missing", "the simulated account has no " + r.name + " " + id}
}

// add stores a new object, with the metadata of its call and the parameters that it repeats.
func (a *account) add(r resource, o object, form url.Values, repeated ...string) object {
	id, metadata := r.prefix+rand.Text(), object{}
	for name := range form {
		if key, is := strings.CutPrefix(name, "metadata["); is {
			metadata[strings.TrimSuffix(key, "]")] = form.Get(name)
		}
	}
	for _, name := range repeated {
		if form.Has(name) {
			o[name] = form.Get(name)
		}
	}
	o["id"], o["object"], o["created"], o["livemode"], o["metadata"] = id, r.name, time.Now().Unix(), false, metadata
	a.objects[id] = o
	return o
}
