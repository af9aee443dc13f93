//go:build live

package refunds_test

import (
	"os"
	"strings"
	"testing"
)

const order = "curl -X POST localhost:3000/orders -H Idempotency-Key:1"

func TestALongClaimIsAgedInTheStore(t *testing.T) {
	p := newProject(t, "CLAIM=5m")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /orders}\nlock_lifetime: 5m\n")
	p.run("test --verbose --time 1h --out out", 0, "✓ crash-points", "✓ stalled-worker", " round", "Assumed: a claim ends by its times")
	p.run("check out", 0, "Assumed: a claim ends by its times")
}

// No line of the file says how long a claim lasts, or what 409 means. The time that the ageing itself takes is no lifetime.
func TestAClaimOfUnknownLengthIsAgedForAStalledRequest(t *testing.T) {
	p := newProject(t, "CLAIM=60s HABIT=slow-refusal")
	p.test(order, "--skip answers,variations,race,fail-open", 0, "✓ stalled-worker")
	stalled, err := os.ReadFile(p.dir + "/out/stalled-worker/result.json")
	if err != nil || !strings.Contains(string(stalled), "a claim ends by its times") {
		t.Errorf("no retry has taken over an aged claim: %v\n%s", err, stalled)
	}
}

func TestAStalledRequestWithoutATakeoverIsNoPassedStage(t *testing.T) {
	p := newProject(t, "CLAIM=1h")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /payouts}\nlock_lifetime: 1s\nrewind: stores\n")
	p.run("test --only stalled-worker --time 1h", 5, "no retry took over the key of a held request")
}

func TestALateCommitIsFoundWithAnAgedClaimAndConfirmedWithARealOne(t *testing.T) {
	p := newProject(t, "CLAIM=3s BROKEN=1")
	p.test(order, "", 1, "✗ stalled-worker", "2 new rows in orders", "Check in the transaction that the claim is still its own")
	p.run("check out", 1, "2 new rows in orders")
}

func TestARateLimitDoesNotHideABlockedKey(t *testing.T) {
	p := newProject(t, "CLAIM=1h HABIT=limit")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /orders}\nrewind: processes\nlock_lifetime: 1s\nanswers: {in_flight: [409]}\n")
	p.run("explore --crash-points --fault kill-server", 1, "recovers")
}

// No line of the file says what 409 means. The search sees it pass, and the crash points see it stay.
func TestAKeyThatStaysInProgressFailsTheShortTest(t *testing.T) {
	p := newProject(t, "CLAIM=1h")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /orders}\nlock_lifetime: 1s\n")
	p.run("test --verbose --skip answers,variations,race,fail-open,stalled-worker --time 1h --out out", 1, "recovers in crash-points", "The claim stayed", "--only explore,crash-points")
	p.run("check out", 1, "recovers in crash-points")
}
