package benchmark

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/cmd/internal/console"
	"github.com/idemstorm/idemstorm/cmd/internal/exitcode"
	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/bench/claim"
	"github.com/idemstorm/idemstorm/harness/engine/service"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
	"github.com/idemstorm/idemstorm/scenarios"
)

// route is one that can be measured, with a target of its own.
type route struct {
	name   string // "" for a file with one request
	target target.Target
	state  *userdata.State
}

// routesOf lists the protected routes of a target, and records them first if its file says so.
func (f *ClaimOptions) routesOf(ctx context.Context, t target.Target, private string) (routes []route, missed []string, _ error) {
	o := (&targetfile.Selection{File: t.PathArgument(), Target: t}).StageOptions(f.Quiet)
	o.Out, o.Seed, o.BinDir, o.Routes = f.Out, f.Bundled.Seed, f.Bundled.BinDir, f.Service.Routes
	loads, left, err := targetfile.Loads(ctx, o, private)
	if err != nil {
		return nil, nil, err
	}
	for _, r := range left {
		missed = append(missed, run.NoLoad(r.Name, strings.TrimSuffix(r.NotTested, ".")))
	}
	for _, load := range loads {
		if load.Alone == nil {
			routes = append(routes, route{target: load.Target})
		}
		for _, name := range withMainFirst(load) {
			alone, err := load.Alone(name)
			if err != nil {
				return nil, nil, exitcode.With(verdict.ExitUsage, err)
			}
			if e := alone.AllEndpoints()[0]; len(routes) == 0 || scenarios.HasLoad(alone) && !e.UsesPosition() {
				routes = append(routes, route{name, alone, load.State})
			}
		}
	}
	if len(routes) == 0 {
		return nil, nil, exitcode.With(verdict.ExitInconclusive, fmt.Errorf("%s: no route with a key can be sent. %s", o.File, strings.Join(missed, ". ")))
	}
	return routes, missed, nil
}

func withMainFirst(load stages.Load) []string {
	if at := slices.Index(load.Routes, load.Target.Main); at > 0 {
		return slices.Concat(load.Routes[at:at+1], load.Routes[:at], load.Routes[at+1:])
	}
	return load.Routes
}

// measureRoutes measures one route after the other. Each takes turns with the route of the same name in the baseline.
func (f *ClaimOptions) measureRoutes(ctx context.Context, o claim.ServiceOptions) (all bench.Result, failed error) {
	private, err := tempdir.New("idemstorm-routes-")
	if err != nil {
		return all, err
	}
	defer func() { failed = errors.Join(failed, private.Remove()) }()
	var sides [][]route
	var missed []string
	for _, t := range o.Targets {
		routes, left, err := f.routesOf(ctx, t, private.Path)
		if err != nil {
			return all, err
		}
		sides, missed = append(sides, routes), append(missed, left...)
	}
	show := console.NewProgress(f.Quiet)
	defer show.Done()
	for i, r := range sides[0] {
		own := o
		if i > 0 {
			own = o.Further()
			own.Dir = filepath.Join(o.Dir, fmt.Sprint("route-", i+1))
		}
		own.Targets, own.States = []target.Target{r.target}, []*userdata.State{r.state}
		for _, baseline := range sides[1:] {
			if at := slices.IndexFunc(baseline, func(b route) bool { return b.name == r.name }); at >= 0 || i == 0 {
				b := baseline[max(at, 0)]
				own.Targets, own.States = append(own.Targets, b.target), append(own.States, b.state)
			}
		}
		own.Progress = func(stage string) { show.Phase(strings.TrimSpace(r.name+" "+stage), 0) }
		if err := os.MkdirAll(own.Dir, 0o755); err != nil {
			return all, err
		}
		measured, err := claim.RunService(ctx, own)
		switch {
		case i == 0:
			all = measured
			all.Missed = missed
		case errors.Is(err, service.ErrTargetFile): // the other routes keep their figures
			all.Missed, err = append(all.Missed, run.NoLoad(r.name, err.Error())), nil
		case measured.Service != nil:
			all.Further = append(all.Further, measured)
		}
		all.Took, all.Interrupted = time.Since(all.Started), ctx.Err() != nil
		if err != nil || all.Interrupted {
			return all, err
		}
	}
	return all, nil
}
