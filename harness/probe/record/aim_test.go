package record

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// changingUser is a request of a user that changes a column of their row.
func changingUser(route, user, old, now string) *Kept {
	row := func(value string) []byte { return fmt.Appendf(nil, `{"id": 3, "column": %s}`, value) }
	k := &Kept{Route: "POST " + route, Changes: []effect.Change{{Table: "users", Row: "3", Old: row(old), New: row(now)}}}
	for _, name := range []string{user, "neighbour", "stranger"} {
		k.Senders = append(k.Senders, http.Header{"Authorization": {name}})
	}
	k.Request = Request{Method: "POST", Path: route, Header: k.Senders[0]}
	k.visited = visitedRows(k.Changes)
	return k
}

func TestAPairNeedsARowWhoseWorkBothRequestsChange(t *testing.T) {
	in := func(d time.Duration) string { return `"` + time.Now().Add(d).UTC().Format(time.RFC3339) + `"` }
	const month = 30 * 24 * time.Hour
	pay := changingUser("/pay", "ann", "9", "7")
	for name, c := range map[string]struct {
		old, now string
		isRival  bool
	}{
		"the last visit":      {in(-month), in(0), false},
		"a first time":        {"null", in(0), true},
		"a term that goes on": {in(month), in(2 * month), true},
		"a balance":           {"1798894800", "1698894800", true},
	} {
		other := changingUser("/other", "bob", c.old, c.now)
		if there, back := other.Aim(pay) != nil, pay.Aim(other) != nil; there != c.isRival || back != c.isRival {
			t.Errorf("%s: it is a rival: %v, and has one: %v", name, there, back)
		}
	}
}

func TestARivalThatNamesNoRowIsSentOnlyByTheTwoUsers(t *testing.T) {
	pay := changingUser("/pay", "ann", "9", "7")
	for body, want := range map[string][]string{
		`{"cents": 3}`:   {"ann", "bob"},
		`{"user_id": 3}`: {"ann", "neighbour", "stranger", "bob"},
	} {
		refund := changingUser("/refund", "bob", "7", "9")
		refund.Body = []byte(body)
		var got []string
		for _, way := range refund.Aim(pay) {
			got = append(got, way.Header.Get("Authorization"))
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s is sent by %q, want %q", body, got, want)
		}
	}
}
