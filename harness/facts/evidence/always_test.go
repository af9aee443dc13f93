//go:build live

package evidence

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestQueriesThatMustReturnNoRowKeepTheirFirstRows(t *testing.T) {
	dsn := database(t, "CREATE TABLE accounts (id int, balance int)", "INSERT INTO accounts SELECT n, nullif(-n, -1) FROM generate_series(1, 12) AS n")
	list, err := ReadAlways(t.Context(), dsn, []AlwaysQuery{
		{"fails", "SELECT 1 / (balance + 2) FROM accounts"},
		{"holds", "SELECT * FROM accounts WHERE balance > 0;"},
		{"broken", "SELECT * FROM accounts ORDER BY id"},
	})
	if err != nil {
		t.Fatal(err)
	}
	if !strings.Contains(list[0].Failed, "division by zero") || list[1].Failed != "" || list[1].Count != 0 {
		t.Errorf("%+v", list[:2])
	}
	broken := list[2]
	if broken.Count != 12 || len(broken.Rows) != shownAlways || broken.First() != "id 1, balance NULL" {
		t.Errorf("%+v", broken)
	}
	if diff := cmp.Diff([]string{"2", "-2"}, broken.Rows[1]); diff != "" {
		t.Error(diff)
	}
}

func TestAQueryThatTheDatabaseRefusesIsNamed(t *testing.T) {
	for sql, want := range map[string]string{"SELECT * FROM acounts": "does not exist", "DELETE FROM accounts": "read-only"} {
		list, err := ReadAlways(t.Context(), database(t, "CREATE TABLE accounts (id int)"), []AlwaysQuery{{"mine", sql}})
		refused := errors.Is(err, ErrQuery) && strings.HasPrefix(err.Error(), "read evidence: always.mine: ") && strings.Contains(err.Error(), want)
		if !refused && (err != nil || !strings.Contains(list[0].Failed, want)) {
			t.Errorf("%s: %v, %+v", sql, err, list)
		}
	}
}
