package combined

import "github.com/idemstorm/idemstorm/harness/facts/result"

// Tier says when a stage runs. All routes have one tier before any has the next. 0 is that of a test of an earlier release.
type Tier int

// The tiers, in their order.
const (
	Duplicates Tier = iota + 1 // the check, a retry and the likeliest races
	Failures                   // a lost answer and one error for each effect
	Pairs                      // two different requests
	Rest                       // all orders, kills, variations, scenarios and timers
)

// Tiers lists them.
var Tiers = []Tier{Duplicates, Failures, Pairs, Rest}

// String says what a tier tries.
func (t Tier) String() string {
	return map[Tier]string{
		Duplicates: "retries and races",
		Failures:   "failures between effects",
		Pairs:      "pairs of requests",
		Rest:       "all orders, kills and variations",
	}[t]
}

// A short test leaves a part of some stages to its last tier, under these names.
const (
	AllOrders = result.AllOrders
	Kills     = result.Kills
	AllPairs  = result.AllPairs
)

// Whole names the stage that does the work of a stage in a test that is not short. Target files and flags may use it for both.
func Whole(stage string) string { return result.WholeStage(stage) }
