package compete

import (
	"net/http"
	"slices"
	"testing"
)

const stockOfJobs = `{
	"shelves": [{"id": 9, "books": 60}],
	"courses": [{"id": 1, "taken": 2}],
	"lockers": [{"id": 1, "token": null}, {"id": 2, "token": null}, {"id": 3, "token": null}],
	"piles": [{"id": 1, "spare": 899990, "used": 10}]}`

// keepsAllBoxes is a constraint that lets neither number of a pile change alone.
func keepsAllBoxes(db tables) bool {
	return db["piles"][0].number("spare")+db["piles"][0].number("used") == 900_000
}

// packing is a job. It reads what an order needs, and returns the write that takes it; nil if nothing is left.
type packing func(*call) (take func())

// packs runs the jobs of orders. With a lock, each job reads after the other has written.
func packs(locks bool, job packing) *library {
	pack := func(c *call) func() int {
		if locks {
			c.lock("jobs", "packing")
		}
		take := job(c)
		return func() int {
			if take != nil {
				take()
			}
			return http.StatusOK
		}
	}
	return &library{data: tablesOf(stockOfJobs), check: keepsAllBoxes, body: `{"grams": 40}`, byJob: true, handler: pack}
}

func takesBooks(c *call) func() {
	shelf := c.tables["shelves"][0]
	if shelf.number("books") < 3 {
		return nil
	}
	return func() { shelf.add("books", -3) }
}

// takesSeats has a limit that only its code knows.
func takesSeats(c *call) func() {
	course := c.tables["courses"][0]
	if course.number("taken")+5 > 700_000 {
		return nil
	}
	return func() { course.add("taken", 5) }
}

// takesSeatsAndBooks always guards the books, whose limit is found first.
func takesSeatsAndBooks(c *call) func() {
	seats := takesSeats(c)
	return func() {
		for _, take := range []func(){seats, takesBooks(c)} {
			if take != nil {
				take()
			}
		}
	}
}

func takesLocker(c *call) func() {
	free := c.where("lockers", "token", "")
	if len(free) == 0 {
		return nil
	}
	return func() { free[0].set("token", c.key) }
}

func takesPass(c *call) func() {
	if len(c.tables["passes"]) >= 12 {
		return nil
	}
	return func() { c.insert("passes", "token", c.key) }
}

// takesFreight has a limit on the sum of its rows, which is too far away for many small orders.
func takesFreight(c *call) func() {
	grams := c.body.Get("grams").Int()
	sum := grams
	for _, parcel := range c.tables["parcels"] {
		sum += parcel.number("grams")
	}
	if sum > 900_000 {
		return nil
	}
	return func() { c.insert("parcels", "grams", grams) }
}

// takesBoxes overwrites two numbers with what it has read.
func takesBoxes(c *call) func() {
	pile := c.tables["piles"][0]
	read := *pile
	return func() {
		pile.set("spare", read.number("spare")-2)
		pile.set("used", read.number("used")+2)
	}
}

func TestTheJobsOfTwoRequestsMeetAtEachKindOfTotal(t *testing.T) {
	for name, c := range map[string]struct {
		job   packing
		total string
	}{
		"the last books":  {takesBooks, "shelves.books"},
		"a limit in code": {takesSeats, "courses.taken"},
		"a second limit":  {takesSeatsAndBooks, "courses.taken"},
		"a free row":      {takesLocker, "the pool of lockers"},
		"a count":         {takesPass, "passes"},
		"a sum":           {takesFreight, "parcels"},
		"tied numbers":    {takesBoxes, "piles.spare"},
	} {
		t.Run(name, func(t *testing.T) {
			for locks, harm := range map[bool]string{false: c.total, true: ""} {
				l := packs(locks, c.job)
				got := l.compete(t, Options{Itself: true, RacesJobs: true})
				if l.harm != harm || !slices.Contains(l.totals, c.total) || len(got.Gaps) > 0 {
					t.Errorf("with a lock: %v; the races for %q found %q and left %v, want %q", locks, l.totals, l.harm, got.Gaps, harm)
				}
			}
		})
	}
}

func TestOneFailedRequestDoesNotKeepTheJobsApart(t *testing.T) {
	l := packs(false, takesSeats)
	l.failsOnce = true
	got := l.compete(t, Options{Itself: true, RacesJobs: true})
	if l.harm != "courses.taken" || len(got.Gaps) > 0 {
		t.Errorf("found %q and left %v, want courses.taken and no gap", l.harm, got.Gaps)
	}
}
