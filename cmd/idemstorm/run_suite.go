package main

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// counterparts are the general scenarios that stand in for scenarios of the bundled server. Most services keep their
// keys beside their orders, so the outage of their key store is that of their database.
var counterparts = map[string]string{"store-outage": "outage"}

// suiteFor returns the scenarios of a suite. One that the target cannot run gives way to its counterpart.
func suiteFor(name string, t target.Target) ([]scenarios.Scenario, error) {
	suite, err := scenarios.Suite(name)
	if err != nil {
		return nil, err
	}
	for i, s := range suite {
		other, has := counterparts[s.Name]
		isListed := slices.ContainsFunc(suite, func(s scenarios.Scenario) bool { return s.Name == other })
		if !has || isListed || s.CheckTarget(t) == nil {
			continue
		}
		if suite[i], err = scenarios.Find(other); err != nil {
			return nil, err
		}
	}
	return suite, nil
}
