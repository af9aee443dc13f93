package compete

import (
	"cmp"
	"net/http"
	"slices"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
)

// guard is what protects the purse of the receiver of a gift.
type guard int

const (
	unguarded guard = iota // the request writes the sum of the gift and of what it has read
	addition               // the store adds the gift
	version                // the request fails if the purse has changed since the read
	bothLocks              // the request first takes a lock for each of the two readers
)

// gifts locks the purse of the giver, and reads that of the receiver without a lock. The body or the user names the giver.
func gifts(g guard, body string, users int) *library {
	give := func(c *call) func() int {
		from := cmp.Or(c.body.Get("from").Str, []string{"ann", "eve"}[c.user])
		to := c.body.Get("to").Str
		if from == to {
			return func() int { return http.StatusBadRequest }
		}
		if g == bothLocks {
			c.lock("readers", from)
			c.lock("readers", to)
		}
		c.lock("purses", from)
		c.use(schedule.Sees, "purses", to)
		receiver := c.where("purses", "id", to)[0]
		read := *receiver
		return func() int {
			c.use(schedule.Locks, "purses", to)
			if g == version && receiver.number("version") != read.number("version") {
				return http.StatusInternalServerError
			}
			if g == version {
				receiver.add("version", 1)
			}
			if g == addition {
				read = *receiver
			}
			receiver.set("credit", read.number("credit")+30)
			c.where("purses", "id", from)[0].add("credit", -30)
			return http.StatusOK
		}
	}
	return &library{body: body, users: users, handler: give, data: tablesOf(`{"purses": [
		{"id": "ann", "credit": 900, "version": 7},
		{"id": "bob", "credit": 800, "version": 7},
		{"id": "eve", "credit": 700, "version": 7}]}`)}
}

const (
	giftByID   = `{"from": "ann", "to": "bob"}`
	giftOfUser = `{"to": "bob"}`
)

func TestALockOnOneRowHidesNoMissingLockOnAnother(t *testing.T) {
	const lost = `2 succeed, purses {"id":"ann","credit":870,"version":7}, purses {"id":"bob","credit":830,"version":7}, ` +
		`purses {"id":"eve","credit":670,"version":7}`
	for name, c := range map[string]struct {
		library      *library
		varied, harm string
	}{
		"the id of another row": {gifts(unguarded, giftByID, 1), "from", lost},
		"another user":          {gifts(unguarded, giftOfUser, 2), "user", lost},
		"a harmless read":       {gifts(addition, giftByID, 1), "from", ""},
	} {
		t.Run(name, func(t *testing.T) {
			got := c.library.compete(t, Options{Itself: true, MayVary: true})
			if c.library.harm != c.harm || len(got.Gaps)+len(got.NotChecked) > 0 {
				t.Errorf("got the harm %q and %+v, want %q and nothing left out", c.library.harm, got, c.harm)
			}
			if !c.library.assumes("a request with another " + c.varied) {
				t.Errorf("the assumptions %q do not name another %s", c.library.assumed, c.varied)
			}
		})
	}
}

func TestWithoutASecondGiverOnlyAnOverwrittenRowLeavesAGap(t *testing.T) {
	named := Outcome{NotChecked: []string{
		"two requests that share their row of purses, but not the lock that they take before they read it: no such request was found",
	}}
	for name, c := range map[string]struct {
		guard guard
		want  Outcome
	}{
		"no guard":    {unguarded, Outcome{Gaps: []duty.Gap{{Obstacle: duty.Overwritten, At: "purses.credit"}}}},
		"an addition": {addition, named},
		"a version":   {version, named},
		"both locks":  {bothLocks, named},
	} {
		t.Run(name, func(t *testing.T) {
			got := gifts(c.guard, giftOfUser, 1).compete(t, Options{Itself: true, MayVary: true})
			if !slices.Equal(got.Gaps, c.want.Gaps) || !slices.Equal(got.NotChecked, c.want.NotChecked) {
				t.Errorf("got %+v, want %+v", got, c.want)
			}
		})
	}
}
