//go:build live

package explore_test

import (
	"testing"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
)

// A rule that was broken is judged again as soon as its rows are gone, for example because a setup request removes them. Until then nobody is accused of them.
func TestABrokenRuleIsJudgedAgainWhenItHolds(t *testing.T) {
	if err := cluster(t).CreateDatabase(t.Context(), "judged"); err != nil {
		t.Fatal(err)
	}
	dsn := cluster(t).DSN("judged")
	conn, err := pgx.Connect(t.Context(), dsn)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(t.Context())
	judge := &explore.Judge{DSN: dsn, Always: []evidence.AlwaysQuery{{Name: "empty", SQL: "SELECT id FROM faults"}}}
	defer judge.Close(t.Context())
	for i, step := range []struct {
		sql  string
		want bool
	}{
		{"CREATE TABLE faults (id int)", false},
		{"INSERT INTO faults VALUES (1)", true},
		{"INSERT INTO faults VALUES (2)", false},
		{"DELETE FROM faults", false},
		{"INSERT INTO faults VALUES (3)", true},
	} {
		if _, err := conn.Exec(t.Context(), step.sql); err != nil {
			t.Fatal(err)
		}
		outcome, err := judge.Case(t.Context(), explore.Case{Key: "k"}, nil, explore.SideEffects{})
		if err != nil {
			t.Fatal(err)
		}
		if got := outcome.Breaks("always"); got != step.want {
			t.Errorf("step %d, %s: accused %v, want %v", i, step.sql, got, step.want)
		}
		if err := judge.JudgeAgain(t.Context()); err != nil {
			t.Fatal(err)
		}
	}
}
