//go:build bars

package refunds_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/target/internal/resume"
)

// make rewinds runs a whole test for each habit.
func TestEachHabitLeavesTheVerdictTrue(t *testing.T) {
	const redis, payout = "--redis REDIS_URL", "curl -X POST localhost:3000/payouts -H Idempotency-Key:1"
	for habit, c := range map[string]struct{ line, flags string }{
		"session": {logIn, ""}, "redis-session": {logIn, redis}, "token": {logIn, ""},
		"keys": {refund + " -H Idempotency-Key:1", "--key none"}, "cache": {refund, ""},
		"limit": {refund, ""}, "redis-limit": {refund, redis}, "job": {refund, redis}, "stripe": {refund, ""}, "claim": {payout, ""},
	} {
		for exit, broken := range []string{"BROKEN=0", "BROKEN=1"} {
			resume.Case(t, habit+"/"+broken, func(t *testing.T) {
				p := newProject(t, "HABIT="+habit+" "+broken)
				if habit == "job" {
					p.write("compose.yaml", "services:\n  worker: {build: ., command: node server.js worker, deploy: {replicas: 2}}\n")
				}
				p.test(c.line, c.flags, exit, []string{"began with the same data", "wallets.cents changed by"}[exit])
			})
		}
	}
}
