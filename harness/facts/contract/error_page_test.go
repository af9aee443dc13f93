package contract

import (
	"strings"
	"testing"
)

func TestAnErrorPageIsDeclaredByItsMessage(t *testing.T) {
	const message = "The basket was emptied before the order was saved"
	page := "<nav>" + strings.Repeat("Shop ", 30) + "</nav><h1>BasketWasEmptied\n at /pay</h1><pre>" + message + "</pre><textarea>" +
		strings.Repeat("Settings and frames ", 50) + "</textarea>"
	got := new(Meanings).propose(Received{Status: 400, Body: []byte(page)})
	if want := `{status: 400, body: "*` + message + `*"}`; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
