package stages

import (
	"fmt"
	"hash/crc32"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/judge/flow"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// A test of several routes is one test for each of them. This file lists the endpoints, and chooses among all routes.

// route is one that may get a test.
type route struct {
	combined.Route
	kept    *record.Kept    // nil for an endpoint
	replays []replayWay     // the ways to send that request, the likeliest first
	session record.Session  // that its test makes anew, and that its rivals use too; nil for none
	state   *userdata.State // nil for an endpoint
	signed  bool
	hasKey  bool                                 // of a recorded one
	twice   []flow.Twice                         // see probe.Route
	others  func(yield func(target.Target) bool) // further recorded requests; nil for none
	// mayBeIdle says that it has shown no change, and that neither a key nor its answer promises one.
	mayBeIdle bool
	// onlySession says that it has shown no work beside its session, and that its answer promises none.
	onlySession bool
	// aimed lists the ways to send it on the resource of another route; nil if they have none in common.
	aimed func(at *route) func(yield func(target.Target) bool)
}

func endpointRoutes(o Options) (routes []*route, _ error) {
	file, err := specfile.Read(o.File)
	if err != nil {
		return nil, err
	}
	for _, name := range o.Target.RouteNames() {
		own, err := parseRoute(o, file, name)
		if err != nil {
			return nil, err
		}
		e, _ := own.Endpoint(contract.ServiceRoute)
		r := &route{signed: own.Webhook.Active()}
		r.Route = combined.Route{Name: name, Title: titleOf(own), Request: requestOf(own), Field: "endpoints"}
		r.aimed = func(at *route) func(func(target.Target) bool) {
			other, _ := parseRoute(o, file, at.Name) // it has been read before
			if theirs, _ := other.Endpoint(contract.ServiceRoute); e.Setup != nil || theirs.Setup != nil {
				return nil // it lacks the values that its own setup saves
			}
			return slices.Values([]target.Target{own})
		}
		routes = append(routes, r)
	}
	for _, r := range routes {
		if slices.ContainsFunc(routes, func(other *route) bool { return other != r && strings.HasPrefix(other.Title+" (", r.Title+" (") }) {
			r.Title += " (" + r.Name + ")"
		}
	}
	return routes, nil
}

// parseRoute reads the target of one route from a text, as if that stood in the target file of the test.
func parseRoute(o Options, text []byte, name string) (target.Target, error) {
	own, err := target.Parse(o.File, target.ForRoute(text, name, o.Target.File()))
	own.Start.Downloads = o.Target.Start.Downloads // a flag may have set it
	return own, err
}

// choose applies Options.Routes and the shard. It also counts the routes that other shards test.
func choose(o Options, all []*route) (chosen []*route, inOtherShards int, _ error) {
	var names []string
	for _, r := range all {
		names = append(names, r.Name)
	}
	for _, name := range o.Routes {
		if !slices.ContainsFunc(all, func(r *route) bool { return r.In([]string{name}) }) {
			return nil, 0, fmt.Errorf("--route: %q is none of %s", name, strings.Join(names, ", "))
		}
	}
	for _, r := range all {
		// Each job of a matrix records anew, and may hear other routes. So only the name decides.
		inShard := o.Shards == 0 || int(crc32.ChecksumIEEE([]byte(r.Name))%uint32(o.Shards)) == o.Shard-1
		isDeclined := r.In(o.Target.Untested) && len(o.Routes) == 0
		switch {
		case len(o.Routes) > 0 && !r.In(o.Routes):
		case inShard && isDeclined:
			r.NotTested = "the target file names it under untested"
			chosen = append(chosen, r)
		case inShard:
			chosen = append(chosen, r)
		case !isDeclined && r.NotTested == "" && !r.mayBeIdle && !r.onlySession:
			inOtherShards++
		}
	}
	if len(chosen) == 0 {
		name := fmt.Sprintf("shard %d/%d", o.Shard, o.Shards)
		note := combined.Route{Name: name, Title: name, NotTested: "all routes are in other shards", Needless: true}
		chosen = append(chosen, &route{Route: note})
	}
	return chosen, inOtherShards, nil
}
