package explore

import (
	"fmt"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/base/redact"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

func TestAnUpdateWritesItsConstantsAndParameters(t *testing.T) {
	for sql, want := range map[string]string{
		"UPDATE accounts SET cents = $2 WHERE owner = $1":                  "[{cents 95}]",
		`UPDATE "a" SET "a"."state" = 'paid', n = f(1, m = 2) /* x = 1 */`: "[{state paid}]",
		"UPDATE a SET note = 'x, n = 3', `m` = 4, o = $9;":                 "[{note } {m 4}]",
		"UPDATE accounts SET cents = cents - $2":                           "[]",
		"UPDATE a SET n = 1; UPDATE b SET n = 2":                           "[]",
		"SELECT n FROM a WHERE m = 1 FOR UPDATE":                           "[]",
	} {
		if got := fmt.Sprint(assigned(sql, []string{"ann", "95"})); got != want {
			t.Errorf("%s: %s", sql, got)
		}
	}
}

func TestAScheduleKeepsNoSecretOfARow(t *testing.T) {
	var row []wire.Value
	for _, pair := range [][2]string{{"exists", "false"}, {"key", "9f8a7b6c"}, {"card", "4242424242424242"}, {"pin", "1234"}} {
		row = append(row, wire.Value{Column: pair[0], Text: pair[1]})
	}
	read := redact.Value(redact.New(), withValues(schedule.Ended{Rows: 1}, "", row, nil)).Read
	if got := fmt.Sprint(*read); !strings.HasPrefix(got, "{[exists pin] [[false redacted-") {
		t.Error(got)
	}
}
