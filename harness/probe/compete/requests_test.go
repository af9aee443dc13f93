package compete

import (
	"net/http"
	"slices"
	"strconv"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// withdrawals takes 3 of 60 books for each key. It always replays a known key while books are left. Before it refuses a
// request, it looks for the key only as stated.
func withdrawals(when look, refusal int) *library {
	withdraw := func(c *call) func() int {
		known := when == beforeLock && c.has("passes", "token", c.key)
		return func() int {
			shelf := c.tables["shelves"][0]
			isRetry := c.has("passes", "token", c.key)
			switch {
			case known, isRetry && (when == underLock || shelf.number("books") >= 3):
				return http.StatusOK
			case shelf.number("books") < 3:
				return refusal
			}
			c.insert("passes", "token", c.key)
			shelf.add("books", -3)
			return http.StatusOK
		}
	}
	return &library{data: tablesOf(`{"shelves": [{"id": 9, "books": 60}]}`), body: `{}`, handler: withdraw}
}

func TestADuplicateAtALimitMustNotBeRefusedLikeANewRequest(t *testing.T) {
	for name, c := range map[string]struct {
		when    look
		refusal int
		refused bool
	}{
		"it looks under its lock":            {underLock, http.StatusPaymentRequired, false},
		"it looks before its lock":           {beforeLock, http.StatusPaymentRequired, true},
		"it does not look":                   {never, http.StatusPaymentRequired, true},
		"a retry is told to try again":       {never, http.StatusConflict, true},
		"only a race's loser must try again": {beforeLock, http.StatusConflict, false},
	} {
		t.Run(name, func(t *testing.T) {
			var want []duty.Gap
			if c.refused {
				want = []duty.Gap{{Obstacle: duty.RefusedAtLimit, At: strconv.Itoa(c.refusal)}}
			}
			l := withdrawals(c.when, c.refusal)
			got := l.compete(t, Options{Itself: true, DuplicatesAtLimit: true})
			if !slices.Equal(got.Gaps, want) || l.harm != "" {
				t.Errorf("got the gaps %v and the harm %q, want %v and no harm", got.Gaps, l.harm, want)
			}
			if !l.assumes("the value 3 in shelves.books, which brings a limit near") {
				t.Errorf("the assumptions %q do not name the edit", l.assumed)
			}
		})
	}
}

func TestTwoRequestsThatCountRowsMeetAtAFarLimit(t *testing.T) {
	const seats = 500
	l := &library{data: tables{}, body: `{}`, handler: func(c *call) func() int {
		c.step(schedule.Step{SQL: "SELECT count(*) FROM holds", Counts: true})
		taken := len(c.tables["holds"])
		return func() int {
			if taken >= seats {
				return http.StatusGone
			}
			c.insert("holds", "reader", c.key)
			return http.StatusOK
		}
	}}
	l.compete(t, Options{Itself: true})
	if taken := len(l.data["holds"]); l.harm != "2 succeed" || taken != seats-1 {
		t.Errorf("got the harm %q with %d seats taken, want two successes for the last seat", l.harm, taken)
	}
}

func TestAnotherValueMakesARivalForTheLastOfAStock(t *testing.T) {
	reserve := func(c *call) func() int {
		reader := c.body.Get("reader").Str
		c.lock("readers", reader)
		title := c.tables["titles"][0]
		refused := title.number("copies") < 1 || c.has("holds", "reader", reader)
		return func() int {
			if refused {
				return http.StatusConflict
			}
			title.add("copies", -1)
			c.insert("holds", "reader", reader)
			return http.StatusOK
		}
	}
	l := &library{data: tablesOf(`{"titles": [{"id": 1, "copies": 2}]}`), body: `{"note": "a", "reader": "ann"}`, handler: reserve}
	l.compete(t, Options{Varies: true})
	if want := `2 succeed, titles {"id":1,"copies":-1}`; l.harm != want || !l.assumes("a request with another reader") {
		t.Errorf("got the harm %q under the assumptions %q, want %q with another reader", l.harm, l.assumed, want)
	}
}

func TestAValueThatBreaksARuleMakesNoRival(t *testing.T) {
	l := lastCopies(underLock)
	l.always = func(db tables) bool { return len(db.where("holds", "reader", "ann")) == len(db["holds"]) }
	l.compete(t, Options{Varies: true})
	if l.harm != "" || len(l.assumed) > 0 {
		t.Errorf("got the harm %q under the assumptions %q, want no race", l.harm, l.assumed)
	}
}
