//go:build live

package explore_test

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"

	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// longOrder loads the same rows again and again on three connections, and checks for an order before it inserts one.
// Every third request refills a cache.
func longOrder() handler {
	var requests atomic.Int64
	return func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		var loads errgroup.Group
		load := func(sql string, times int) {
			loads.Go(func() (err error) {
				for n := 0; n < times && err == nil; n++ {
					_, err = pool.Exec(ctx, sql, key)
				}
				return err
			})
		}
		if requests.Add(1)%3 == 0 {
			load(`SELECT status FROM keys WHERE key = $1`, 1)
		}
		for n := range 2 {
			load(fmt.Sprintf(`SELECT status AS s%d FROM keys WHERE key = $1`, n), 20)
		}
		load(`SELECT id FROM orders WHERE key = $1`, 20)
		found, err := 0, loads.Wait()
		if err == nil {
			err = pool.QueryRow(ctx, `SELECT count(*) FROM orders WHERE key = $1`, key).Scan(&found)
		}
		if err == nil && found == 0 {
			_, err = pool.Exec(ctx, `INSERT INTO orders (key) VALUES ($1)`, key)
		}
		if err != nil {
			return http.StatusInternalServerError
		}
		return http.StatusCreated
	}
}

func TestARaceInALongRequestIsPredictedFoldedAndReplayed(t *testing.T) {
	r := open(t, keyedSchema, explore.StageOptions{}, false, longOrder(), longOrder())
	r.warm()
	must(t, r.stage.FindLateSteps(t.Context(), func() {
		r.clients[0].Send(t.Context(), explore.Case{Key: "alone"}, explore.Request{Method: "POST", Path: "/"})
	}))
	got := r.search("request", explore.Options{Preemptions: explore.Rising, Reduce: true, Symmetry: true})
	if got.First != 2 {
		t.Fatalf("the race must show right after the serial order: %s; %q", got.Sentence(), got.Open)
	}
	shown := slices.DeleteFunc(slices.Clone(got.Schedule.Steps), func(s schedule.Taken) bool { return s.Folded })
	if len(shown) != 6 {
		t.Errorf("want the check, the insert and the commit of each request, got %+v", shown)
	}
	for range 3 {
		again := value(explore.Replay(t.Context(), r.stage.System(r.scenario("request")), got.Schedule))(t)
		if again.Outcome.Executions != 2 {
			t.Errorf("the replay left %s", again.Outcome.Left())
		}
	}
}
