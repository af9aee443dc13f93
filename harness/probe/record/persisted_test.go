package record

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"strings"
	"testing"
)

// persistedCall has the hash of a document, and perhaps that document.
func persistedCall(name, document string, isWhole bool) string {
	text := fmt.Sprintf(`{"operationName":%q,"extensions":{"persistedQuery":{"sha256Hash":"%x"}}`, name, sha256.Sum256([]byte(document)))
	if isWhole {
		text += fmt.Sprintf(`,"query":%q`, document)
	}
	return text + "}"
}

func TestAHashAndItsDocumentAreOneOperation(t *testing.T) {
	const read, write = "query Wallet { total }", "mutation TopUp { topUp }"
	for _, form := range []string{"%s", "[%s]"} {
		for _, status := range []int{200, 400} {
			s := &fakeStores{}
			r := newRecorder(s, Names{})
			body := func(text string) string { return strings.Replace(form, "%s", text, 1) }
			miss := func(name, document string) {
				s.changes = nil
				req := Request{Method: "POST", Path: "/a", Body: []byte(body(persistedCall(name, document, false)))}
				r.begin(t.Context(), req)(answer{status: status, body: []byte(body(`{"errors":[{"message":"unknown"}]}`))})
			}
			miss("Wallet", read)
			s.send(t, r, "/a", body(persistedCall("Wallet", read, true)), 200)
			s.send(t, r, "/a", body(persistedCall("Wallet", read, false)), 200)
			miss("TopUp", write)
			s.send(t, r, "/a", body(persistedCall("TopUp", write, true)), 403)
			s.send(t, r, "/a", body(persistedCall("TopUp", write, false)), 200, "ledger")
			miss("Refund", "mutation Refund { refund }") // its document never comes
			want := []string{"POST /a topUp " + body(persistedCall("TopUp", write, true)), "POST /a Refund is needed: true"}
			if got := outcome(r.result()); !slices.Equal(got, want) {
				t.Errorf("%s, %d: got %q\nwant %q", form, status, got, want)
			}
		}
	}
}
