//go:build live

package main

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

// The balances last for ten orders, and a session for less than the steady traffic.
const (
	shopSchema = `CREATE TABLE sessions (token text PRIMARY KEY, name text, ends timestamptz);
UPDATE ${accounts} SET ${balance} = 6000;
ALTER TABLE ${accounts} ADD CHECK (${balance} >= 0);`

	written = `users: [{name: ann}, {name: ben}]
setup:
  - {for: user, request: {path: "/login?name={{user}}"}, save: {token: token}}
auth: {X-Token: "{{token}}"}
endpoints:
  balance: {method: GET, path: /balance, no_key: true, effect: {none: true}}
  buy: {path: /orders, body: {${amount}: 70}}
  undo:
    setup: [{request: {path: /orders, body: {${amount}: 20}}, save: {order: id}}]
    path: "/cancellations/{{order}}"
    body: {}
`

	client = `set -e
send() { curl -sSf "localhost:$PORT$1" -H "X-Token: $token" -H "Idempotency-Key: 00000000-0000-4000-8000-00000000000$2" --json "$3"; }
token=$(curl -sSf -X POST "localhost:$PORT/login?name=ann" | cut -d '"' -f 4)
order=$(send /orders 1 '{"${amount}": 70}' | sed 's/.*"id":"\{0,1\}\([^",}]*\).*/\1/')
curl -sSf "localhost:$PORT/balance" -H "X-Token: $token"
send "/cancellations/$order" 2 '{}'
`
)

// shop installs a service with an order, its cancellation, and a read.
func shop(t *testing.T, program, mistake, requests string) (dir string) {
	m, _ := draw(1, 0)
	m.IDInAnswers, m.Reference, m.ClaimInside, m.TokensLast, m.Mistake, m.At = true, false, true, "4s", mistake, "cancel"
	m.Routes = []Route{{Role: "order", Name: "orders"}, {Role: "cancel", Name: "cancellations"}}
	config, _ := json.Marshal(m)
	file := fmt.Sprintf("version: 6\nstart: {command: [%q], env: {MIXTURE: %q}}\nschema: {file: schema.sql}\ncontract: {profile: adr0138}\n", program, config)
	dir = t.TempDir()
	for name, text := range map[string]string{
		"idemstorm.yaml": file + m.fill(requests), "schema.sql": m.schema() + m.fill(shopSchema),
		"client.sh": strings.ReplaceAll(client, "${amount}", m.Names["amount"]),
	} {
		must(t, os.WriteFile(filepath.Join(dir, name), []byte(text), 0o644))
	}
	return dir
}

func TestABuiltInScenarioLoadsEachRoute(t *testing.T) {
	program := build(t)
	for name, requests := range map[string]string{"written": written, "recorded": "record: sh client.sh\n"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := cases.Run(t, shop(t, program, "", requests), nil, "idemstorm", "run", "steady", "--duration", "6s", "--rate", "60", "--max-errors", "5%")
			got.Expect(t, 0, "POST /orders", "POST /cancellations/", "GET /balance")
			got = cases.Run(t, shop(t, program, "unguarded", requests), nil, "idemstorm", "run", "race")
			got.Expect(t, 1, "On POST /cancellations/")
		})
	}
}

func TestABalanceThatLastsForOneOrderIsFilled(t *testing.T) {
	dir := shop(t, build(t), "", "record: sh client.sh\nreset: {sql: 'UPDATE ${accounts} SET ${balance} = 150'}\n")
	cases.Run(t, dir, nil, "idemstorm", "run", "race").Expect(t, 0, "POST /orders")
}

func TestARouteWithoutLoadKeepsTheRunFromPassing(t *testing.T) {
	dir := shop(t, build(t), "", written+"  gone: {path: /nowhere, body: {}}\n  hook: {path: /events, key: {header: Event-Id}}\n")
	cases.Run(t, dir, nil, "idemstorm", "run", "race").Expect(t, 5, "gone got no load", "hook got no load", "404")
	cases.Run(t, dir, nil, "idemstorm", "run", "race", "--route", "buy").Expect(t, 0)
}

func TestATestRecognisesTheADRAndAsksWhichRouteMayFailOpen(t *testing.T) {
	m, _ := draw(1, 0)
	m.IDInAnswers, m.ClaimInside = true, false
	m.Routes = []Route{{Role: "order", Name: "orders"}, {Role: "billing", Name: "bills", FailsOpen: true}}
	dir, program := t.TempDir(), build(t)
	m.install(t, dir, program, "")
	file, client := m.recordedFile(program)
	file, _, _ = strings.Cut(file, "contract:")
	path := filepath.Join(dir, "idemstorm.yaml")
	must(t, os.WriteFile(path, []byte(file), 0o644))
	must(t, os.WriteFile(filepath.Join(dir, "client.sh"), []byte(client), 0o644))

	got := cases.Run(t, dir, nil, "idemstorm", "test", "--out", "out")
	got.Expect(t, 5, "Wrote contract: {profile: adr0138}", "✓ POST /orders", `may_fail_open: ["POST /bills"]`)
	saved, err := os.ReadFile(path)
	must(t, err)
	must(t, os.WriteFile(path, append(saved, "may_fail_open: [POST /bills]\n"...), 0o644))
	cases.Run(t, dir, nil, "idemstorm", "check", "out").Expect(t, 0)
	must(t, os.WriteFile(path, append(saved, "may_fail_open: []\n"...), 0o644))
	cases.Run(t, dir, nil, "idemstorm", "test", "--route", "POST /bills").Expect(t, 1, "✗ POST /bills")
}

// The test takes longer than a session lasts.
func TestATestRenewsTheRecordedToken(t *testing.T) {
	dir := shop(t, build(t), "", "record: sh client.sh\nmay_repeat: [POST /login]\n")
	cases.Run(t, dir, nil, "idemstorm", "test", "--route", "POST /orders").Expect(t, 0)
}

func TestABenchmarkBeginsWithARowForEachRecordedRoute(t *testing.T) {
	dir := shop(t, build(t), "", "record: sh client.sh\n")
	got := cases.Run(t, dir, nil, "idemstorm", "bench", "claim", "--target", "idemstorm.yaml", "--time", "6s", "--only", "latency,statements")
	got.Expect(t, 0, "a key adds", "POST /orders: At most one", "POST /cancellations/{id}: At most one")
}
