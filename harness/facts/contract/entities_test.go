package contract

import "testing"

func TestAPageIsQuotedAndMatchedAsPeopleReadIt(t *testing.T) {
	a := Received{Status: 400, Body: []byte("<h1>Today&#x27;s list is closed &amp; gone</h1>")}
	const text = "Today's list is closed & gone"
	if got := ErrorText(a.Body); got != text {
		t.Errorf("quoted as %q", got)
	}
	if got := new(Meanings).propose(a); got != `{status: 400, body: "*`+text+`*"}` {
		t.Errorf("proposed %s", got)
	}
	for pattern, want := range map[string]bool{"*" + text + "*": true, "*Today&#*;s list*": true, "*Today's list is open*": false} {
		if got := (Match{Body: pattern}).matches(a); got != want {
			t.Errorf("%s matches: %v", pattern, got)
		}
	}
}
