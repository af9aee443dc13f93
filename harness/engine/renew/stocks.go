package renew

import (
	"cmp"
	"math"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Stock is a number in a row from which a change has taken.
type Stock struct {
	Place  effect.Place
	Change effect.Change
	step   float64
}

// Taken lists the stocks of some changes that would not last for so many further ones.
func Taken(changes []effect.Change, executions float64) (list []Stock) {
	for _, c := range changes {
		for _, d := range delta.Of(c.Old, c.New) {
			if left, _ := delta.Number(d.New); left >= 0 && left < -amountOf(d)*executions {
				list = append(list, Stock{effect.Place{Table: c.TableName(), Column: d.Path.String()}, c, -amountOf(d)})
			}
		}
	}
	return list
}

// Filled is the edit after which a stock lasts for so many executions.
func (s Stock) Filled(executions float64) capture.Edit {
	return capture.Set{Group: capture.RowOf(s.Change, s.Place.Column), Numbers: map[string]float64{s.Place.Column: math.Ceil(2 * s.step * executions)}}
}

// executionsOfTest is more than one testbed usually gets.
const executionsOfTest = 5000

// Scarce names a number in a row from which two executions have taken, and which would not last for a test; "" for none.
func Scarce(executions ...[]effect.Change) string {
	return cmp.Or(ScarceFor(executionsOfTest, executions...)...)
}

// ScarceFor names all that would not last for so many executions.
func ScarceFor(count float64, executions ...[]effect.Change) (places []string) {
	var earlier []Stock
	for _, changes := range executions {
		taken := Taken(changes, count)
		for _, s := range taken {
			if slices.ContainsFunc(earlier, func(e Stock) bool { return e.Place == s.Place && e.Change.Row == s.Change.Row }) {
				places = append(places, s.Place.String())
			}
		}
		earlier = append(earlier, taken...)
	}
	return places
}
