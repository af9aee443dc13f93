package compete

import (
	"context"
	"fmt"
	"math"
	"regexp"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/facts/request"
)

// A limit on a sum of rows has no number that the test could edit. A request with a larger amount brings it near.

// namesRow matches a field such as user_id. An id that no row has may crash the service, so it is no amount.
var namesRow = regexp.MustCompile(`(?i:^id|_id)$|[a-z]I[dD]$`)

// amounts has an approach for each number of the request that an execution saves, such as 5 in {"pages": 5}.
func (s *session) amounts(ctx context.Context, pair Trial, executed Changes) (approaches []approach) {
	if !s.Itself { // the field may mean something else in the second request
		return nil
	}
	saved := wholeNumbersIn(executed)
	for _, field := range firstAndLastOfLists(namedFields(s.service.Requests[0])) {
		amount, fraction, isNumber := field.Number()
		if !isNumber || !saved[amount] || namesRow.MatchString(field.Key) || isElement(field) {
			continue
		}
		asking := func(value int64) state {
			near := state{Trial: pair, madeUp: fmt.Sprintf("a request with the amount %d in place of %d", value, amount)}
			near.Amount = Replacement{field, strconv.FormatInt(value, 10) + fraction}
			return near
		}
		a := approach{at: asking, near: max(amount, 1), far: farAway, between: byRatio, operations: fewOperations}
		if rows := countAdded(executed); a.near <= rows && countAdded(s.run(ctx, asking(a.near+1).sending(0)).Rows) > rows {
			a.far = manyOperations // it says how many rows to write, as in {"copies": 3}
		}
		approaches = append(approaches, a)
	}
	return approaches
}

var indexInName = regexp.MustCompile(`\b\d+\b`)

// firstAndLastOfLists leaves out the lines between those two, so that a long order needs no more trials than a short one.
func firstAndLastOfLists(fields []request.Field) (kept []request.Field) {
	at := map[string][]int{}
	for _, f := range fields {
		name := indexInName.ReplaceAllString(f.Name, "*")
		if len(at[name]) == 2 {
			kept[at[name][1]] = f
			continue
		}
		at[name], kept = append(at[name], len(kept)), append(kept, f)
	}
	return kept
}

func countAdded(c Changes) (rows int64) {
	for _, row := range c {
		if row.Added {
			rows++
		}
	}
	return rows
}

// isElement is true for the 7 in {"seats": [7, 8]}. Such a list names rows.
func isElement(f request.Field) bool { return !strings.HasSuffix(f.Name, f.Key) }

// wholeNumbersIn has the numbers of the written rows without their signs and fractions, so 12 for -12.50.
func wholeNumbersIn(c Changes) map[int64]bool {
	numbers := map[int64]bool{}
	for _, row := range c {
		for _, text := range delta.Flatten(row.Row) {
			n, isNumber := delta.Number(text)
			if isNumber && row.Added {
				numbers[int64(math.Abs(n))] = true
			}
		}
	}
	return numbers
}

// byRatio takes the geometric mean, and ends a tenth short of the largest amount.
func byRatio(near, far int64) int64 {
	if far-near <= near/10 {
		return near
	}
	return min(max(int64(math.Sqrt(float64(near)*float64(far))), near+1), far-1)
}
