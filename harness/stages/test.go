// Package stages is `idemstorm test`: it runs the check of a target file, the explorer, the variations, the crash points
// and the scenarios, and gives one verdict. It gives the probes of internal/probe their turns. See docs/guides/test.md.
//
// A test has these parts. Each uses only the parts below it:
//
//   - routeLoop (routes_loop.go) takes several routes through the tiers of loop.go.
//   - recorder (record_start.go) gets those routes from a command or from clicks.
//   - routeTest (route_tiers.go) takes one route through a tier, and makes the repairs that its stages ask for.
//   - round (round.go) has the results of a route for one plan. A turn (turn.go) is the run of one stage.
//   - dialog (questions.go) asks the user, and gives the answers to the set-up.
//   - setup (setup.go) has the target file, writes its repairs, and makes a new plan (plan.go) after each.
//   - clock has the time. resources has PostgreSQL and the pool of testbeds.
package stages

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/cost"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/preflight"
	"github.com/idemstorm/idemstorm/harness/sandbox/compiled"
	"github.com/idemstorm/idemstorm/harness/sandbox/view"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
	"github.com/idemstorm/idemstorm/reports"
)

// Test is a test whose stages are planned.
type Test struct{ setup *setup }

// New plans a test. It refuses a choice of stages that does not fit the target.
func New(o Options) (*Test, error) {
	o.Only = slices.Clone(o.Only)
	for i, name := range o.Only { // chosen stages are not split
		o.Only[i] = combined.Whole(name)
	}
	t := &Test{&setup{o: o, scheduler: target.HasScheduler(o.Target), summary: &setupSummary{}}}
	if !hasRoutes(o.Target) && len(o.Routes)+o.Shards > 0 {
		return t, fmt.Errorf("--route, --shard: %s has one request; they need endpoints or record", o.File)
	}
	return t, t.setup.replan()
}

// Run runs the stages, and saves the reports. Of the stages, only the check returns its error: it ends the test. The
// errors of the others are in the result. If the service uses a store or a provider that the target file lacks, Run
// writes it into the file, and goes on.
func (t *Test) Run(ctx context.Context) (_ reports.Combined, failed error) {
	s, out := t.setup, t.setup.o.Out
	ctx = view.WithResults(ctx, out)
	clock := &clock{limit: s.o.Time, began: time.Now()}
	if err := clearResult(out); err != nil {
		return reports.Combined{}, err
	}
	ctx, cache, err := compiled.Open(ctx)
	if err != nil {
		return reports.Combined{}, err
	}
	defer func() { failed = errors.Join(failed, cache.Close()) }()
	on, err := openResources(ctx, s.o)
	if err != nil {
		return reports.Combined{}, err
	}
	origin, folder := target.OriginOf(ctx, s.o.Target), resultFolder{dir: out, pages: reports.StagePages{}}
	sofar := saveInterim(ctx, folder.save)
	publish := func(r combined.Result) {
		r.Origin = origin
		on.pace.noteResult(r)
		sofar.set(combined.Saved{Result: r, Source: s.source})
	}
	awaitClosed := closeAtInterruption(ctx, on.pool.Empty)
	var spent meter
	result, failed := t.run(cost.Watch(s.openSummary(ctx), spent.add), clock, on, publish)
	s.showSummary(ctx)
	result.Cost, result.Origin = spent.total(), origin
	if len(result.Judge().Findings) > 0 {
		result.Guessed = guessesAbout(ctx, s.o.Target)
	}
	sofar.stop()
	failed = errors.Join(failed, folder.save(combined.Saved{Result: result, Source: s.source}), on.pool.Empty(ctx), awaitClosed(), on.postgres.Close())
	return reports.Combined(result), s.o.Target.Redactor().Error(failed) // only the last round's target knows its tokens
}

// run puts together the parts that the target needs. publish takes each result so far.
func (t *Test) run(ctx context.Context, clock *clock, on *resources, publish func(combined.Result)) (combined.Result, error) {
	s := t.setup
	user := &dialog{setup: s}
	if s.o.Export == "" && !hasRoutes(s.o.Target) {
		return runOne(ctx, &routeTest{setup: s, user: user, clock: clock, on: on, publish: publish})
	}
	rec := &recorder{setup: s, user: user, clock: clock, on: on}
	if s.o.Export != "" {
		return rec.exportClicks(ctx)
	}
	routes := &routeLoop{setup: s, recorder: rec, clock: clock, on: on}
	return routes.run(ctx, publish)
}

// guessesAbout names the data and the schema that the set-up has guessed, since they may explain a finding.
func guessesAbout(ctx context.Context, of target.Target) string {
	guesses := append(testbed.GuessedData(ctx), preflight.GuessedSchema(of))
	return service.Redact(of, strings.TrimSpace(strings.Join(guesses, " ")))
}
