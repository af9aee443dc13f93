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
	ref   string
	unfit error // why the target cannot run this scenario of a suite; nil if it can
}

// choose returns the named scenarios and those of the suite. A target file without either runs every general scenario that it supports.
// A scenario of the suite that the target cannot run stays in the list, and gets an inconclusive result.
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
		switch why := s.CheckTarget(f.Target); {
		case why != nil && general:
			f.skipped = append(f.skipped, terminal.NotRun{Scenario: s.Name, Why: why.Error()})
		case why != nil && f.Share != "": // merge would not know of it
			return nil, fmt.Errorf("scenario %s: %w; with --shard, name the other scenarios instead of their suite", s.Name, why)
		default:
			chosen = append(chosen, namedScenario{s, s.Name, why})
		}
	}
	for _, arg := range args {
		s, err := scenarios.Find(arg)
		if err != nil {
			return nil, err
		}
		if err := s.CheckTarget(f.Target); err != nil {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, err)
		}
		chosen = append(chosen, namedScenario{Scenario: s, ref: arg})
	}
	if len(chosen) > 0 && !slices.ContainsFunc(chosen, func(c namedScenario) bool { return c.unfit == nil }) {
		return nil, fmt.Errorf("no scenario of the suite %s fits %s; for %s, %w", f.Suite, f.File, chosen[0].Name, chosen[0].unfit)
	}
	if len(chosen) == 0 && !general {
		return nil, errors.New("nothing to run: name a scenario (idemstorm scenarios list) or a suite (--suite quick)")
	}
	return chosen, f.check(chosen)
}
