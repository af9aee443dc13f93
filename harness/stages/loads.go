package stages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/specfile"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/probe/record"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/userdata"
)

// This file gives idemstorm run the routes of a target file.

// Load is a group of routes that one run sends together.
type Load struct {
	Target target.Target
	State  *userdata.State // with which its stores begin; nil unless it was recorded
	Routes []string        // as Options.Routes names them

	// Alone returns the target with only one of Routes. It is nil for a file with one request.
	Alone func(route string) (target.Target, error)

	heard   *record.Recording // nil unless it was recorded
	heardOn target.Target     // with the repairs of that recording
}

// Loads shares out the routes of a target. missed are those that should have load, and can have none. private is a
// folder that must stay while the loads are used.
func Loads(ctx context.Context, o Options, private string) (loads []Load, missed []combined.Route, _ error) {
	if o.Target.Records() {
		return recordedLoads(ctx, o, private)
	}
	names := slices.Clone(o.Target.RouteNames())
	if names == nil && len(o.Routes) > 0 {
		return nil, nil, fmt.Errorf("--route: %s has one request; it needs endpoints or record", o.File)
	}
	if names == nil {
		return []Load{{Target: o.Target}}, nil, nil
	}
	if at := slices.IndexFunc(o.Routes, func(name string) bool { return !slices.Contains(names, name) }); at >= 0 {
		return nil, nil, fmt.Errorf("--route: %q is none of %s", o.Routes[at], strings.Join(names, ", "))
	}
	names = slices.DeleteFunc(names, func(name string) bool { return len(o.Routes) > 0 && !slices.Contains(o.Routes, name) })
	isRead := func(name string) bool { e, found := o.Target.Endpoints[name]; return found && e.IsRead() }
	if first := slices.IndexFunc(names, func(name string) bool { return !isRead(name) }); first > 0 && o.Target.Main == "" {
		names[0], names[first] = names[first], names[0]
	}
	text, err := specfile.Read(o.File)
	if err != nil {
		return nil, nil, err
	}
	alone := func(route string) (target.Target, error) {
		groups, err := target.Groups(o.Target, text, []string{route})
		if err != nil {
			return target.Target{}, err
		}
		return groups[0], nil
	}
	groups, err := target.Groups(o.Target, text, names)
	for _, group := range groups {
		load := Load{Target: group, Alone: alone}
		for _, e := range group.AllEndpoints() {
			load.Routes = append(load.Routes, e.Name())
		}
		loads = append(loads, load)
	}
	return loads, nil, err
}
