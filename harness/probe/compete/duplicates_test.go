package compete

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/duty"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// look says when a handler looks for an earlier execution of its request.
type look int

const (
	never look = iota
	beforeLock
	underLock
)

// onceEach refuses a request if isKnown is true when it looks, or if work finds nothing left.
func onceEach(when look, isKnown, work func(*call) bool) handler {
	return func(c *call) func() int {
		known := when == beforeLock && isKnown(c)
		return func() int {
			if known || when == underLock && isKnown(c) || !work(c) {
				return http.StatusConflict
			}
			return http.StatusOK
		}
	}
}

func readerIn(table string) func(*call) bool {
	return func(c *call) bool { return c.has(table, "reader", c.body.Get("reader")) }
}

// copiesAtMost is a constraint such as CHECK (copies <= owned).
func copiesAtMost(table, column string) func(tables) bool {
	return func(db tables) bool {
		return !slices.ContainsFunc(db[table], func(r *record) bool { return r.number("copies") > r.number(column) })
	}
}

// lastCopies has two copies of a title, and the request takes both. A constraint keeps the stock at what is owned.
func lastCopies(when look) *library {
	return &library{
		data:  tablesOf(`{"titles": [{"id": "atlas", "copies": 2, "owned": 2}]}`),
		body:  `{"reader": "ann", "copies": 2}`,
		check: copiesAtMost("titles", "owned"),
		handler: onceEach(when, readerIn("holds"), func(c *call) bool {
			found := c.where("titles", "id", "atlas")
			copies := c.body.Get("copies").Int()
			if len(found) == 0 || found[0].number("copies") < copies {
				return false
			}
			found[0].add("copies", -copies)
			c.insert("holds", "reader", c.body.Get("reader").Str)
			return true
		}),
	}
}

// lastPlace has a course of three places. Only the code knows that number.
func lastPlace(when look) *library {
	return &library{
		data: tablesOf(`{"courses": [{"id": 1, "taken": 2}]}`),
		body: `{"reader": "ann"}`,
		handler: onceEach(when, readerIn("holds"), func(c *call) bool {
			found := c.where("courses", "id", 1)
			if len(found) == 0 || found[0].number("taken") >= 3 {
				return false
			}
			found[0].add("taken", 1)
			c.insert("holds", "reader", "ann")
			return true
		}),
	}
}

// lastGuest has a reading of three guests, in a table that is too large to be emptied.
func lastGuest(when look) *library {
	db := tables{}
	for n := range 1200 {
		db.insert("guests", "reader", fmt.Sprint("reader ", n)).set("reading", 2+n/3)
	}
	db.insert("guests", "reader", "bob").set("reading", 1)
	db.insert("guests", "reader", "eve").set("reading", 1)
	return &library{data: db, body: `{"reader": "ann"}`, handler: onceEach(when, readerIn("guests"), func(c *call) bool {
		if len(c.where("guests", "reading", 1)) >= 3 {
			return false
		}
		c.insert("guests", "reader", "ann").set("reading", 1)
		return true
	})}
}

// lastMember has a circle of three members in an array.
func lastMember(when look) *library {
	isMember := func(c *call) bool { return c.tables["circles"][0].get(`members.#(=="ann")`).Exists() }
	return &library{
		data: tablesOf(`{"circles": [{"id": 1, "members": ["bob", "eve"]}]}`),
		body: `{"reader": "ann"}`,
		handler: onceEach(when, isMember, func(c *call) bool {
			circle := c.tables["circles"][0]
			if circle.number("members.#") >= 3 {
				return false
			}
			circle.set("members.-1", "ann")
			return true
		}),
	}
}

// lastCode takes the first code from an array inside a JSON column.
func lastCode() *library {
	return &library{
		data: tablesOf(`{"circles": [{"id": 1, "shelf": {"codes": ["c1"]}}]}`),
		body: `{}`,
		handler: onceEach(never, nil, func(c *call) bool {
			circle := c.tables["circles"][0]
			codes := circle.get("shelf.codes").Value().([]any)
			if len(codes) == 0 {
				return false
			}
			circle.set("shelf.codes", codes[1:])
			return true
		}),
	}
}

// lastCarrel gives a reader any free carrel with a value in a column, such as the floor 1.
func lastCarrel(when look, column string, value int) *library {
	return &library{
		data: tablesOf(`{"carrels": [
			{"id": 1, "floor": 1, "state": "free", "reader": null},
			{"id": 2, "floor": 1, "state": "taken", "reader": "bob"},
			{"id": 3, "floor": 2, "state": "free", "reader": null}]}`),
		body: fmt.Sprintf(`{"reader": "ann", %q: %d}`, column, value),
		handler: onceEach(when, readerIn("carrels"), func(c *call) bool {
			for _, carrel := range c.where("carrels", column, value) {
				if carrel.get("state").Str == "free" {
					carrel.set("state", "taken")
					carrel.set("reader", "ann")
					return true
				}
			}
			return false
		}),
	}
}

// lastRarity has one copy, so its stock may be a flag. The names mislead: branch is a reference, while n_id and owned_id
// are amounts.
func lastRarity(body string) *library {
	return &library{
		data:  tablesOf(`{"rarities": [{"id": 1, "branch": 1, "copies": 1, "owned_id": 1}]}`),
		body:  body,
		check: copiesAtMost("rarities", "owned_id"),
		handler: onceEach(never, nil, func(c *call) bool {
			copies := max(c.body.Get("n_id").Int(), 1)
			found := c.where("rarities", "branch", c.body.Get("branch"))
			if len(found) == 0 || found[0].number("copies") < copies {
				return false
			}
			found[0].add("copies", -copies)
			return true
		}),
	}
}

// usage is what the check would see one execution use up, if all its changes are work.
func (l *library) usage() duty.Usage {
	executed, _ := l.inTurn(Trial{}.sending(0), nil)
	fresh := effect.Window{Kind: effect.Fresh, Request: l.body}
	var ledger result.Ledger
	for _, now := range executed.Rows {
		if !now.Added {
			continue
		}
		change := effect.Change{Store: effect.Postgres, Table: now.Table, Row: gjson.GetBytes(now.Row, "id").String(), New: now.Row}
		for _, old := range l.data.group(byKey(now)) {
			change.Old = []byte(old.json)
			for _, d := range delta.Of(change.Old, change.New) {
				ledger = append(ledger, result.Entry{Place: now.Table + "." + d.Path.Column, Account: result.AccountCompared})
			}
		}
		if change.Old == nil {
			ledger = append(ledger, result.Entry{Place: now.Table, Account: result.AccountCompared})
		}
		fresh.Changes = append(fresh.Changes, change)
	}
	return duty.UsageOf(effect.Facts{Controls: []effect.Window{fresh}}, ledger, "/loans")
}

// limitLines are what a report would say about the duty Limit: that it is open or done, and else what a pass assumes.
func limitLines(stock duty.Stock, o Outcome) (lines []string) {
	e := duty.Execution{Effects: []string{"loans"}, Stock: stock, Shown: o.Shown, Gaps: o.Gaps}
	for _, d := range duty.Of(e) {
		switch {
		case d.Kind != duty.Limit:
		case d.Status == duty.Open:
			return []string{"asks: " + d.Question().Text}
		default:
			lines = append(lines, string(d.Status)+": "+d.Text)
		}
	}
	for _, text := range e.Assumptions() {
		lines = append(lines, "assumes: "+text)
	}
	return lines
}

func TestALimitHidesNoDuplicate(t *testing.T) {
	asks := func(who, place string) []string {
		return []string{"asks: Only a limit stops a duplicate: " + who + " when the test made room in " + place +
			". For a verdict, begin with enough for two executions."}
	}
	assumes := func(place string) []string {
		return []string{"assumes: your check for duplicates stopped them, and not a limit of " + place + ". If it has one, begin with enough for two executions"}
	}
	const retry, race = "a retry did the work again", "two duplicates at once both did the work"
	hadRoom := []string{"done: duplicates with room left in titles.copies"}
	copies := duty.Stock{Place: "titles.copies", Counted: true}
	rarity := duty.Stock{Place: "rarities.copies", SendsOne: true}
	guess := duty.Stock{Unproven: true}
	for name, c := range map[string]struct {
		library *library
		stock   duty.Stock
		want    []string
	}{
		"a stock stops the retry":      {lastCopies(never), copies, asks(retry, "titles.copies")},
		"a stock hides a race":         {lastCopies(beforeLock), copies, asks(race, "titles.copies")},
		"a stock and a known holder":   {lastCopies(underLock), copies, append(hadRoom, assumes("holds")...)},
		"a counter stops the retry":    {lastPlace(never), guess, asks(retry, "courses.taken")},
		"a counter and a known holder": {lastPlace(underLock), guess, assumes("holds")},
		"rows stop the retry":          {lastGuest(never), guess, asks(retry, "guests")},
		"rows hide a race":             {lastGuest(beforeLock), guess, asks(race, "guests")},
		"rows and a known guest":       {lastGuest(underLock), guess, assumes("guests")},
		"an array stops the retry":     {lastMember(never), guess, asks(retry, "the length of circles.members")},
		"an array and a known member":  {lastMember(underLock), guess, nil},
		"an array that runs empty":     {lastCode(), guess, asks(retry, "the length of circles.shelf")},
		"a pool stops the retry":       {lastCarrel(never, "floor", 1), guess, asks(retry, "the pool of carrels")},
		"a pool and a known holder":    {lastCarrel(underLock, "floor", 1), guess, nil},
		"a named row is no pool":       {lastCarrel(never, "id", 1), guess, nil},
		"a pool of one row":            {lastCarrel(never, "floor", 2), guess, assumes("the pool of carrels")},
		"an amount shows a stock":      {lastRarity(`{"branch": 1, "n_id": 1}`), rarity, asks(retry, "rarities.copies")},
		"a reference leaves a flag": {lastRarity(`{"branch": 1}`), rarity, []string{
			"done: duplicates with room left in rarities.copies",
			"assumes: rarities.copies never has room for a second execution: " + retry + " when the test made room in rarities.copies",
		}},
	} {
		t.Run(name, func(t *testing.T) {
			got := limitLines(c.stock, c.library.compete(t, Options{Stock: c.stock, Usage: c.library.usage()}))
			if !slices.Equal(got, c.want) {
				t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(c.want, "\n"))
			}
		})
	}
}
