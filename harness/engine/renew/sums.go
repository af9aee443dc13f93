package renew

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// A ledger may keep no balance, and add up its entries. Multiplying all earlier entries raises each such sum, and keeps
// debits and credits equal. That is only tried after the service has run out, since a sum may also count towards a limit.

var numbers = regexp.MustCompile(`\b\d+(\.\d+)?\b`)

// Sums returns an edit for each column that holds an amount of the request in all new rows of some fresh controls.
func Sums(fresh []effect.Window, by int) (edits []capture.Scale) {
	var places []effect.Place
	isAmount := map[effect.Place]bool{}
	for _, w := range fresh {
		for _, c := range w.Changes {
			if c.Old != nil || c.Leaves() {
				continue
			}
			for column, value := range gjson.ParseBytes(c.New).ForEach {
				at := effect.Place{Table: c.Table, Column: column.Str}
				was, isKnown := isAmount[at]
				if !isKnown {
					places = append(places, at)
				}
				isAmount[at] = (was || !isKnown) && hasAmount(w.Request, math.Abs(value.Float())) && !strings.HasSuffix(strings.ToLower(at.Column), "id")
			}
		}
	}
	for _, at := range places {
		if isAmount[at] {
			edits = append(edits, capture.Scale{Group: capture.Group{Table: at.Table}, Column: at.Column, By: by})
		}
	}
	return edits
}

// hasAmount reports whether a body has a number, perhaps in a larger unit: 3.00 for 300 cents.
func hasAmount(body string, amount float64) bool {
	return amount > 0 && slices.ContainsFunc(numbers.FindAllString(body, -1), func(text string) bool {
		sent, _ := strconv.ParseFloat(text, 64) // it has only digits
		zeros := math.Log10(amount / sent)
		return sent > 0 && zeros > -0.5 && math.Abs(zeros-math.Round(zeros)) < 1e-9
	})
}
