package target

import (
	"fmt"
	"maps"
	"net/http"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/stripe"
)

// completeSimulated checks the services that Idemstorm simulates, and says which of their calls count.
func (t *Target) completeSimulated() error {
	t.Calls = maps.Clone(t.Calls)
	for _, env := range slices.Sorted(maps.Keys(t.Calls)) {
		switch c := t.Calls[env]; {
		case c.Simulate == "":
		case c.Simulate != "stripe":
			return fmt.Errorf("calls.%s.simulate: %q is unknown; write stripe, or describe the service with answers", env, c.Simulate)
		case c.URL+c.Key+c.Mismatch != "":
			return fmt.Errorf("calls.%s.simulate: it has its own address and rules for keys; leave out url, key and mismatch", env)
		case c.Once == nil:
			c.Once = stripe.Creations()
			t.Calls[env] = c
		}
	}
	return t.addMailServer()
}

// unanswered handles the calls that no line of answers fits.
func (c Call) unanswered() http.Handler {
	unknown := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, "no request under answers in the target file fits this call", http.StatusNotFound)
	})
	if c.Simulate != "" {
		return stripe.New(unknown)
	}
	return unknown
}
