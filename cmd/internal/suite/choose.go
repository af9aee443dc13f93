package suite

import (
	"errors"
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/terminal"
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

// namedScenario is a scenario with the name or file from the command line.
type namedScenario struct {
	scenarios.Scenario
	ref string
}

// choose returns the named scenarios and those of the suite. A target file without either runs every general scenario that it supports.
func (f *Options) choose(args []string) (chosen []namedScenario, err error) {
	var suite []scenarios.Scenario
	general := f.File != "" && f.Suite == "" && len(args) == 0
	if general {
		suite, err = scenarios.General(f.Target)
	} else if f.Suite != "" {
		suite, err = suiteFor(f.Suite, f.Target)
	}
	if err != nil {
		return nil, err
	}
	for _, s := range suite {
		if why := s.CheckTarget(f.Target); why != nil {
			f.skipped = append(f.skipped, terminal.NotRun{Scenario: s.Name, Why: why.Error()})
			continue
		}
		chosen = append(chosen, namedScenario{s, s.Name})
	}
	for _, arg := range args {
		s, err := scenarios.Find(arg)
		if err != nil {
			return nil, err
		}
		if err := s.CheckTarget(f.Target); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
		chosen = append(chosen, namedScenario{s, arg})
	}
	if len(chosen) == 0 && f.Suite != "" && len(f.skipped) > 0 {
		return nil, fmt.Errorf("no scenario of the suite %s fits %s; for %s, %s", f.Suite, f.File, f.skipped[0].Scenario, f.skipped[0].Why)
	}
	if len(chosen) == 0 && !general {
		return nil, errors.New("nothing to run: name a scenario (idemstorm scenarios list) or a suite (--suite quick)")
	}
	return chosen, f.check(chosen)
}
