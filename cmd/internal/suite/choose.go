package suite

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/scenarios"
)

// counterpart is the general scenario that stands in for one of the bundled server; "" for none. Most services keep their
// keys beside their orders, so the outage of their key store is that of their database. One without a database server
// still gets the kill of that outage, which also ends an SQLite inside it.
func counterpart(name string, t target.Target) string {
	switch {
	case name != "store-outage":
		return ""
	case t.Running() || t.UsesSQL() || len(t.Stores) > 0:
		return "outage"
	}
	return "crash"
}

// furtherOutages join the quick suite for a service that has such a store or provider.
var furtherOutages = []string{"redis-outage", "stores-outage", providerOutage}

const providerOutage = "provider-times-out"

// suiteFor returns the scenarios of a suite. One that the target cannot run gives way to its counterpart.
func suiteFor(name string, t target.Target) ([]scenarios.Scenario, error) {
	suite, err := scenarios.Suite(name)
	if err != nil {
		return nil, err
	}
	for i, s := range suite {
		other := counterpart(s.Name, t)
		isListed := slices.ContainsFunc(suite, func(s scenarios.Scenario) bool { return s.Name == other })
		if other == "" || isListed || s.CheckTarget(t) == nil {
			continue
		}
		if suite[i], err = scenarios.Find(other); err != nil {
			return nil, err
		}
	}
	if name != "quick" || t.PathArgument() == "" {
		return suite, nil
	}
	general, err := scenarios.General(t)
	isLeftOut := func(s scenarios.Scenario) bool {
		return !slices.Contains(furtherOutages, s.Name) || s.CheckTarget(t) != nil
	}
	return append(suite, slices.DeleteFunc(general, isLeftOut)...), err
}

// namedScenario is a scenario with the name or file from the command line, and the routes that it is sent to.
type namedScenario struct {
	scenarios.Scenario
	ref     string
	unfit   error // why the target cannot run this scenario of a suite; nil if it can
	load    stages.Load
	loadAt  int
	spread  bool // it names no routes itself
	ofSuite bool // the command line does not name it
	further bool // its load is not the first
}

// findNamed reads the scenarios on the command line.
func findNamed(args []string) (named []namedScenario, _ error) {
	for _, arg := range args {
		s, err := scenarios.Find(arg)
		if err != nil {
			return nil, err
		}
		named = append(named, namedScenario{Scenario: s, ref: arg})
	}
	return named, nil
}

// choose returns the named scenarios and those of the suite, for each load. A target file without either runs every general
// scenario that it supports. A scenario of the suite that the target cannot run stays in the list, and gets an inconclusive result.
func (f *Options) choose(named []namedScenario, loads []stages.Load) (chosen []namedScenario, err error) {
	general := f.File != "" && f.Suite == "" && len(named) == 0
	f.shared = loads
	for i, load := range loads {
		suite, err := f.suiteOf(load.Target, general)
		if err != nil {
			return nil, err
		}
		for _, s := range suite {
			c, wanted := f.place(namedScenario{Scenario: s, ref: s.Name, ofSuite: true}, loads, i)
			switch {
			case !wanted:
			case c.unfit != nil && general:
				f.skipped = append(f.skipped, terminal.NotRun{Scenario: c.Name, Why: c.unfit.Error()})
			case c.unfit != nil && f.Share != "": // merge would not know of it
				return nil, fmt.Errorf("scenario %s: %w; with --shard, name the other scenarios instead of their suite", c.Name, c.unfit)
			default:
				chosen = append(chosen, c)
			}
		}
	}
	for _, s := range named {
		var places []namedScenario
		for i := range loads {
			if c, wanted := f.place(s, loads, i); wanted {
				places = append(places, c)
			}
		}
		if !slices.ContainsFunc(places, namedScenario.fits) {
			return nil, fmt.Errorf("scenario %s: %w", s.Name, places[0].unfit)
		}
		chosen = append(chosen, places...)
	}
	if len(chosen) > 0 && !slices.ContainsFunc(chosen, namedScenario.fits) {
		return nil, fmt.Errorf("no scenario of the suite %s fits %s; for %s, %w", f.Suite, f.File, chosen[0].Name, chosen[0].unfit)
	}
	if len(chosen) == 0 && !general {
		return nil, errors.New("nothing to run: name a scenario (idemstorm scenarios list) or a suite (--suite quick)")
	}
	return chosen, f.check(chosen)
}

func (c namedScenario) fits() bool { return c.unfit == nil }

// limitHasRate reports whether --p99 holds for steady traffic at --rate, and not for the scenarios of the suite.
func (f Options) limitHasRate() bool { return f.Suite != "" && f.Gates.p99 != 0 && f.Arrivals != 0 }

func (f Options) suiteOf(t target.Target, general bool) (suite []scenarios.Scenario, err error) {
	if general {
		return scenarios.General(t)
	}
	if f.Suite != "" {
		suite, err = suiteFor(f.Suite, t)
	}
	isSteady := func(s scenarios.Scenario) bool { return s.Name == scenarios.Steady }
	if err != nil || !f.limitHasRate() || slices.ContainsFunc(suite, isSteady) {
		return suite, err
	}
	steady, err := scenarios.Find(scenarios.Steady)
	return append(suite, steady), err
}

// place gives a scenario one of the loads. One that names its routes wants only the load that has them.
func (f Options) place(c namedScenario, loads []stages.Load, i int) (_ namedScenario, wanted bool) {
	c.load, c.loadAt = loads[i], i
	t := c.load.Target
	if len(loads) == 1 && len(f.Routes) == 0 {
		c.load.Routes = nil
	}
	c.spread = f.File != "" && !slices.ContainsFunc(loads, func(l stages.Load) bool { return !c.NamesNoRoutes(l.Target) })
	if c.spread {
		c.Scenario, wanted = c.Over(t), i == 0 || scenarios.HasLoad(t)
		if i > 0 {
			main, _ := t.Endpoint(contract.ServiceRoute)
			c.further = true
			c.Name = fmt.Sprintf("%.64s", c.Name+"-"+notInNames.ReplaceAllString(strings.ToLower(main.Name()), "-"))
		}
	} else {
		wanted, c.unfit = i == ownLoad(c.Scenario, loads), checkTogether(c.Scenario, loads)
	}
	if c.ref == scenarios.Steady && f.Gates.p99 != 0 {
		c.Scenario = c.For(t).LongEnough(f.Arrivals)
	}
	c.unfit = cmp.Or(c.unfit, c.CheckTarget(t))
	return c, wanted
}

var notInNames = regexp.MustCompile(`[^a-z0-9]+`)

// loadOf is the place of the load with an endpoint; -1 for none.
func loadOf(route string, loads []stages.Load) int {
	return slices.IndexFunc(loads, func(l stages.Load) bool { _, has := l.Target.Endpoints[route]; return has })
}

// ownLoad is the place of the load with the routes that a scenario names.
func ownLoad(s scenarios.Scenario, loads []stages.Load) (at int) {
	for _, name := range s.Routes() {
		at = max(at, loadOf(name, loads))
	}
	return at
}

func checkTogether(s scenarios.Scenario, loads []stages.Load) error {
	for _, name := range s.Routes() {
		if at := loadOf(name, loads); at >= 0 && at != ownLoad(s, loads) {
			return fmt.Errorf("mix.%s: its key, contract or webhook is not that of the other endpoints; write a scenario for each", name)
		}
	}
	return nil
}
