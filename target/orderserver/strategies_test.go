//go:build live

package orderserver_test

import (
	"testing"

	"github.com/idemstorm/idemstorm/target/claimtest"
	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

// claimtest tests the strategies in detail. This test only starts the server with each.
func TestWithEveryStrategyOneOfManyDuplicatesPlacesAnOrder(t *testing.T) {
	redis := claimtest.Redis(t)
	for _, s := range idempotency.Strategies {
		t.Run(s.Name, func(t *testing.T) {
			r := newFixture(t)
			claim := func(c *orderserver.Config) {
				c.Strategy = s
				if s.Redis {
					c.RedisAddr = redis
				}
			}
			r.wantOneOrder(r.serve(claim), r.serve(claim))
		})
	}
}

func (r *fixture) wantOneOrder(a, b string) {
	key := newKey()
	fresh, replays := 0, 0
	for _, p := range r.storm(64, call{keys: key}, a, b) {
		switch {
		case p.status == 201 && p.header.Get("Idempotency-Replayed") == "true":
			replays++
		case p.status == 201:
			fresh++
		default:
			r.want(p, 409, "idempotency_in_flight")
		}
	}
	if fresh != 1 {
		r.t.Errorf("%d fresh answers", fresh)
	}
	r.wantRows(key[0], fresh, replays, 1)
	r.wantConserved()
}
