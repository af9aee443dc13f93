package suite

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/scenarios"
)

// loads shares out the routes of the target, and records them first if its file says so. missed has an inconclusive
// entry for each route that can get no load. The error has its exit code.
func (f Options) loads(ctx context.Context, private string) (loads []stages.Load, missed []namedScenario, _ error) {
	if f.File == "" {
		return []stages.Load{{Target: f.Target}}, nil, nil
	}
	loads, routes, err := targetfile.Loads(ctx, f.stageOptions(), private)
	if err != nil {
		return nil, nil, err
	}
	var whys []error
	for n, r := range routes {
		s := scenarios.Scenario{Name: fmt.Sprint("no-load-", n+1), Summary: r.Name + " could not be sent under load."}
		whys = append(whys, errors.New(run.NoLoad(r.Name, strings.TrimSuffix(r.NotTested, "."))))
		missed = append(missed, namedScenario{Scenario: s, unfit: whys[n]})
	}
	switch {
	case len(loads) > 0:
		return loads, missed, nil
	case len(missed) > 0:
		return nil, nil, exitcode.With(verdict.ExitInconclusive, errors.Join(whys...))
	}
	return nil, nil, exitcode.With(verdict.ExitUsage, fmt.Errorf("%s: no recorded route has a key; name the key under key, or a route under must_not_repeat", f.File))
}

func (f Options) stageOptions() stages.Options {
	o := f.StageOptions(f.Quiet || f.JSON)
	o.Out, o.Seed, o.BinDir, o.Routes = f.Out, f.Seed, f.BinDir, f.Routes
	return o
}
