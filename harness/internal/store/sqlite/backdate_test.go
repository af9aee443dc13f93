package sqlite

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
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
