package invariant

import (
	"fmt"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// slowEnough is how long a request must take for its duplicates of the same instant to meet it in flight, whatever the machine is busy with.
const slowEnough = int64(100 * time.Millisecond)

// races are the answered operations that probe a situation, by key: those of one key were sent at one instant.
func (ix *index) races(s contract.Situation) (races [][]*attempt) {
	for _, sc := range ix.scopes {
		var race []*attempt
		for _, op := range sc.ops() {
			if !op.once || op.spellingName() != s.Probe() {
				continue
			}
			if a := op.answered(); a != nil {
				race = append(race, a)
			}
		}
		if len(race) > 1 {
			races = append(races, race)
		}
	}
	return races
}

// judgeInFlight looks at equal requests of one instant. All of them may succeed if the first ended before the server looked at the others;
// if that is so for every slow request, the server lets duplicates wait.
func (ix *index) judgeInFlight(p contract.Promise, res *checked) {
	defer ix.judgeHeld(p, res) // the doubt below is about requests of one instant alone
	refused, slow := 0, []*attempt(nil)
	for _, race := range ix.races(p.Situation) {
		for _, a := range race {
			res.countChecked()
			switch {
			case contract.Success(a.status):
			case unavailable(a) && !slices.Contains(p.Status, int(a.status)):
				res.doubt = whyUnavailable(a)
			case p.Does == contract.Refuses && notRefused(p, a) == "":
				refused++
			default:
				res.addViolation(a.op.scope.wrongAnswer(p, fmt.Sprintf("%d %s", a.received, a.errorText().text), a))
			}
		}
		if first := firstSuccess(race); first != nil && first.done-first.sent >= slowEnough {
			slow = append(slow, race...)
		}
	}
	switch {
	case p.Does != contract.Refuses || refused > 0 || res.looked == 0 || res.count > 0:
	case len(slow) == 0:
		res.doubt = fmt.Sprintf("no duplicate arrived while its first request ran, because slow_body was answered within %s: write one that takes longer", time.Duration(slowEnough))
	default:
		seen := fmt.Sprintf("no refusal among %d requests of one instant: duplicates wait", len(slow))
		res.addViolation(slow[0].op.scope.wrongAnswer(p, seen, slow[:min(3, len(slow))]...))
	}
}

// firstSuccess is the successful answer that came first; nil if there is none.
func firstSuccess(race []*attempt) (first *attempt) {
	for _, a := range race {
		if contract.Success(a.status) && (first == nil || a.done < first.done) {
			first = a
		}
	}
	return first
}

// judgeOtherInFlight looks at two different requests of one instant. The second meets the first in flight, or comes just after it: the contract's rows
// for both are right answers.
func (ix *index) judgeOtherInFlight(p contract.Promise, res *checked) {
	allows := func(p contract.Promise, a *attempt) bool {
		switch p.Does {
		case contract.Refuses:
			return notRefused(p, a) == ""
		case contract.Replays:
			return contract.Success(a.status)
		}
		return p.Does == contract.Unstated
	}
	ix.judgeHeld(p, res)
	later := ix.contract.Promise(contract.OtherRequest)
	for _, race := range ix.races(p.Situation) {
		winner := firstSuccess(race)
		if winner == nil {
			continue
		}
		for _, a := range race {
			if a.op.request == winner.op.request || unavailable(a) && !slices.Contains(p.Status, int(a.status)) {
				continue
			}
			res.countChecked()
			if !allows(p, a) && !allows(later, a) {
				res.addViolation(a.op.scope.wrongAnswer(p, fmt.Sprintf("%d %s", a.received, a.errorText().text), winner, a))
			}
		}
	}
}
