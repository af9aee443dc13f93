package httpwire_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/wire"
	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

// A call counts if the service has carried it out, whatever the caller learned. One that repeats a key does not.
func TestTheLedgerCountsWhatTheServiceHasCarriedOut(t *testing.T) {
	service := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/refused" {
			w.WriteHeader(http.StatusPaymentRequired)
		}
	}))
	defer service.Close()
	var ledger httpwire.Ledger
	proxy, err := httpwire.Listen(httpwire.Options{
		Upstream: service.URL, Ledger: &ledger, Service: "BANK", Once: func(r *http.Request) string {
			if r.Method != http.MethodGet {
				return "POST /"
			}
			return ""
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	began := time.Now()
	for _, c := range []struct {
		method, path, key, body string
		verb                    wire.ActionKind
		counts                  int
	}{
		{method: "POST", path: "/a", counts: 1},
		{method: "POST", path: "/a", counts: 2},
		{method: "GET", path: "/a", counts: 2},
		{method: "POST", path: "/refused", counts: 2},
		{method: "POST", path: "/a", verb: wire.CutAfter, counts: 3},
		{method: "POST", path: "/a", verb: wire.CutInFlight, counts: 4},
		{method: "POST", path: "/a", verb: wire.CutBefore, counts: 4},
		{method: "POST", path: "/a", key: "k", counts: 5},
		{method: "POST", path: "/a", key: "k", counts: 5},
		{method: "POST", path: "/b", key: "k", counts: 6},
		{method: "POST", path: "/a", body: `{"idempotency_key": "b"}`, counts: 7},
		{method: "POST", path: "/a", body: `{"idempotency_key": "b"}`, counts: 7},
		{method: "PUT", path: "/a/1", counts: 8},
		{method: "PUT", path: "/a/1", counts: 8},
	} {
		proxy.SetController(&script{action: wire.Action{Verb: c.verb}})
		r, err := http.NewRequestWithContext(t.Context(), c.method, proxy.URL()+c.path, strings.NewReader(c.body))
		if err != nil {
			t.Fatal(err)
		}
		if c.key != "" {
			r.Header.Set("Idempotency-Key", c.key)
		}
		resp, err := http.DefaultClient.Do(r)
		if err == nil {
			resp.Body.Close()
		}
		if (err != nil) != (c.verb != wire.Forward) {
			t.Fatalf("%+v: %v", c, err)
		}
		if err := ledger.Settle(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := ledger.Since(began); len(got) != c.counts {
			t.Errorf("after %+v: %q", c, got)
		}
	}
	if got := ledger.Since(time.Now()); got != nil {
		t.Errorf("later: %q", got)
	}
}

func TestTheLedgerNamesCallsThatNobodyHasExplained(t *testing.T) {
	var ledger httpwire.Ledger
	proxy, err := httpwire.Listen(httpwire.Options{Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), Ledger: &ledger, Service: "BANK"})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	for _, path := range []string{"/v2/accounts/17/transfers/8", "/v2/accounts/18/transfers/9"} {
		for _, send := range []func(string) (*http.Response, error){http.Get, func(url string) (*http.Response, error) { return http.Post(url, "", nil) }} {
			resp, err := send(proxy.URL() + path)
			if err != nil {
				t.Fatal(err)
			}
			resp.Body.Close()
		}
	}
	if got := ledger.Uncounted(); !slices.Equal(got, []string{"POST /v2/accounts/{id1}/transfers/{id2} at BANK"}) {
		t.Errorf("%q", got)
	}
}

// Other services know a repeated call by fields of many names. Only its user can say whether such a field counts.
func TestAFieldIsAKeyOnlyIfTheTargetFileSaysSo(t *testing.T) {
	for _, c := range []struct {
		name, key, kind string
		bodies          []string // of earlier requests, and of two calls of one request
		counts, unclear int
		shared          int
	}{
		{"a reference in a form", "", "application/x-www-form-urlencoded", []string{"ref=payment-0&to=account-77", "ref=payment-1&to=account-77", "ref=payment-1&to=account-77"}, 2, 1, 0},
		{"in an object", "", "application/json", []string{`{"meta": {"ref": "payment-0"}}`, `{"meta": {"ref": "payment-1"}}`, `{"meta": {"ref": "payment-1"}}`}, 2, 1, 0},
		{"only the account is the same", "", "application/json", []string{`{"to": "account-77"}`, `{"to": "account-77"}`, `{"to": "account-77"}`}, 2, 0, 0},
		{"the target file names the field", "ref", "application/json", []string{`{"ref": "payment-0"}`, `{"ref": "payment-1"}`, `{"ref": "payment-1"}`}, 1, 0, 0},
		{"which may be a number", "ref", "application/json", []string{`{"ref": 1}`, `{"ref": 2}`, `{"ref": 2}`}, 1, 0, 0},
		{"and says that there is none", httpwire.NoKey, "application/json", []string{`{"ref": "payment-0"}`, `{"ref": "payment-1"}`, `{"ref": "payment-1"}`}, 2, 0, 0},
		{"two requests share a key", "", "application/json", []string{`{"idempotencyKey": "today"}`, `{"idempotencyKey": "today"}`}, 1, 0, 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			var ledger httpwire.Ledger
			proxy, err := httpwire.Listen(httpwire.Options{
				Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), Ledger: &ledger, Service: "BANK", Key: c.key, Once: func(*http.Request) string { return "POST /" },
			})
			if err != nil {
				t.Fatal(err)
			}
			defer proxy.Close()
			var began time.Time
			for n, body := range c.bodies {
				if n == 1 {
					began = time.Now()
				}
				resp, err := http.Post(proxy.URL(), c.kind, strings.NewReader(body))
				if err != nil {
					t.Fatal(err)
				}
				resp.Body.Close()
			}
			if got := ledger.Since(began); len(got) != c.counts {
				t.Errorf("%d calls count; want %d", len(got), c.counts)
			}
			if got := ledger.Unclear(); len(got) != c.unclear {
				t.Errorf("unclear: %v; want %d", got, c.unclear)
			}
			if got := ledger.Shared(began); len(got) != c.shared {
				t.Errorf("shared: %v; want %d", got, c.shared)
			}
		})
	}
}

func TestASimilarNameIsNoKeyAndExemptCallsAreCountedByKind(t *testing.T) {
	var ledger httpwire.Ledger
	proxy, err := httpwire.Listen(httpwire.Options{
		Handler: http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}), Ledger: &ledger,
		Once: func(r *http.Request) string { return r.URL.Path },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	for _, path := range []string{"/charges", "/charges", "/mails"} {
		resp, err := http.Post(proxy.URL()+path, "application/json", strings.NewReader(`{"idempotent": "yes"}`))
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
	}
	if calls := ledger.CallsSince(time.Time{}); len(calls) != 3 || calls[0].Repeats != 0 {
		t.Errorf("%+v", calls)
	}
	ledger.Exempt(time.Time{}, 1)
	if left := ledger.CallsSince(time.Time{}); len(left) != 1 {
		t.Errorf("one charge and one mail are exempt, and these are left: %+v", left)
	}
}
