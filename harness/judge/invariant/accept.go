package invariant

import (
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// What only target files say.
const (
	anything contract.Treatment = "anything" // the situation is not stated
	unmarked contract.Treatment = "unmarked" // replays have no marker
)

// accept ends a sentence about an answer that may be meant: it names the line of the target file that says so.
func accept(row contract.Promise) string {
	if slices.Contains(row.Status, http.StatusInternalServerError) { // nobody means to answer so
		return ""
	}
	line := fmt.Sprintf("does: %s", row.Does)
	switch {
	case row.Does == unmarked:
		line = "marker: none"
	case len(row.Status) > 0:
		line += ", status: " + strings.Join(strings.Fields(fmt.Sprint(row.Status)), ", ")
	}
	return fmt.Sprintf(" If the service means to do that, write in the target file: contract: {%s: {%s}}", row.Situation, line)
}

// rowForAnswer is the row by which an answer would be right. first is the request that the situation began with; nil if there is none. ok is false if the contract
// cannot say it.
func rowForAnswer(p contract.Promise, first, a *attempt) (row contract.Promise, ok bool) {
	can := func(t contract.Treatment) bool { return slices.Contains(p.Situation.Choices(), t) }
	success := contract.Success(a.status)
	same := first != nil && first != a && a.status == first.status && a.body == first.body
	repeated := a.marked || same && success
	row = contract.Promise{Situation: p.Situation, Does: contract.Refuses}
	switch {
	case success && (p.Situation == contract.SimilarKey || p.Situation == contract.Corrected || p.Situation == contract.DifferentRequest): // no contract lets a success do nothing
		return row, false
	case p.Does == contract.Replays && same && !a.marked && (len(p.Status) == 0 || p.Allows(int(a.status))):
		return contract.Promise{Situation: contract.Repeated, Does: unmarked}, true // it lacks nothing else
	case repeated && p.Situation == contract.OtherUser: // one user sees what belongs to another
		return row, false
	case success && can(contract.Waits):
		row.Does = contract.Waits
	case repeated && can(contract.Replays):
		row.Does = contract.Replays
	case success && can(contract.Executes):
		row.Does = contract.Executes
	case success && can(contract.Replays):
		row.Does, row.Status = contract.Replays, []int{int(a.status)}
	case p.Situation == contract.FirstUse && a.status >= 400:
		return row, false
	case p.Situation == contract.FirstUse:
		row.Does = contract.Executes
	case !can(contract.Refuses):
		row.Does = anything
	}
	if row.Does == contract.Refuses || row.Does == p.Does {
		row.Status = []int{int(a.status)}
	}
	return row, true
}
