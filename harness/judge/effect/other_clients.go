package effect

import (
	"fmt"
	"slices"
)

// AboutOtherClients is the line for the user if CallsOfOtherClients finds some; otherwise "".
func AboutOtherClients(f Facts) string {
	calls := CallsOfOtherClients(f.Controls)
	if len(calls) == 0 {
		return ""
	}
	return fmt.Sprintf("the service adds the rows of this %s and calls %s also while the test sends none, so its executions cannot be counted. "+
		"Take the load generator, or any other client, out of your start command", f.Declared.Words().Request, calls[0])
}

// CallsOfOtherClients lists the calls of a request that the service also makes while the test sends nothing, together
// with new rows in each table to which the request adds some. Another client then sends such requests, as a load
// generator in a Procfile does, and no count tells its calls from those of the test.
func CallsOfOtherClients(controls []Window) (calls []string) {
	fresh, idle := tablesAddedTo(controls, Fresh), tablesAddedTo(controls, Idle)
	hasRows := false
	for place, isCall := range fresh {
		_, alsoIdle := idle[place]
		if !isCall && !alsoIdle {
			return nil
		}
		hasRows = hasRows || !isCall
		if isCall && alsoIdle {
			calls = append(calls, place)
		}
	}
	if !hasRows {
		return nil
	}
	slices.Sort(calls)
	return calls
}

// tablesAddedTo has the tables with new rows in the controls of one kind, and says which of them are calls.
func tablesAddedTo(controls []Window, kind Kind) map[string]bool {
	tables := map[string]bool{}
	for _, w := range controls {
		for _, c := range w.Changes {
			if w.Kind == kind && c.Old == nil {
				tables[c.Table] = c.Store == Calls
			}
		}
	}
	return tables
}
