//go:build live

package live

import (
	"context"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/workers"
	"github.com/idemstorm/idemstorm/scenarios"
)

// statuses are the findings of a run that do not depend on time.
func statuses(run verdict.Run) map[string]result.Status {
	out := map[string]result.Status{}
	for _, f := range run.Verdict.Findings {
		out[f.Invariant] = f.Status
	}
	return out
}

// running is a service that other processes can load, too.
func running(t *testing.T, broken string) (_ target.Target, database string) {
	t.Helper()
	server, database, listen := startProfiled(t, false, "-break", broken)
	return targetOf(t, "testdata/profiled/running.yaml", "URL", server, "DATABASE", database, fmt.Sprintf(`, listen: "%s", disposable: true`, "LISTEN"), "", "LISTEN", listen), database
}

// Several load generators must find what one finds, in a right service and in a wrong one.
func TestALoadInSharesIsJudgedLikeAWholeOne(t *testing.T) {
	t.Parallel()
	for broken, list := range map[string][]string{"": {"answers", "race", "storm"}, "twice": {"race"}} {
		for _, name := range list {
			t.Run(broken+"/"+name, func(t *testing.T) {
				tested, database := running(t, broken)
				scenario, err := scenarios.Find(name)
				if err != nil {
					t.Fatal(err)
				}
				o := run.Options{Scenario: scenario, Target: tested, Seed: 7}
				r := func(o run.Options) verdict.Run {
					o.Dir = filepath.Join(t.TempDir(), "run")
					run, err := run.Run(t.Context(), nil, o)
					if err != nil {
						t.Fatal(err)
					}
					return run
				}
				whole := r(o)
				if len(violated(whole)) > 0 != (broken != "") {
					t.Errorf("violated: %v", violated(whole))
				}

				// With --shard, at the same time.
				const shares = 4
				dirs, errs := make([]string, shares), make([]error, shares)
				var sending sync.WaitGroup
				for i := range shares {
					dirs[i] = filepath.Join(t.TempDir(), "share")
					sending.Go(func() {
						o := o
						o.Dir, o.Share = dirs[i], &verdict.Share{Number: i + 1, Of: shares}
						_, errs[i] = run.Run(t.Context(), nil, o)
					})
				}
				sending.Wait()
				for _, err := range errs {
					if err != nil {
						t.Fatal(err)
					}
				}
				slices.Reverse(dirs) // the order must not matter
				merged, err := run.Merge(t.Context(), run.Options{Target: tested, Dir: filepath.Join(t.TempDir(), "run")}, dirs)
				if err != nil {
					t.Fatal(err)
				}
				again, err := run.Judge(filepath.Join(filepath.Dir(dirs[0]), "share"))
				if err == nil || !strings.Contains(err.Error(), "merge") {
					t.Errorf("a share alone: %+v, %v", again.Verdict, err)
				}

				// With a queue.
				ctx, stop := context.WithCancel(t.Context())
				var working sync.WaitGroup
				defer working.Wait()
				defer stop()
				for range 2 {
					working.Go(func() {
						if err := workers.Work(ctx, database, rig.Options{Target: tested}, log.New(io.Discard, "", 0)); err != nil {
							t.Error(err)
						}
					})
				}
				if o.Send, err = workers.Load(t.Context(), database, tested); err != nil {
					t.Fatal(err)
				}
				queued := r(o)

				for how, got := range map[string]verdict.Run{"shares": merged, "a queue": queued} {
					if diff := cmp.Diff(statuses(whole), statuses(got)); diff != "" {
						t.Errorf("with %s (-whole +%s):\n%s%+v", how, how, diff, complaints(got))
					}
					if whole.Counts.Operations != got.Counts.Operations {
						t.Errorf("with %s, %d operations instead of %d", how, got.Counts.Operations, whole.Counts.Operations)
					}
				}
			})
		}
	}
}

func TestSharesThatDoNotFitAreNotMerged(t *testing.T) {
	tested, _ := running(t, "")
	share := func(seed uint64, number, of int) string {
		dir := filepath.Join(t.TempDir(), "share")
		if err := os.MkdirAll(dir, 0o755); err != nil {
			t.Fatal(err)
		}
		if err := verdict.Save(dir, verdict.Run{Seed: seed, Share: &verdict.Share{Number: number, Of: of}}); err != nil {
			t.Fatal(err)
		}
		return dir
	}
	for want, dirs := range map[string][]string{
		"share 2 of 3 is missing": {share(1, 1, 3), share(1, 3, 3)},
		"like":                    {share(1, 1, 2), share(1, 1, 2)},
		"seed 2, but":             {share(1, 1, 2), share(2, 2, 2)},
	} {
		if _, err := run.Merge(t.Context(), run.Options{Target: tested, Dir: t.TempDir()}, dirs); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v, want %q", err, want)
		}
	}
}
