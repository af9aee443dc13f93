package delta

import "slices"

// Run has the values that one run of a request has written, by place, such as {"payments.id": {"41"}}.
type Run map[string][]string

// Generated has the values that a service makes up itself, such as ids, tokens and times, by place. All other values
// are data. No name or form decides that: see Compare.
type Generated map[string][]string

// Compare takes two runs of the same request. A value that only one run has written is generated: with the payments
// {id: 41, cents: 500} and {id: 42, cents: 500}, the id is generated, and the cents are data.
//
// If the second run began with the rows of the first, a running total differs too. Two quick runs may share a time.
func Compare(one, other Run) Generated {
	generated := Generated{}
	for _, runs := range [][2]Run{{one, other}, {other, one}} {
		for place, values := range runs[0] {
			for _, value := range values {
				if !slices.Contains(runs[1][place], value) {
					generated[place] = append(generated[place], value)
				}
			}
		}
	}
	return generated
}

// At reports whether a place holds generated values.
func (g Generated) At(place string) bool { return len(g[place]) > 0 }
