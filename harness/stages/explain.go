package stages

import (
	"context"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe"
	"github.com/idemstorm/idemstorm/reports"
)

// explainsWithin bounds the search for the cause of a finding that load has shown.
const explainsWithin = 25 * time.Second

// Explain gives a route of Options.Routes to the trials that can show a cause: its races, and with withFaults its crash
// points. It learns nothing for the target file.
func Explain(ctx context.Context, o Options, of Load, withFaults bool) (reports.Combined, error) {
	if of.heard != nil {
		o.heard, o.Target = of.heard, of.heardOn
	}
	o.explains, o.Time, o.Only = true, explainsWithin, []string{probe.Explore, combined.AllOrders, probe.Variations}
	if withFaults {
		o.Only = []string{probe.Explore, probe.CrashPoints, "fail-open", combined.Kills}
	}
	if !hasRoutes(o.Target) {
		o.Routes = nil
	}
	s := &setup{o: o, summary: &setupSummary{}}
	s.o.Only = nil
	if err := s.replan(); err != nil {
		return reports.Combined{}, err
	}
	s.o.Only = slices.DeleteFunc(o.Only, func(name string) bool { return !hasRoutes(o.Target) && s.plan.indexOf(name) < 0 })
	if err := s.replan(); err != nil {
		return reports.Combined{}, err
	}
	return (&Test{s}).Run(ctx)
}
