package redisstore

import (
	"slices"
	"testing"
	"time"

	goredis "github.com/redis/go-redis/v9"

	"github.com/idemstorm/idemstorm/harness/internal/testbed/joblib"
)

func TestDelayedJobsOfSidekiqAreFollowedInAQueueThatHasHadNoOthers(t *testing.T) {
	s, db := started(t)
	ctx := t.Context()
	must := func(c goredis.Cmder) {
		t.Helper()
		if c.Err() != nil {
			t.Fatal(c.Err())
		}
	}
	schedule := func(id string, in time.Duration) {
		job := `{"class":"Pay","queue":"payouts","jid":"` + id + `"}`
		must(db.ZAdd(ctx, "schedule", goredis.Z{Score: float64(time.Now().Add(in).Unix()), Member: job}))
	}
	must(db.SAdd(ctx, "queues", "mail"))
	must(db.LPush(ctx, "queue:mail", `{"class":"Mail","queue":"mail","jid":"1"}`))
	schedule("2", time.Hour)
	jobs := joblib.NewTracker(joblib.Bundled(), "", func(driver string) []joblib.Scripter {
		if driver != Driver.Name {
			return nil
		}
		return []joblib.Scripter{s}
	}, new(joblib.Memory))
	jobs.Find(ctx)

	grown := jobs.WatchLater(ctx)
	if schedule("3", time.Hour); !slices.Equal(grown(), []string{"Sidekiq queue payouts"}) {
		t.Errorf("queues with another delayed job: %q", grown())
	}
	schedule("4", 30*time.Second)
	jobs.Backlog(ctx)
	if due, errors := db.LLen(ctx, "queue:payouts").Val(), jobs.Gaps().Errors; due != 1 || len(errors) > 0 {
		t.Errorf("%d jobs were made due, want 1; errors: %q", due, errors)
	}
}
