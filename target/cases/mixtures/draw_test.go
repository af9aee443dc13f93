package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

// mistake is what a run must find, at the route that has it.
type mistake struct {
	name    string
	roles   []string // of the routes that can have it
	outside bool     // it needs a claim outside the transaction
	check   string   // that fails
	harms   []string // one of which it names; ${rows} is the table of the route
}

var (
	moving   = []string{"order", "deposit", "cancel"}
	withBody = []string{"order", "deposit"}
	doubled  = []string{"doubled ${rows}", "doubled ${accounts}.${balance}"}
)

var mistakes = []mistake{
	{"check-then-insert", moving, false, "at-most-once", doubled},
	{"unguarded", moving, false, "at-most-once", doubled},
	{"debit-before-claim", withBody, false, "at-most-once", []string{"doubled ${accounts}.${balance}"}},
	{"replay-audited-as-order", moving, false, "at-most-once", []string{"doubled ${audit}"}},
	{"loser-audits", moving, true, "at-most-once", []string{"doubled ${audit}"}},
	{"fails-open", moving, true, "", append([]string{"fail-closed"}, doubled...)},
	{"hash-of-names", withBody, false, "mismatch-rejected", nil},
	{"shared-variable", withBody, false, "", []string{"wrong ${rows}.${reference}", "doubled ${rows}"}},
	{"skips-when-busy", moving, false, "acked-durable", []string{"lost ${rows}", "lost ${accounts}.${balance}"}},
	{"lost-update", moving, false, "", []string{"lost ${accounts}.${balance}", "doubled ${accounts}.${balance}"}},
	{"audit-after-commit", moving, true, "acked-durable", []string{"lost ${audit}"}},
	{"complete-after-commit", moving, true, "executed-not-refused", nil},
}

// draw makes the n-th mixture of a seed. Each third one is correct, and the others take the mistakes in turn.
func draw(seed uint64, n int) (Mixture, mistake) {
	r := rand.New(rand.NewPCG(seed, uint64(n)))
	flip := func() bool { return r.IntN(2) == 0 }
	word := func() string {
		const consonants, vowels = "bdfgklmnprstvz", "aeiou"
		var b []byte
		for range 4 {
			b = append(b, consonants[r.IntN(len(consonants))], vowels[r.IntN(len(vowels))])
		}
		return string(b)
	}
	m := Mixture{
		KeyInRows: flip(), IDInAnswers: flip(), UUIDs: flip(), Reference: flip(), ClaimInside: flip(),
		AuditKind: []string{"text", "number", "enum"}[r.IntN(3)], Names: map[string]string{},
	}
	for _, role := range strings.Fields("orders deposits billings accounts audit keys user key amount balance reference state kind subject") {
		m.Names[role] = word()
	}
	for _, kind := range kinds {
		m.Names[kind+"_kind"] = word()
	}
	var wrong mistake
	if n%3 != 0 {
		wrong = mistakes[(n-n/3-1)%len(mistakes)]
		m.Mistake, m.At = wrong.name, wrong.roles[r.IntN(len(wrong.roles))]
		m.ClaimInside = m.ClaimInside && !wrong.outside
		m.Reference = m.Reference || wrong.name == "shared-variable"
		m.Names["rows"] = m.Names[strings.Replace(m.At, "cancel", "order", 1)+"s"]
	}
	for _, role := range kinds[:4] {
		if flip() || role == "order" || role == m.At {
			m.Routes = append(m.Routes, Route{Role: role, Name: word(), FailsOpen: role == "billing"})
		}
	}
	r.Shuffle(len(m.Routes), func(i, j int) { m.Routes[i], m.Routes[j] = m.Routes[j], m.Routes[i] })
	return m, wrong
}

func (m Mixture) route(role string) (r Route, found bool) {
	at := slices.IndexFunc(m.Routes, func(r Route) bool { return r.Role == role })
	if at < 0 {
		return r, false
	}
	return m.Routes[at], true
}

func (m Mixture) schema() string {
	id, kind, labels := "bigserial", map[string]string{"text": "text", "number": "smallint", "enum": "kinds"}[m.AuditKind], []string{}
	if m.UUIDs {
		id = "uuid DEFAULT gen_random_uuid()"
	}
	for _, kind := range kinds {
		labels = append(labels, "'${"+kind+"_kind}'")
	}
	sql := "CREATE TYPE kinds AS ENUM (" + strings.Join(labels, ", ") + `);
CREATE TABLE ${accounts} (${user} text PRIMARY KEY, ${balance} bigint NOT NULL DEFAULT 100000000);
INSERT INTO ${accounts} VALUES ('ann'), ('ben'), ('cy');
CREATE TABLE ${audit} (id bigserial PRIMARY KEY, ${user} text NOT NULL, ${kind} ` + kind + ` NOT NULL, ${subject} text, at timestamptz DEFAULT now());
CREATE TABLE ${keys} (id bigserial PRIMARY KEY, ${key} text, ${user} text, scope text, hash text, code smallint, answer jsonb,
  status text DEFAULT 'in_flight', locked_at timestamptz DEFAULT now(), UNIQUE (${key}, ${user}, scope));
`
	for _, table := range []string{"orders", "deposits", "billings"} {
		sql += "CREATE TABLE ${" + table + "} (id " + id +
			" PRIMARY KEY, ${user} text, ${amount} int, ${reference} text, ${key} text, ${state} text DEFAULT 'open', at timestamptz DEFAULT now());\n"
	}
	return m.fill(sql)
}

// targetFile says nothing about tables: it has the requests, and the profile.
func (m Mixture) targetFile(program string) string {
	config, _ := json.Marshal(m)
	body := func(amount int) string {
		if m.Reference {
			return fmt.Sprintf(`{${amount}: %d, ${reference}: "{{unique}}"}`, amount)
		}
		return fmt.Sprintf("{${amount}: %d}", amount)
	}
	text := fmt.Sprintf("version: 6\nstart:\n  command: [%q]\n  env: {MIXTURE: %q}\n", program, config)
	if !m.ClaimInside {
		text += "  store_env: KEYS_URL\n"
	}
	text += `schema: {file: schema.sql}
users:
  - {name: ann, headers: {X-User: ann}}
  - {name: ben, headers: {X-User: ben}}
  - {name: cy, headers: {X-User: cy}}
contract: {profile: adr0138}
lock_lifetime: 2s
main: ` + m.Routes[0].Name + "\n"
	if _, cancels := m.route("cancel"); cancels {
		order, _ := m.route("order")
		text += "setup:\n  - request: {path: " + order.Pattern() + ", body: {${amount}: 70}}\n    save: {order: id}\n"
	}
	text += "endpoints:\n"
	for i, r := range m.Routes {
		bodies := fmt.Sprintf("body: %s, other_body: %s", body(250+i), body(900+i))
		if r.Role == "cancel" {
			bodies = "body: {}"
		}
		text += fmt.Sprintf("  %s: {path: %q, %s, fails_open: %t}\n", r.Name, strings.Replace(r.Pattern(), "{order}", "{{order}}", 1), bodies, r.FailsOpen)
	}
	return m.fill(text)
}

// recordedFile has no request: client sends each route once.
func (m Mixture) recordedFile(program string) (file, client string) {
	config, _ := json.Marshal(m)
	file = fmt.Sprintf("version: 6\nstart: {command: [%q], env: {MIXTURE: %q}}\nschema: {file: schema.sql}\n", program, config) +
		"record: sh client.sh\ncontract: {profile: adr0138}\n"
	if billing, has := m.route("billing"); has {
		file += "may_fail_open: [POST /" + billing.Name + "]\n"
	}
	client = `set -e
send() { curl -sSf "localhost:$PORT$1" -H "X-User: ann" -H "Idempotency-Key: 00000000-0000-4000-8000-00000000000$2" --json "$3"; }
`
	for i, role := range kinds[:4] {
		r, has := m.route(role)
		body := fmt.Sprintf(`{"${amount}": %d}`, 250+i)
		if m.Reference {
			body = fmt.Sprintf(`{"${amount}": %d, "${reference}": "invoice-of-march-%d"}`, 250+i, i)
		}
		switch {
		case role == "order":
			client += fmt.Sprintf(`order=$(send /%s %d '%s' | sed 's/.*"id":"\{0,1\}\([^",}]*\).*/\1/')`+"\n", r.Name, i, m.fill(body))
		case has && role == "cancel":
			client += fmt.Sprintf("send /%s/$order %d '{}'\n", r.Name, i)
		case has:
			client += fmt.Sprintf("send /%s %d '%s'\n", r.Name, i, m.fill(body))
		}
	}
	return file, client
}

// scenario is the same whatever the mistake is.
func (m Mixture) scenario() string {
	var all, withOther []string
	for _, r := range m.Routes {
		if all = append(all, r.Name+": 1"); r.Role != "cancel" {
			withOther = append(withOther, r.Name+": 1")
		}
	}
	struck := "store"
	if m.ClaimInside {
		struck = "database"
	}
	return fmt.Sprintf(`name: mixture
summary: An outage of the key store, races, and other bodies under one key, on all routes.
workload:
  retries:
    patient: {attempts: 4, backoff: fixed, base: 100ms, cap: 400ms, retry_after: false}
  phases:
    - {name: outage, shape: traffic, loop: open, rate: %[4]d, for: 1200ms, clients: 100, duplicates: 2, retry: patient, mix: {%[2]s}}
    - {name: again, shape: again, of: outage, every: 1, clients: 16, duplicates: 1, retry: patient, mix: {%[2]s}}
    - {name: race, shape: race, clients: 8, keys: %[1]d, duplicates: 3, retry: patient, mix: {%[2]s}}
    - {name: rivals, shape: rivals, clients: 8, keys: %[1]d, duplicates: 2, retry: patient, mix: {%[3]s}}
faults:
  - {kind: path-refuse, at: 500ms, for: 500ms, on: %[5]s}
max_late: 5s
settle: {within: 12s, every: 150ms}
invariants: [at-most-once, acked-durable, executed-not-refused, mismatch-rejected, recovers]
`, 12*len(all), strings.Join(all, ", "), strings.Join(withOther, ", "), 40*len(all), struck)
}

func TestAHundredMixturesHaveEachHabitAndEachMistake(t *testing.T) {
	seen := map[string]int{}
	for n := range 100 {
		m, _ := draw(1, n)
		_, failsOpen := m.route("billing")
		for name, has := range map[string]bool{"key": m.KeyInRows, "id": m.IDInAnswers, "inside": m.ClaimInside, "open": failsOpen} {
			seen[fmt.Sprint(name, has)]++
		}
		seen[m.AuditKind]++
		seen["mistake "+m.Mistake]++
	}
	if len(seen) != 8+3+len(mistakes)+1 {
		t.Errorf("%v", seen)
	}
}
