package quick

import (
	"cmp"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"time"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/store/memory"
)

// course books seats up to a limit. Each booking replaces the token in the table guards, and begins again if another
// booking has done so meanwhile.
type course struct {
	rows    *memory.Client
	seats   seats
	room    int // at the start
	refusal int // the status for a full course. With 201, the course notes the guest, and gives no seat
	byJob   bool
	mistake string
}

// The mistakes of a course.
const (
	checksOnce   = "checks-once"   // a booking that begins again trusts its first look for a free seat
	forgetsGuest = "forgets-guest" // only a full course stops a duplicate
	looksLate    = "looks-late"    // a full course also refuses a guest who has a seat
)

// note is a row of the table known.
var note = map[string]bool{"booked": true}

// seatRow is a row of the table seats. Each kind of limit uses one of its fields.
type seatRow struct {
	Left   *int           `json:"left,omitempty"`
	Hall   map[string]int `json:"hall,omitempty"`
	Guest  string         `json:"guest,omitempty"`
	Guests []string       `json:"guests,omitempty"`
	State  string         `json:"state,omitempty"`
}

type seatRows = map[string]seatRow

// seats is one way to store the seats. Two of them are taken from the start.
type seats struct {
	seed func(room int) seatRows
	find func(rows seatRows, room int) (id string, free bool)
	take func(seatRow) seatRow // without a name, since jobs run in any order
}

var kindsOfSeats = map[string]seats{
	"number": {
		func(room int) seatRows { return seatRows{"a": {Left: new(2 * room)}} },
		func(rows seatRows, _ int) (string, bool) { return "a", *rows["a"].Left >= 2 },
		func(row seatRow) seatRow { return seatRow{Left: new(*row.Left - 2)} },
	},
	"json": {
		func(int) seatRows { return seatRows{"a": {Hall: map[string]int{"taken": 2}}} },
		func(rows seatRows, room int) (string, bool) { return "a", rows["a"].Hall["taken"] < 2+room },
		func(row seatRow) seatRow {
			return seatRow{Hall: map[string]int{"taken": row.Hall["taken"] + 1}}
		},
	},
	"rows": {
		func(int) seatRows { return seatRows{"a": {Guest: "first"}, "b": {Guest: "second"}} },
		func(rows seatRows, room int) (string, bool) { return rand.Text(), len(rows) < 2+room },
		func(seatRow) seatRow { return seatRow{Guest: "further"} },
	},
	"array": {
		func(int) seatRows { return seatRows{"a": {Guests: []string{"first", "second"}}} },
		func(rows seatRows, room int) (string, bool) { return "a", len(rows["a"].Guests) < 2+room },
		func(row seatRow) seatRow { return seatRow{Guests: append(row.Guests, "further")} },
	},
	"pool": {seedPool, findInPool, func(seatRow) seatRow { return seatRow{State: "taken"} }},
}

func seedPool(room int) seatRows {
	rows := seatRows{"a": {State: "taken"}, "b": {State: "taken"}}
	for n := range room {
		rows[fmt.Sprint("c", n)] = seatRow{State: "free"}
	}
	return rows
}

func findInPool(rows seatRows, _ int) (id string, free bool) {
	for _, id := range slices.Sorted(maps.Keys(rows)) {
		if rows[id].State == "free" {
			return id, true
		}
	}
	return "", false
}

// openCourse does nothing unless the variable SEATS names a kind of limit.
func openCourse(rows *memory.Client, mistake string) *course {
	c := &course{rows: rows, seats: kindsOfSeats[os.Getenv("SEATS")], byJob: os.Getenv("RACERS") == "jobs", mistake: mistake}
	if c.seats.seed == nil {
		return c
	}
	c.room, _ = strconv.Atoi(os.Getenv("ROOM"))
	c.refusal, _ = strconv.Atoi(os.Getenv("REFUSAL"))
	seed := []memory.Command{command(memory.Insert, "guards", "a", struct{}{})} // it refuses a second seed
	for id, row := range c.seats.seed(c.room) {
		seed = append(seed, command(memory.Put, "seats", id, row))
	}
	_, err := rows.Do(seed...)
	if err != nil {
		panic(err)
	}
	if c.byJob {
		go c.seatForever()
	}
	return c
}

func (c *course) book(r *http.Request, body []byte) (int, any, error) {
	guest := cmp.Or(r.Header.Get("Idempotency-Key"), gjson.GetBytes(body, "guest").Str, "third")
	if c.byJob {
		row := seatRow{Guest: guest}
		_, err := c.rows.Do(command(memory.Insert, "wishes", guest, row), command(memory.Insert, "outbox", guest, row))
		return http.StatusCreated, "noted", err
	}
	seated, err := c.seat(guest)
	if !seated && c.refusal == http.StatusCreated {
		_, err = c.rows.Do(command(memory.Put, "known", guest, note))
	} else if !seated {
		return c.refusal, map[string]string{"error": "the course is full"}, err
	}
	return http.StatusCreated, map[string]string{"guest": guest}, err
}

func (c *course) seatForever() {
	for range time.Tick(10 * time.Millisecond) {
		var next seatRow
		reply, err := c.rows.Do(command(memory.First, "outbox", "", nil))
		if err != nil || json.Unmarshal(reply.Found, &next) != nil {
			continue
		}
		reply, err = c.rows.Do(command(memory.Delete, "outbox", next.Guest, nil))
		if err == nil && !reply.Refused {
			_, _ = c.seat(next.Guest) // no test of a course causes faults
		}
	}
}

func (c *course) knows(guest string) (bool, error) {
	if c.byJob || c.mistake == forgetsGuest { // a guest gets only one job
		return false, nil
	}
	reply, err := c.rows.Do(command(memory.Get, "known", guest, nil))
	return reply.Found != nil, err
}

func (c *course) seat(guest string) (seated bool, _ error) {
	var id string
	var free bool
	for try := range 100 {
		var rows seatRows
		guard, errOfGuard := c.rows.Do(command(memory.Get, "guards", "a", nil))
		all, errOfSeats := c.rows.Do(command(memory.All, "seats", "", nil))
		known, errOfGuest := c.knows(guest)
		err := errors.Join(errOfGuard, errOfSeats, errOfGuest, json.Unmarshal(all.Found, &rows))
		if err != nil {
			return true, err
		}
		if known {
			_, free = c.seats.find(rows, c.room)
			return free || c.mistake != looksLate, nil
		}
		if try == 0 || c.mistake != checksOnce {
			id, free = c.seats.find(rows, c.room)
		}
		if !free {
			return false, nil
		}
		swap := command(memory.Put, "guards", "a", map[string]string{"token": rand.Text()})
		swap.Was = guard.Found
		take := command(memory.Put, "seats", id, c.seats.take(rows[id]))
		reply, err := c.rows.Do(swap, take, command(memory.Put, "known", guest, note))
		if err != nil || !reply.Refused {
			return true, err
		}
	}
	return false, errors.New("too many guests at once")
}
