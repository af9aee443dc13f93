package sqlite

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

func TestALeaseIsSetBackWithoutTheTriggersOfTheService(t *testing.T) {
	s, exec := open(t, "wal")
	exec(`CREATE TABLE jobs (id INTEGER PRIMARY KEY, at, until); CREATE TABLE history (id);
		CREATE TRIGGER noted AFTER UPDATE ON jobs BEGIN INSERT INTO history VALUES (1); END;
		INSERT INTO jobs VALUES (1, '2030-01-02 12:30:00', 1900007200), (2, '2030-01-02 12:30:00', 1900007201)`)
	if _, err := s.Changes(t.Context()); err != nil {
		t.Fatal(err)
	}
	if err := s.(capture.Backdater).Backdate(t.Context(), effect.Lease{Table: "jobs", Times: []effect.LeaseTime{
		{Column: "at", Is: `"2030-01-02 12:30:00"`, Earlier: `"2030-01-02 11:30:00"`}, {Column: "until", Is: "1900007200", Earlier: "1900003600"},
	}}); err != nil {
		t.Fatal(err)
	}
	expect(t, s, `jobs 1: {"at":"2030-01-02 12:30:00","id":1,"until":1900007200} > {"at":"2030-01-02 11:30:00","id":1,"until":1900003600}`)
}

func TestEditsMakeRoomInAPoolAndInAnArray(t *testing.T) {
	s, exec := open(t, "wal")
	exec(`CREATE TABLE seats (id INTEGER PRIMARY KEY, list UNIQUE, taken); INSERT INTO seats VALUES (1, '[7,8]', 0), (2, '', 1)`)
	_, err := s.Changes(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	row := capture.Group{Table: "seats", Row: []byte(`{"id":1,"list":"[7,8]","taken":0}`), By: []string{"id"}}
	for want, edit := range map[string]capture.Edit{
		`seats 2: {"id":2,"list":"","taken":1} > {"id":2,"list":"","taken":0}`:         capture.Reopen{Group: row, Columns: []string{"taken"}},
		`seats 1: {"id":1,"list":"[7,8]","taken":0} > {"id":1,"list":"[7]","taken":0}`: capture.Resize{Group: row, Path: []string{"list"}, Length: 1},
	} {
		err = s.(capture.Backdater).Apply(t.Context(), edit)
		if err != nil {
			t.Fatal(err)
		}
		expect(t, s, want)
	}
	unique, err := s.(capture.Backdater).UniqueColumns(t.Context(), "seats")
	if err != nil || len(unique) != 1 || unique[0] != "list" {
		t.Errorf("the unique columns are %q (%v)", unique, err)
	}
}
