package suite

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/recorded"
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
	loads, routes, err := stages.Loads(ctx, stages.Options{
		Target: f.Target, File: f.File, Out: f.Out, Seed: f.Seed, BinDir: f.BinDir, Routes: f.Routes,
		Describe: func(method, path string, header http.Header, body []byte) (string, error) {
			return recorded.Heard(f.Target.KeyName, method, path, header, body)
		},
		Tell: func(line string) {
			if !f.Quiet && !f.JSON {
				console.WriteNote(os.Stderr, os.Stderr, "idemstorm: "+line)
			}
		},
	}, private)
	switch {
	case err != nil && f.Target.Records():
		return nil, nil, exitcode.StoppedOr(ctx, exitcode.ByCause(err))
	case err != nil:
		return nil, nil, exitcode.With(verdict.ExitUsage, err)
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
