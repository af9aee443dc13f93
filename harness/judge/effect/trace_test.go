package effect_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
)

// Two duplicates have both counted an attempt. If the work shows elsewhere, and only once, the count may be ignored.
func TestNoRecommendationIgnoresTheOnlyTraceOfTheWork(t *testing.T) {
	for _, workShows := range []bool{false, true} {
		handled := func(kind effect.Kind, n, attempts int) effect.Window {
			key := fmt.Sprintf("operation-%d", n)
			row := func(attempts int) []byte { return fmt.Appendf(nil, `{"id": %q, "attempts": %d}`, key, attempts) }
			w := effect.Window{Kind: kind, Key: key, End: time.Unix(1e9, 0)}
			w.Changes = []effect.Change{{Store: effect.Postgres, Tx: key, Table: "notices", Row: key, New: row(0)}}
			for i := range attempts {
				w.Changes = append(w.Changes, effect.Change{Store: effect.Postgres, Tx: fmt.Sprint(key, i), Table: "notices", Row: key, Old: row(i), New: row(i + 1)})
			}
			if workShows {
				w.Changes = append(w.Changes, effect.Change{Store: effect.Postgres, Tx: key, Table: "letters", Row: key, New: fmt.Appendf(nil, `{"id": %q, "text": "hello"}`, key)})
			}
			return w
		}
		f := effect.Facts{Started: time.Unix(1e9, 0)}
		for n := range 3 {
			f.Controls = append(f.Controls, handled(effect.Fresh, n, 1), effect.Window{Kind: effect.Repetition, Key: fmt.Sprintf("operation-%d", n)})
		}
		tested := handled(effect.Tested, 3, 2)
		tested.Done = 1
		questions := invariant.JudgeEffects(effect.Classify(f).Compare(tested)).Questions
		if len(questions) != 1 || slices.ContainsFunc(questions[0].Fixes, isRecommended) != workShows {
			t.Errorf("the work shows elsewhere: %v; the questions are %+v", workShows, questions)
		}
	}
}

// Each request, also a repeated one, adds to a number and to a list in Redis.
func TestACountOfRequestsInRedisIsNoProofOfWork(t *testing.T) {
	for step, isAmount := range map[int]bool{2: false, 700: true} {
		f, total := effect.Facts{Started: time.Unix(1e9, 0)}, 0
		value := func() []byte { return fmt.Appendf(nil, `{"value": "%d"}`, total) }
		for n := range 6 {
			change := effect.Change{Store: effect.Redis, Table: "Redis", Row: "shop:total_requests", Old: value()}
			total += step
			change.New = value()
			queued := effect.Change{
				Store: effect.Redis, Table: "Redis", Row: "shop:pending",
				Old: fmt.Appendf(nil, `{"items": %d}`, n+1), New: fmt.Appendf(nil, `{"items": %d}`, n+2),
			}
			f.Controls = append(f.Controls, effect.Window{
				Kind: []effect.Kind{effect.Fresh, effect.Repetition}[n%2], Key: fmt.Sprint("operation-", n/2),
				Request: `{"cents": 700}`, Changes: []effect.Change{change, queued},
			})
		}
		j := invariant.JudgeEffects(effect.Classify(f).Controls())
		recommends := func(q result.Question) bool { return slices.ContainsFunc(q.Fixes, isRecommended) }
		if (len(j.Violated) > 0) != isAmount || !isAmount && (len(j.Questions) != 2 || slices.ContainsFunc(j.Questions, recommends)) {
			t.Errorf("steps of %d: %+v, %+v", step, j.Violated, j.Questions)
		}
	}
}

func isRecommended(f result.Fix) bool { return f.Recommended }
