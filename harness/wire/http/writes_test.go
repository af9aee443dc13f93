package httpwire_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	httpwire "github.com/idemstorm/idemstorm/harness/wire/http"
)

func TestEachCallThatIsNoReadIsFollowedOnceForItsKey(t *testing.T) {
	var ledger httpwire.Ledger
	proxy, err := httpwire.Listen(httpwire.Options{
		Ledger: &ledger, Service: "BANK", Once: func(*http.Request) string { return "" },
		Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path == "/refused" {
				w.WriteHeader(http.StatusBadRequest)
			}
		}),
	})
	if err != nil {
		t.Fatal(err)
	}
	defer proxy.Close()
	next := ledger.Follow()
	var got []string
	for _, c := range [][4]string{
		{"GET", "/pay"},
		{"POST", "/refused"},
		{"POST", "/pay/7", "", `{"n": 1}`},
		{"POST", "/pay/7", "", `{"n": 1}`},
		{"POST", "/pay", "k", "n=2"},
		{"POST", "/pay", "k", "n=2"},
	} {
		r, err := http.NewRequestWithContext(t.Context(), c[0], proxy.URL()+c[1], strings.NewReader(c[3]))
		if err != nil {
			t.Fatal(err)
		}
		r.Header = http.Header{"Idempotency-Key": {c[2]}, "Content-Type": {"application/x-www-form-urlencoded"}}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			t.Fatal(err)
		}
		answer.Body.Close()
		for _, w := range next() {
			got = append(got, w.Kind+" "+string(w.Values))
		}
	}
	const keyless = `POST /pay/{id1} at BANK {"body":{"n":1},"method":"POST","path":"/pay/7"}`
	want := []string{keyless, keyless, `POST /pay at BANK {"body":{"n":"2"},"key":"k","method":"POST","path":"/pay"}`}
	if diff := cmp.Diff(want, got); diff != "" || !ledger.Empty() {
		t.Errorf("writes (-want +got), of which none must happen once:\n%s", diff)
	}
}
