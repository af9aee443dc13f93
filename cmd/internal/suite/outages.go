package suite

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/testbed/fault"
	"github.com/idemstorm/idemstorm/reports/terminal"
	"github.com/idemstorm/idemstorm/scenarios"
)

// fitOutages changes the scenarios that follow one of the quick suite, so that they strike what its routes use. A store
// may be connected and idle, and the target file need not name a provider.
func (f Options) fitOutages(out *output, ran namedScenario, later []namedScenario, unused []fault.Target, isSure bool) []namedScenario {
	if f.Suite != "quick" || f.File == "" || f.part != nil || slices.Contains(furtherOutages, ran.ref) {
		return later
	}
	isOwn := func(c namedScenario) bool {
		return c.loadAt == ran.loadAt && c.ofSuite && slices.Contains(furtherOutages, c.ref)
	}
	later = slices.DeleteFunc(slices.Clone(later), func(c namedScenario) bool {
		isIdle := isSure && isOwn(c) && c.For(c.load.Target).StrikesOnly(unused)
		if isIdle {
			out.flags.skipped = append(out.flags.skipped, terminal.NotRun{Scenario: c.Name, Why: "the routes send nothing to what it strikes"})
		}
		return isIdle
	})
	isListed := slices.ContainsFunc(later, func(c namedScenario) bool { return c.loadAt == ran.loadAt && c.ref == providerOutage })
	if s, err := scenarios.Find(providerOutage); err == nil && !isListed && !slices.Contains(unused, fault.PaymentProvider) {
		if c, wanted := f.place(namedScenario{Scenario: s, ref: s.Name, ofSuite: true}, f.shared, ran.loadAt); wanted && c.fits() {
			later = append(later, c)
		}
	}
	return later
}
