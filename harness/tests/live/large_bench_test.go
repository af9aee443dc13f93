//go:build live

package live

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/harness/engine/explore"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/probe/exploration"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/crashes"
	"github.com/idemstorm/idemstorm/harness/probe/exploration/rig"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// The benchmarks of make large. Each iteration starts the shop anew, and a wrong verdict fails the benchmark. Counts and
// times are those of the worst iteration.

var rising = explore.Options{Preemptions: explore.Rising, Reduce: true, Symmetry: true, Time: 4 * time.Minute}

// withLargeShop starts the shop with a mistake, or with none for "". It returns the time for the start and for use.
func withLargeShop(b *testing.B, bug string, crashes bool, use func(*exploration.Exploration)) time.Duration {
	b.Helper()
	b.Setenv("BUG", bug)
	shop, err := target.Load("../../../target/cases/services/large/large.yaml")
	if err != nil {
		b.Fatal(err)
	}
	o, began := rig.Options{Target: shop, Dir: b.TempDir()}, time.Now()
	if crashes {
		o = o.WithCrashLimits()
	}
	x, err := exploration.OpenExploration(b.Context(), o)
	if err != nil {
		b.Fatal(err)
	}
	defer func() {
		if err := x.Close(context.Background()); err != nil {
			b.Error(err)
		}
	}()
	use(x)
	return time.Since(began)
}

// worst reports the highest value of each unit.
type worst map[string]float64

func (w worst) add(b *testing.B, value float64, unit string) {
	w[unit] = max(w[unit], value)
	b.ReportMetric(w[unit], unit)
}

func BenchmarkLargeRace(b *testing.B) {
	for _, bug := range []string{"progress-read-before-lock", "duplicate-repairs-shipment", "unlocked-before-points"} {
		b.Run(bug, func(b *testing.B) {
			w := worst{}
			for b.Loop() {
				began := time.Now()
				withLargeShop(b, bug, false, func(x *exploration.Exploration) {
					got, err := x.Explore(b.Context(), rising)
					if err != nil || got.Schedule == nil || !got.Schedule.Outcome.Breaks("at-most-once") {
						b.Fatalf("%s, open %q: %v", got.Sentence(), got.Open, err)
					}
					w.add(b, time.Since(began).Seconds(), "s")
					w.add(b, float64(got.First), "schedules")
					var text strings.Builder
					if err := terminal.WriteSchedule(&text, got.Schedule); err != nil {
						b.Fatal(err)
					}
					w.add(b, float64(strings.Count(text.String(), "\n")), "lines")
					replay(b, x, got.Schedule)
				})
			}
		})
	}
}

// replay plays a counterexample ten times.
func replay(b *testing.B, x *exploration.Exploration, s *schedule.Schedule) {
	for n := range 10 {
		again, err := x.Replay(b.Context(), s)
		if err != nil || again.Schedule == nil || !again.Schedule.Outcome.Breaks("at-most-once") {
			b.Fatalf("replay %d does not show the race: %s %v", n+1, again.Changed, err)
		}
	}
}

func BenchmarkLargeCrash(b *testing.B) {
	for _, bug := range []string{"progress-saved-before-stock", "progress-saved-after-payment", "progress-deleted-on-error"} {
		b.Run(bug, func(b *testing.B) {
			w := worst{}
			for b.Loop() {
				took := withLargeShop(b, bug, true, func(x *exploration.Exploration) {
					got, err := x.Crash(b.Context(), crashes.Options{})
					if err != nil || !slices.ContainsFunc(got.Points, func(p schedule.CrashPoint) bool { return !p.Outcome.Minor() }) {
						b.Fatalf("%s, open %q: %v", got.Sentence(), got.Open, err)
					}
					w.add(b, float64(len(got.Points)), "points")
				})
				w.add(b, took.Seconds(), "s")
			}
		})
	}
}

func BenchmarkLargeCorrect(b *testing.B) {
	b.Run("orders", func(b *testing.B) {
		w := worst{}
		for b.Loop() {
			took := withLargeShop(b, "", false, func(x *exploration.Exploration) {
				got, err := x.Explore(b.Context(), rising)
				if err == nil {
					got, err = x.Further(b.Context(), rising, got)
				}
				if err != nil || got.Exit() != 0 {
					b.Fatalf("%s, open %q: %v", got.Sentence(), got.Open, err)
				}
				w.add(b, float64(got.Schedules), "schedules")
			})
			w.add(b, took.Seconds(), "s")
		}
	})
	b.Run("crash-points", func(b *testing.B) {
		w := worst{}
		for b.Loop() {
			took := withLargeShop(b, "", true, func(x *exploration.Exploration) {
				got, err := x.Crash(b.Context(), crashes.Options{})
				if err != nil || got.Exit() != 0 {
					b.Fatalf("%s, open %q: %v", got.Sentence(), got.Open, err)
				}
				w.add(b, float64(len(got.Points)), "points")
			})
			w.add(b, took.Seconds(), "s")
		}
	})
}

// BenchmarkLargeSchedule compares the schedule without a preemption with the same two requests, sent one after the other
// through the same proxies, in turns. Both have their setup, and neither is judged. The goal is a ratio of at most 1.5.
func BenchmarkLargeSchedule(b *testing.B) {
	withLargeShop(b, "", false, func(x *exploration.Exploration) {
		scenario, err := x.Scenario()
		if err != nil {
			b.Fatal(err)
		}
		scenario.Judge = func(context.Context, explore.Case, []explore.Play) (schedule.Outcome, error) {
			return schedule.Outcome{}, nil
		}
		one := explore.Options{Reduce: true, Symmetry: true, Classes: scenario.Classes()}
		var held, free time.Duration
		for b.Loop() {
			for range 30 {
				got, err := explore.Search(b.Context(), x.System(scenario), one)
				began := time.Now()
				c, failed := scenario.Fresh(b.Context())
				if err != nil || failed != nil || got.Schedules != 1 {
					b.Fatal(got.Claim(), err, failed)
				}
				for _, actor := range scenario.Actors {
					actor.Act(b.Context(), c)
				}
				held, free = held+got.Took, free+time.Since(began)
			}
		}
		b.ReportMetric(float64(held)/float64(free), "ratio")
	})
}
