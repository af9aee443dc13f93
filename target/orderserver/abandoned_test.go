//go:build live

package orderserver_test

import (
	"context"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/target/claimtest"
	"github.com/idemstorm/idemstorm/target/idempotency"
	"github.com/idemstorm/idemstorm/target/orderserver"
)

func TestCleanupRemovesExpiredRecordsThatACrashLeftInFlight(t *testing.T) {
	r := newFixture(t)
	kinds := []struct {
		name, status       string
		claimed, expiresIn time.Duration
		left               int
	}{
		{"abandoned before all others expired", "in_flight", 30 * 24 * time.Hour, -29 * 24 * time.Hour, 0},
		{"completed", "completed", 25 * time.Hour, -time.Hour, 0},
		{"abandoned, not expired", "in_flight", 2 * time.Hour, time.Hour, 10},
		{"live by the server's threshold", "in_flight", 10 * time.Minute, -time.Minute, 10},
	}
	for _, k := range kinds {
		r.exec(`INSERT INTO idempotency_keys
			(idem_key, scope_user_id, scope_endpoint, request_hash, status, created_at, locked_at, expires_at)
			SELECT 'k' || n, 1, $1, 'h', $2, NOW() - $3::interval, NOW() - $3::interval, NOW() + $4::interval
			FROM generate_series(1, 10) n`, k.name, k.status, k.claimed, k.expiresIn)
	}
	if n := r.cleanUp(); n != 20 {
		t.Errorf("%d removed, want 20", n)
	}
	for _, k := range kinds {
		if n := r.count(`SELECT count(*) FROM idempotency_keys WHERE scope_endpoint = $1`, k.name); n != k.left {
			t.Errorf("%s: %d are left, want %d", k.name, n, k.left)
		}
	}
}

func TestWithEveryStrategyCleanupKeepsALiveClaimThatHasExpired(t *testing.T) {
	redis := claimtest.Redis(t)
	for _, s := range idempotency.Strategies {
		t.Run(s.Name, func(t *testing.T) {
			r := newFixture(t)
			r.exec(`CREATE FUNCTION expire() RETURNS trigger LANGUAGE plpgsql AS
				'BEGIN NEW.expires_at = NOW() - make_interval(days => 1); RETURN NEW; END'`)
			r.exec(`CREATE TRIGGER expire BEFORE INSERT ON idempotency_keys FOR EACH ROW EXECUTE FUNCTION expire()`)
			if s.Name == "row-lock" { // its claim is the lock, however old the row is
				r.exec(`ALTER TABLE idempotency_keys ALTER locked_at SET DEFAULT NOW() - INTERVAL '2 days'`)
			}
			h := newHold()
			defer h.release()
			url := r.serve(func(c *orderserver.Config) {
				h.install(c)
				c.Strategy = s
				if s.Redis {
					c.RedisAddr = redis
				}
			})
			key := newKey()
			done := make(chan reply, 1)
			go func() { done <- must(r.try(context.Background(), url, call{keys: key})) }()
			r.waitFor("claim", func() bool { return len(h.arrived) == 1 })
			if n := r.cleanUp(); n != 0 {
				t.Errorf("%d removed under a live claim", n)
			}
			h.release()
			r.want(<-done, 201, "")
			r.wantRows(key[0], 1, 0, 1)
			if n := r.cleanUp(); n != 1 {
				t.Errorf("%d removed after the request, want 1", n)
			}
		})
	}
}

func TestAWorkerThatWakesAfterTheCleanupCommitsNothing(t *testing.T) {
	r := newFixture(t)
	r.exec(`ALTER TABLE idempotency_keys ALTER locked_at SET DEFAULT NOW() - INTERVAL '2 days'`)
	h := newHold()
	defer h.release()
	key := newKey()
	done := r.begin(h, r.serve(h.install), call{keys: key})
	r.exec(`UPDATE idempotency_keys SET expires_at = NOW() - INTERVAL '1 day'`)
	if n := r.cleanUp(); n != 1 {
		t.Errorf("%d removed, want 1", n)
	}
	h.release()
	if p := <-done; p.status < 400 {
		t.Errorf("the worker answered %s", p)
	}
	r.wantRows(key[0], 0, 0, 0)
}

// cleanUp sweeps in small batches, as a server does whose claims are stale after an hour.
func (r *fixture) cleanUp() int64 {
	sweeper := idempotency.Reference(r.db, r.db, time.Hour).Sweeper
	return must(idempotency.SweepAll(r.t.Context(), sweeper, r.db, 7))
}
