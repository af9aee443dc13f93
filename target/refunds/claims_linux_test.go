package refunds_test

import "testing"

const order = "curl -X POST localhost:3000/orders -H Idempotency-Key:1"

// Really waiting would take the test past its limit, and so could not pass.
func TestALongClaimIsAgedInTheStore(t *testing.T) {
	p := newProject(t, "CLAIM=30m")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /orders}\nlock_lifetime: 30m\n")
	p.run("test --time 20m --out out", 0, "✓ crash-points", "✓ stalled-worker", "3 rounds", "Assumed: a claim ends by its times")
	p.run("check out", 0, "Assumed: a claim ends by its times")
}

func TestALateCommitIsFoundWithAnAgedClaimAndConfirmedWithARealOne(t *testing.T) {
	p := newProject(t, "CLAIM=3s BROKEN=1")
	p.test(order, "", 1, "✗ stalled-worker", "2 new rows in orders", "Check in the transaction that the claim is still its own")
	p.run("check out", 1, "2 new rows in orders")
}

func TestARateLimitDoesNotHideABlockedKey(t *testing.T) {
	p := newProject(t, "CLAIM=1h HABIT=limit")
	p.write("idemstorm.yaml", "version: 4\nstart: {command: [node, server.js], downloads: false}\nschema: {file: schema.sql}\n"+
		"request: {path: /orders}\nrewind: processes\nlock_lifetime: 1s\n")
	p.run("explore --crash-points --fault kill-server", 1, "recovers")
}
