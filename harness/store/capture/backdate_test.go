//go:build live

package capture_test

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// leaseOf takes all times of a new row for a lease. They must lie in the hour from 12:00, or be seconds that end in 7200.
func leaseOf(c effect.Change) effect.Lease {
	lease, back := effect.Lease{Table: c.Table}, strings.NewReplacer("12:", "11:", "7200", "3600")
	gjson.ParseBytes(c.New).ForEach(func(column, value gjson.Result) bool {
		if earlier := back.Replace(value.Raw); earlier != value.Raw {
			lease.Times = append(lease.Times, effect.LeaseTime{Column: column.Str, Is: value.Raw, Earlier: earlier})
		}
		return true
	})
	return lease
}

// expectBackdated sets back the times of a new row, and then lets the service touch that row.
func expectBackdated(t *testing.T, r recorder, times int, touch func()) {
	t.Helper()
	lease := leaseOf(r.read()[0])
	check(t, r.Backdate(t.Context(), lease))
	touch()
	changes := r.read()
	for _, c := range changes {
		if c.Table != lease.Table || c.Row != "1" {
			t.Errorf("another row has changed: %+v", c)
		}
	}
	for _, time := range lease.Times {
		if got := gjson.GetBytes(changes[len(changes)-1].New, time.Column).Raw; got != time.Earlier {
			t.Errorf("%s is %s, want %s", time.Column, got, time.Earlier)
		}
	}
	if len(lease.Times) != times {
		t.Errorf("the row has these times: %v", lease.Times)
	}
}

func TestALeaseIsSetBackInEachKindOfColumn(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, kind effect.Store) {
		if o.ReadOnly {
			db.do(`CREATE TABLE jobs (id int PRIMARY KEY, seconds bigint)`)
			r := record(t, o)
			db.do(`INSERT INTO jobs VALUES (1, 1900007200)`)
			check(t, r.Backdate(t.Context(), leaseOf(r.read()[0])))
			r.expect()
			return
		}
		types, zone := "zoned timestamptz, plain timestamp", "SET timezone = 'UTC'"
		if kind == effect.MySQL {
			types, zone = "zoned timestamp(6) NULL, plain datetime(6)", "SET time_zone = '+00:00'"
		}
		db.do(zone)
		db.do(`CREATE TABLE jobs (id int PRIMARY KEY, ` + types + `, written varchar(40), seconds bigint, tries int)`)
		r := record(t, o)
		const at = `'2030-01-02 12:30:00.25', `
		db.do(`INSERT INTO jobs VALUES (1, ` + at + at + at + `1900007200, 0), (2, ` + at + at + at + `1900007201, 0)`)
		expectBackdated(t, r, 4, func() { db.do(`UPDATE jobs SET tries = 1 WHERE id = 1`) })
	})
}

func TestSettingALeaseBackRunsNoTriggerOfTheService(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, kind effect.Store) {
		db.do(`CREATE TABLE jobs (id int PRIMARY KEY, seconds bigint)`)
		db.do(`CREATE TABLE history (id int)`)
		trigger := `INSERT INTO history VALUES (1)`
		if kind == effect.Postgres {
			db.do(`CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN ` + trigger + `; RETURN NULL; END'`)
			trigger = `EXECUTE FUNCTION note()`
		}
		db.do(`CREATE TRIGGER noted AFTER UPDATE ON jobs FOR EACH ROW ` + trigger)
		r := record(t, o)
		db.do(`INSERT INTO jobs VALUES (1, 1900007200)`)
		if err := r.Backdate(t.Context(), leaseOf(r.read()[0])); (err != nil) != (kind == effect.MySQL && !o.ReadOnly) {
			t.Errorf("the error is %v", err)
		}
		for _, c := range r.read() {
			if c.Table != "jobs" {
				t.Errorf("the trigger has written %+v", c)
			}
		}
	})
}

func TestEmptyingATableKeepsTheRowsThatReferToIt(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE seats (id int PRIMARY KEY)`)
		db.do(`CREATE TABLE tickets (seat int PRIMARY KEY, FOREIGN KEY (seat) REFERENCES seats (id) ON DELETE CASCADE)`)
		db.do(`INSERT INTO seats VALUES (1), (2)`)
		db.do(`INSERT INTO tickets VALUES (1)`)
		r := record(t, o)
		check(t, r.Empty(t.Context(), "seats", nil))
		if o.ReadOnly {
			r.expect()
			return
		}
		db.do(`INSERT INTO seats VALUES (1), (2)`)
		r.read()
		db.do(`UPDATE tickets SET seat = 2`)
		if len(r.read()) == 0 {
			t.Error("the ticket is gone")
		}
	})
}

func TestALargeTableLosesOnlyTheRowsLikeANewOne(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE seats (id int PRIMARY KEY, hall varchar(9), price int)`)
		rows := []string{`(0, 'small', 5)`}
		for id := range capture.MostEmptied + 1 {
			rows = append(rows, fmt.Sprintf(`(%d, 'large', 5)`, id+1))
		}
		db.do(`INSERT INTO seats VALUES ` + strings.Join(rows, ", "))
		r := record(t, o)
		check(t, r.Empty(t.Context(), "seats", []byte(`{"id": -1, "hall": "small", "price": 5}`)))
		if o.ReadOnly {
			r.expect()
			return
		}
		r.read()
		db.do(`UPDATE seats SET price = 6 WHERE id < 2`)
		changes := r.read()
		if len(changes) != 1 || changes[0].Row != "1" {
			t.Errorf("the first two seats had the changes %+v", changes)
		}
	})
}

func TestEditsMakeRoomInAPoolAndInAnArray(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE seats (id int PRIMARY KEY, code int UNIQUE, hall int, holder varchar(9), list varchar(40), UNIQUE (hall, id))`)
		rows := []string{`(900, 900, 1, NULL, '{"a":["x1"]}')`, `(901, 901, 1, 'bob', '')`}
		for id := range 2 * capture.MostReopened {
			rows = append(rows, fmt.Sprintf(`(%d, %[1]d, 2, 'eve', '')`, id))
		}
		db.do(`INSERT INTO seats VALUES ` + strings.Join(rows, ", "))
		r := record(t, o)
		row := capture.Group{Table: "seats", Row: []byte(`{"id": 900, "hall": 1, "holder": null, "list": "{\"a\":[\"x1\"]}"}`), By: []string{"id"}}
		check(t, r.Apply(t.Context(), capture.Reopen{Group: row, Columns: []string{"holder"}}))
		check(t, r.Apply(t.Context(), capture.Resize{Group: row, Path: []string{"list", "a"}, Length: 2}))
		check(t, r.Apply(t.Context(), capture.Rename{Group: row, Column: "id"}))
		if o.ReadOnly {
			r.expect()
			return
		}
		for where, want := range map[string]int{
			`holder IS NULL`: capture.MostReopened, `holder IS NULL AND hall = 1`: 2, `id > 901 AND list = '{"a":["x1","x6"]}'`: 1,
		} {
			if got := db.number(`SELECT count(*) FROM seats WHERE ` + where); got != want {
				t.Errorf("%d rows have %s, want %d", got, where, want)
			}
		}
		unique, err := r.UniqueColumns(t.Context(), "seats")
		slices.Sort(unique)
		if err != nil || !slices.Equal(unique, []string{"code", "id"}) {
			t.Errorf("the unique columns are %q (%v)", unique, err)
		}
	})
}

func TestNumbersOfOneRowAreSetTogetherAlsoInsideJSON(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE piles (id int PRIMARY KEY, spare int, used int, doc json, note varchar(40), CHECK (spare + used = 9))`)
		r := record(t, o)
		db.do(`INSERT INTO piles VALUES (1, 8, 1, '{"left": 7, "most": 9}', '{"left":"7"}')`)
		row := capture.Group{Table: "piles", Row: r.read()[0].New, By: []string{"id"}}
		want := map[string]float64{"spare": 2, "used": 7, "doc.left": 3, "doc.most": 4, "note.left": 5}
		var edits []capture.Edit
		for path, n := range want {
			edits = capture.Join(edits, capture.Set{Group: row, Numbers: map[string]float64{path: n}})
		}
		for _, edit := range edits {
			check(t, r.Apply(t.Context(), edit))
		}
		if o.ReadOnly {
			r.expect()
			return
		}
		r.read()
		db.do(`DELETE FROM piles`)
		want["id"] = 1
		if got := delta.Numbers(r.read()[0].Old); !maps.Equal(got, want) {
			t.Errorf("the row has %v, want %v", got, want)
		}
	})
}

func TestASampleBeginsWithTheRowsThatAreMostAlike(t *testing.T) {
	inSQL(t, func(t *testing.T, db session, o setup, _ effect.Store) {
		db.do(`CREATE TABLE purses (id int PRIMARY KEY, owner varchar(9), currency varchar(9))`)
		db.do(`INSERT INTO purses VALUES (1, 'ann', 'usd'), (2, NULL, 'eur'), (3, 'eve', 'eur'), (4, 'bob', 'eur')`)
		all := capture.Group{Table: "purses", Row: []byte(`{"id": 3, "owner": "eve", "currency": "eur"}`)}
		want := []string{"eve", "bob", "ann"}
		if o.ReadOnly {
			want = nil
		}
		got, err := record(t, o).Sample(t.Context(), capture.Sample{Group: all, Column: "owner"})
		if err != nil || !slices.Equal(got, want) {
			t.Errorf("got %q (%v), want %q", got, err, want)
		}
	})
}
