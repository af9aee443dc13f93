package record

import (
	"fmt"
	"net/http"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// booking takes one of the seats of a course, and is refused if there is none.
type booking struct {
	course, pupil, seats int
}

func (b booking) String() string { return fmt.Sprintf(`{"course":%d,"pupil":%d}`, b.course, b.pupil) }

func recordBookings(t *testing.T, bookings ...booking) Recording {
	s := &fakeStores{}
	r := newRecorder(s, Names{})
	row := func(seats int) []byte { return fmt.Appendf(nil, `{"seats":%d}`, seats) }
	for _, b := range bookings {
		s.changes = []effect.Change{{Table: "courses", Row: fmt.Sprint(b.course), Old: row(b.seats), New: row(b.seats - 1)}}
		a := answer{status: http.StatusCreated}
		if b.seats == 0 {
			a.status = http.StatusConflict
		}
		r.begin(t.Context(), Request{Method: "POST", Path: "/book", Body: []byte(b.String())})(a)
	}
	return r.result()
}

func TestAfterARequestThatTakesTheLastOneThatLeavesMoreIsKeptToo(t *testing.T) {
	last, spare := booking{1, 7, 1}, booking{3, 7, 5}
	got := outcome(recordBookings(t, last, booking{2, 7, 1}, spare, booking{4, 7, 9}))
	if !slices.Equal(got, []string{"POST /book (takes the last) " + last.String(), "POST /book " + spare.String()}) {
		t.Errorf("%q", got)
	}
	if got := outcome(recordBookings(t, spare, last)); len(got) != 1 {
		t.Errorf("in the other order: %q", got)
	}
}

func TestAnotherRequestOfARouteIsLedToTheStockOfTheKeptOne(t *testing.T) {
	for name, bookings := range map[string][]booking{
		"a success elsewhere":             {{1, 7, 5}, {2, 7, 5}, {2, 8, 4}},
		"a refusal":                       {{1, 7, 1}, {1, 8, 0}},
		"a pupil with the id of a course": {{1, 1, 5}, {2, 8, 5}},
	} {
		ways := recordBookings(t, bookings...).Kept[0].Others()
		if len(ways) == 0 || string(ways[0].Body) != `{"course":1,"pupil":8}` {
			t.Errorf("%s: %+v", name, ways)
		}
	}
}

func TestTheSameRequestOfAnotherUserCompetesForAStock(t *testing.T) {
	k := recordBookings(t, booking{1, 7, 5}).Kept[0]
	k.Senders = []http.Header{{"Authorization": {"first"}}, {"Authorization": {"second"}}}
	k.Header = k.Senders[0]
	if ways := k.Others(); len(ways) != 1 || ways[0].Header.Get("Authorization") != "second" {
		t.Errorf("%+v", ways)
	}
}
