//go:build live

package live

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// What each request does again is found, also where no number of the database shows it.
func TestWhatARepeatedOrRefusedRequestChangesIsFound(t *testing.T) {
	t.Parallel()
	const tables = `
    CREATE TABLE plans (name text PRIMARY KEY, ends_at timestamptz, seen_at timestamptz, wallet jsonb, points text, last_payment_id text);
    INSERT INTO plans VALUES ('ann', '2030-03-01', now(), '{"coins": {"gold": 500}, "visits": 3, "updated": "2026-01-01T00:00:00Z"}', '70.50', '5');
    CREATE TABLE parcels (id serial PRIMARY KEY, label text);
    CREATE TABLE "RequestLog" (id serial PRIMARY KEY, path text);
    ALTER TABLE seats ADD buyer text;
    CREATE TABLE members (name text PRIMARY KEY, term interval, stay daterange, seats text[], calls int, requests int);
    INSERT INTO members VALUES ('ann', '30 days', '[2026-01-01,2026-02-01)', '{A1}', 100, 0);
    CREATE TABLE stock (item text PRIMARY KEY, pieces int);
    INSERT INTO stock VALUES ('book', 1000);
request:`
	each := func(sql string) string { return `env: {EACH: "` + sql + `", ` }
	refuses := func(sql string) string { return `env: {REFUSE: "` + sql + `", ` }
	for name, c := range map[string]struct {
		env  string
		exit int
		says string
	}{
		"a subscription":       {each("UPDATE plans SET ends_at = ends_at + interval '1 month'"), verdict.ExitViolated, "plans.ends_at moved by 3"},
		"a number in JSON":     {each(`UPDATE plans SET wallet = jsonb_set(wallet, '{coins,gold}', ((wallet->'coins'->>'gold')::int - 20)::text::jsonb)`), verdict.ExitViolated, "plans.wallet.coins.gold changed by -20 once more"},
		"a number in a text":   {each("UPDATE plans SET points = (points::numeric + 2.5)::text"), verdict.ExitViolated, "plans.points changed by 2.5 once more"},
		"a seat":               {each("UPDATE seats SET sold = true, buyer = 'ann' WHERE number = (SELECT min(number) FROM seats WHERE NOT sold)"), verdict.ExitInconclusive, "another row of seats.buyer was changed"},
		"a code":               {each("DELETE FROM seats WHERE number = (SELECT min(number) FROM seats)"), verdict.ExitInconclusive, "another row of seats was deleted"},
		"a term":               {each("UPDATE members SET term = term + interval '30 days'"), verdict.ExitViolated, "members.term moved by 30 days"},
		"a stay":               {each("UPDATE members SET stay = daterange(lower(stay), upper(stay) + 7)"), verdict.ExitViolated, "members.stay.upper moved by 7 days"},
		"a list":               {each("UPDATE members SET seats = seats || 'B2'::text"), verdict.ExitInconclusive, "members.seats.length changed by 1"},
		"calls":                {each("UPDATE members SET calls = calls + 100"), verdict.ExitViolated, "members.calls changed by 100"},
		"a seat of refused":    {refuses("UPDATE seats SET sold = true WHERE number = (SELECT min(number) FROM seats WHERE NOT sold)"), verdict.ExitInconclusive, "refused, and each of them still changed another row of seats.sold"},
		"a parcel":             {each("INSERT INTO parcels (label) VALUES ('to Ann')"), verdict.ExitInconclusive, "another row in parcels, as the first time"},
		"stock of refused":     {refuses("UPDATE stock SET pieces = pieces - 5"), verdict.ExitViolated, "refused, and each of them still changed stock.pieces by -5"},
		"one piece of refused": {refuses("UPDATE stock SET pieces = pieces - 1"), verdict.ExitInconclusive, "refused, and each of them still changed stock.pieces by -1"},
		"times, counts, logs": {each(`INSERT INTO \"RequestLog\" (path) VALUES ('/payments'); UPDATE members SET requests = requests + 1; UPDATE plans SET seen_at = now() + interval '30 days', last_payment_id = (SELECT coalesce(max(id), 0) FROM payments), ` +
			`wallet = wallet || jsonb_build_object('visits', (wallet->>'visits')::int + 1, 'updated', now())`), verdict.ExitInconclusive, "not_compared: [RequestLog]"},
		"times alone": {each(`UPDATE plans SET seen_at = now() + interval '30 days', wallet = wallet || jsonb_build_object('updated', now())`), verdict.ExitHeld, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "env: {", c.env, "\nrequest:", tables, "key: {in: body", "refused_body: '{\"cents\": -1}'\nkey: {in: body")
			run := storm(t, service, "answers")
			said := strings.Join(run.Verdict.Doubts, "\n")
			for _, f := range run.Verdict.Findings {
				said += "\n" + f.Why
				for _, v := range f.Violations {
					said += "\n" + f.Invariant + ": " + v.Sentence
				}
			}
			if got := run.Verdict.Exit(); got != c.exit || !strings.Contains(said, c.says) {
				t.Errorf("exit code %d, want %d and %q: %s", got, c.exit, c.says, said)
			}
		})
	}
}

// Each run has a server of its own then: the roles of the first would be in the way of the second.
func TestASchemaMayCreateRoles(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "CREATE TABLE accounts", "CREATE ROLE clerk;\n    CREATE TABLE accounts")
	for range 2 {
		if run := storm(t, service, "answers"); run.Verdict.Exit() != verdict.ExitHeld {
			t.Errorf("%+v", run.Verdict.Doubts)
		}
	}
}
