package suite

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/invariant"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/model"
)

// mostExplorations bounds the time that a failed suite spends on causes.
const mostExplorations = 2

// exploration is a test of one route, which a failed scenario has asked for.
type exploration struct {
	route      string
	withFaults bool
	folder     string
	result     combined.Result
}

// explainer gives the findings of runs to the explorer.
type explainer struct {
	flags Options
	out   *output
	done  []exploration

	hasCause bool
}

// explain adds causes and lines to the findings of a run that cost work. It changes no verdict.
func (x *explainer) explain(ctx context.Context, run verdict.Run, load stages.Load) verdict.Run {
	if f := x.flags; f.File == "" || f.Target.Running() || f.Target.HasRunningStore() || f.Queue != "" || f.Target.Evidence.By == target.ByOperation {
		return run
	}
	for _, m := range model.GroupByMistake(run) {
		if !m.Finding.Fails() || invariant.Minor(m.Finding.Invariant) || ctx.Err() != nil {
			continue
		}
		route := routeOf(m, load.Target)
		if next := (exploration{route: route, withFaults: len(run.Faults) > 0}); x.needs(next) {
			x.explore(ctx, next, load)
		}
		for _, e := range x.done {
			if found, explains := model.Explore(e.result, e.folder, m); explains && e.route == route {
				run.Explored, x.hasCause = append(run.Explored, found), true
				break
			}
		}
	}
	return run
}

// needs is false once a mistake has its cause. The others often follow from it, and get theirs when it is mended.
func (x *explainer) needs(next exploration) bool {
	isSame := func(e exploration) bool { return e.route == next.route && e.withFaults == next.withFaults }
	return !x.hasCause && len(x.done) < mostExplorations && !slices.ContainsFunc(x.done, isSame)
}

func (x *explainer) explore(ctx context.Context, e exploration, load stages.Load) {
	show := x.out.progress("cause")
	show.Phase(x.flags.Target.Redactor().Text(e.route), 0)
	defer show.Done()
	e.folder = fmt.Sprint("cause-", len(x.done)+1)
	o := x.flags.stageOptions()
	o.Out, o.Routes, o.Tell = filepath.Join(x.out.dir, e.folder), []string{e.route}, nil
	if os.MkdirAll(o.Out, 0o755) == nil {
		test, _ := stages.Explain(ctx, o, load, e.withFaults) // the finding stands if they find nothing
		e.result = test.Result()
	}
	x.done = append(x.done, e)
}

// routeOf names the route of the example of a mistake. Totals name none, so the main one stands in.
func routeOf(m model.Mistake, t target.Target) string {
	all := t.AllEndpoints()
	e, _ := t.Endpoint(contract.ServiceRoute)
	if at := slices.IndexFunc(all, func(e target.Endpoint) bool { return e.Scope == m.Example().Endpoint }); at >= 0 {
		e = &all[at]
	}
	return target.NameOfRoute(t, e)
}
