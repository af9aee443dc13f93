package statement

import (
	"slices"
	"testing"
)

func TestWritesAreFoundInClausesFunctionsAndTriggers(t *testing.T) {
	plpgsql := func(body string) []*function { return []*function{{language: "plpgsql", body: body}} }
	c := Catalog{deferred: []trigger{{"checks", "check"}, {"pays", "outer"}}, functions: map[string][]*function{
		"pay":    plpgsql(`BEGIN UPDATE wallets SET n = 1; END`),
		"outer":  plpgsql(`BEGIN PERFORM pay(); END`),
		"check":  plpgsql(`BEGIN PERFORM 1 FROM a FOR UPDATE; PERFORM check(); RAISE 'no insert'; END`),
		"python": {{language: "plpython3u"}},
		"digest": {{language: "c", trusted: true}},
	}}
	for _, test := range []struct {
		sql, tag string
		want     bool
	}{
		{`UPDATE a SET n = 1`, "UPDATE 1", true},
		{`UPDATE a SET n = 1`, "UPDATE 0", false},
		{`SELECT * FROM a FOR UPDATE`, "SELECT 1", false},
		{`WITH x AS (DELETE FROM a RETURNING n) INSERT INTO b SELECT n FROM x WHERE false`, "INSERT 0 0", true},
		{`SELECT public.outer($1)`, "SELECT 1", true},
		{`SELECT python()`, "SELECT 1", true},
		{`SELECT check(), digest('pay()'), now()`, "SELECT 1", false},
		{`SELECT pg_notify('a', '')`, "SELECT 1", true},
		{`CALL p()`, "CALL", true},
		{`SELECT pay(); ROLLBACK`, "ROLLBACK", false},
	} {
		if got := c.Wrote(test.sql, test.tag); got != test.want {
			t.Errorf("%s, answered %s: wrote is %t", test.sql, test.tag, got)
		}
	}
	if got := c.DeferredTriggers(); !slices.Equal(got, []DeferredTrigger{{"checks", false}, {"pays", true}}) {
		t.Errorf("deferred triggers: %+v", got)
	}
}
