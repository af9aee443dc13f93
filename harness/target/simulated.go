package target

import (
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/stripe"
)

// completeSimulated checks the services that Idemstorm simulates, and says which of their calls count.
func (t *Target) completeSimulated() error {
	t.Calls = maps.Clone(t.Calls)
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		switch c := t.Calls[env]; {
		case c.Simulate == "" && c.CustomerPays != nil:
			return fmt.Errorf("calls.%s.customer_pays: only a simulated Stripe has customers; leave it out", env)
		case c.Simulate == "":
		case c.Simulate != "stripe":
			return fmt.Errorf("calls.%s.simulate: %q is unknown; write stripe, or describe the service with answers", env, c.Simulate)
		case c.URL+c.Key+c.Mismatch != "":
			return fmt.Errorf("calls.%s.simulate: it has its own address and rules for keys; leave out url, key and mismatch", env)
		default:
			if c.Once == nil {
				c.Once = stripe.Creations()
			}
			if c.CustomerPays == nil {
				c.CustomerPays = new(t.Webhook.Sender == c.Simulate || len(c.Webhooks) > 0) // events come after the payment
			}
			t.Calls[env] = c
		}
	}
	return t.addMailServer()
}

// simulation answers by the lines of answers first, and then as Stripe does.
type simulation struct {
	http.Handler
	account *stripe.Account
}

// Forget is called when the stores are put back.
func (s simulation) Forget() { s.account.Forget() }

// Checkpoint is called by callkey.Replayer.
func (s simulation) Checkpoint() (rewind func()) { return s.account.Checkpoint() }

// SaveObjects and LoadObjects carry the account to another testbed.
func (s simulation) SaveObjects() ([]byte, error)   { return s.account.SaveObjects() }
func (s simulation) LoadObjects(saved []byte) error { return s.account.LoadObjects(saved) }

// withUnanswered adds what handles the calls that no line of answers fits.
func (c Call) withUnanswered(mux *http.ServeMux) http.Handler {
	if c.Simulate != "" {
		account := &stripe.Account{CustomerPays: c.CustomerPays != nil && *c.CustomerPays, Announces: len(c.Webhooks) > 0}
		mux.Handle("/", account)
		return simulation{mux, account}
	}
	mux.HandleFunc("/", func(w http.ResponseWriter, r *http.Request) {
		if !c.samples.Answer(w, r) {
			http.Error(w, "no request under answers in the target file fits this call", http.StatusNotFound)
		}
	})
	return mux
}

// otherPayments are known to be work, unless the target file has its own list under once.
func (c Call) otherPayments() []string {
	if c.Simulate == "" || !slices.Equal(c.Once, stripe.Creations()) {
		return nil
	}
	return stripe.Payments()
}

// Drafts finds, among the calls of an execution, those that only prepare a payment at a simulated Stripe, and those
// that then make it. A file with its own list under once has none.
func Drafts(t Target, calls []string) (drafts, payments []string) {
	draft, confirmation := stripe.TwoSteps()
	for _, call := range calls {
		request, service, _ := strings.Cut(call, " at ")
		_, declared := t.Calls[service]
		byDefault := t.Calls[service].otherPayments() != nil || !declared && service == stripe.Host
		if request == confirmation && byDefault && !slices.Contains(t.Once, draft+" at "+service) {
			drafts, payments = append(drafts, draft+" at "+service), append(payments, call)
		}
	}
	return drafts, payments
}
