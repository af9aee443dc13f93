//go:build live

package explore_test

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// A row of a killed request shows that its COMMIT arrived, although it was reported as not sent.
func TestAStatementHeldWhileItsServerIsKilledNeverArrives(t *testing.T) {
	place := func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		return inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`)
	}
	r := open(t, ordersSchema, explore.StageOptions{}, false, place)
	r.warm()
	kill := explore.Fault{Name: "kill", Strike: r.hangUp, Heal: func(context.Context) error {
		r.warm()
		return nil
	}}
	const times = 40 // a proxy that lets the statement go does so in about one of four tries
	plan := explore.CrashPlan{
		Class:  r.clients[0].Class,
		Settle: func(_ context.Context, _ explore.Case, plays []explore.Play) []explore.Play { return plays },
		Judge: func(ctx context.Context, c explore.Case, plays []explore.Play, _ explore.SideEffects) (schedule.Outcome, error) {
			return r.scenario("").Judge(ctx, c, plays)
		},
	}
	for range times {
		plan.Faults = append(plan.Faults, kill)
	}
	got, err := r.stage.Crash(t.Context(), r.scenario(""), plan)
	must(t, err)
	commits, arrived := 0, 0
	for _, point := range got.Points {
		if point.SQL == "commit" {
			commits++
		}
		arrived += point.Outcome.Executions
	}
	if commits < times || arrived > 0 {
		t.Errorf("%d of %d statements arrived, %d of them could have been a COMMIT; open %q", arrived, len(got.Points), commits, got.Open)
	}
}

// After a failure the server releases the key, and releases it once more without waiting. The second release may come so late that it takes the key from a retry.
func TestAReleaseThatComesAfterTheRetryTakesItsKeyAway(t *testing.T) {
	for name, c := range map[string]struct {
		release string
		broken  bool
	}{"any claim": {`DELETE FROM keys WHERE key = $1`, true}, "its own claim": {`DELETE FROM keys WHERE key = $1 AND status = 'failed'`, false}} {
		t.Run(name, func(t *testing.T) {
			var releases sync.WaitGroup
			defer releases.Wait()
			r := open(t, keyedSchema, explore.StageOptions{Quiet: 3 * time.Minute}, false, func(ctx context.Context, pool *pgxpool.Pool, key string) int {
				ctx = context.WithoutCancel(ctx)
				tag, err := pool.Exec(ctx, `INSERT INTO keys VALUES ($1) ON CONFLICT DO NOTHING`, key)
				if err != nil {
					return http.StatusInternalServerError
				}
				if tag.RowsAffected() == 0 {
					return http.StatusOK
				}
				if _, err := pool.Exec(ctx, `INSERT INTO orders (key) VALUES ($1)`, key); err == nil {
					return http.StatusCreated
				}
				if _, err := pool.Exec(ctx, `DELETE FROM keys WHERE key = $1`, key); err != nil {
					return http.StatusInternalServerError
				}
				releases.Go(func() { _, _ = pool.Exec(ctx, c.release, key) })
				return http.StatusInternalServerError
			})
			r.warm()
			send := func(ctx context.Context, cs explore.Case, play explore.Play) explore.Play {
				play.Sent = append(play.Sent, r.clients[0].Send(ctx, cs, explore.Request{Method: "POST", Path: "/"}))
				return play
			}
			got, err := r.stage.Crash(t.Context(), r.scenario(""), explore.CrashPlan{
				Faults: []explore.Fault{{Name: "57014", Action: wire.Action{Verb: wire.Fail, Code: "57014"}}},
				Class:  r.clients[0].Class, Retry: send, OneByOne: true,
				Settle: func(ctx context.Context, cs explore.Case, plays []explore.Play) []explore.Play {
					return []explore.Play{send(ctx, cs, plays[0])}
				},
				Judge: func(ctx context.Context, cs explore.Case, plays []explore.Play, _ explore.SideEffects) (schedule.Outcome, error) {
					return r.scenario("").Judge(ctx, cs, plays)
				},
			})
			must(t, err)
			late := 0
			for _, point := range got.Points {
				if point.Late == c.release {
					late++
				}
			}
			if late == 0 || (got.Violating > 0) != c.broken {
				t.Errorf("%d late releases, %d violations: %+v", late, got.Violating, got.Points)
			}
		})
	}
}

// Every other request refreshes a cache first, and each lists the columns of its order in another way than the one before.
// The refresh is struck, or else named as not checked.
func TestACrashPointFindsItsStepAmongOthersThatVary(t *testing.T) {
	t.Run("a read", func(t *testing.T) {
		strikeVaryingSteps(t, `SELECT count(*) FROM orders`, "select select begin insert commit; 0 not checked")
	})
	t.Run("a write", func(t *testing.T) {
		strikeVaryingSteps(t, `INSERT INTO orders (key) VALUES (gen_random_uuid())`, "select begin insert commit; 1 not checked")
	})
}

func strikeVaryingSteps(t *testing.T, refresh, want string) {
	var requests atomic.Int64
	r := open(t, ordersSchema, explore.StageOptions{}, false, func(ctx context.Context, pool *pgxpool.Pool, key string) int {
		read := `SELECT key, id FROM orders WHERE key = $1`
		if requests.Add(1)%2 == 0 {
			read = `SELECT id, key FROM orders WHERE key = $1`
			_, _ = pool.Exec(ctx, refresh)
		}
		_, _ = pool.Exec(ctx, read, key)
		return inTransaction(ctx, pool, key, `INSERT INTO orders (key) VALUES ($1)`)
	})
	r.warm()
	requests.Store(0)
	got, err := r.stage.Crash(t.Context(), r.scenario(""), explore.CrashPlan{
		Faults: []explore.Fault{{Name: "cut", Action: wire.Action{Verb: wire.CutBefore}}},
		Class:  r.clients[0].Class, OneByOne: true,
		Settle: func(_ context.Context, _ explore.Case, plays []explore.Play) []explore.Play { return plays },
		Judge: func(ctx context.Context, c explore.Case, plays []explore.Play, _ explore.SideEffects) (schedule.Outcome, error) {
			return r.scenario("").Judge(ctx, c, plays)
		},
	})
	must(t, err)
	var struck []string
	for _, point := range got.Points {
		struck = append(struck, strings.ToLower(strings.Fields(point.SQL)[0]))
	}
	if fmt.Sprintf("%s; %d not checked", strings.Join(struck, " "), len(got.NotChecked)) != want || len(got.Open) > 0 {
		t.Errorf("struck %q; open %q; not checked %q", struck, got.Open, got.NotChecked)
	}
}
