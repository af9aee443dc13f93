package scenarios

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
)

// counterparts are the general scenarios that do to any service what these do to the bundled server. They fit their load
// to the service, and need no key store of its own.
var counterparts = map[string]string{
	"body-mismatch":      "mismatch",
	"duplicate-key-race": "race",
	"retry-storm":        "storm",
	"store-outage":       "outage",
}

// SuiteFor returns the scenarios of a suite for a target. A scenario that names endpoints which the target lacks gives way
// to its general counterpart, if it has one.
func SuiteFor(suite string, t target.Target) ([]Scenario, error) {
	written, err := Suite(suite)
	if err != nil {
		return nil, err
	}
	general, err := General(t)
	if err != nil {
		return nil, err
	}
	var list []Scenario
	for _, s := range written {
		name, has := counterparts[s.Name]
		if !has || s.namesEndpointsOf(t) {
			list = append(list, s)
			continue
		}
		// A consumer has no counterpart of the scenarios about answers.
		if i := slices.IndexFunc(general, func(g Scenario) bool { return g.Name == name }); i >= 0 {
			list = append(list, general[i])
		}
	}
	return list, nil
}

// namesEndpointsOf reports whether the target has each endpoint of the scenario's mixes under that very name.
func (s Scenario) namesEndpointsOf(t target.Target) bool {
	for _, ph := range s.Workload.Phases {
		for name := range ph.Mix {
			if e, found := t.Endpoint(name); !found || e.Name() != name {
				return false
			}
		}
	}
	return true
}
