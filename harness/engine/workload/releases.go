package workload

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
)

// releases is the number of releases whose plans can be made again. Code that changes a plan keeps the old one for them.
const releases = 2

// BuildAgain is Build for a run that repeats another one. If digest is the beginning of the digest that a release got from
// this input, it returns that plan. Otherwise it returns today's.
func BuildAgain(in Input, digest string) (*Plan, error) {
	plan, err := Build(in)
	if err != nil || strings.HasPrefix(plan.digest, digest) {
		return plan, err
	}
	for in.release = releases; in.release > 0; in.release-- {
		if earlier, err := Build(in); err == nil && strings.HasPrefix(earlier.digest, digest) {
			return earlier, nil
		}
	}
	return plan, nil
}

// Predates says whether the plan is of a release that sent no requests for an invariant.
func (p *Plan) Predates(invariant string) bool {
	later := []contract.Situation{contract.SimilarKey, contract.Respelled, contract.Corrected, contract.DifferentRequest}
	return p.in.release == 1 && slices.ContainsFunc(later, func(s contract.Situation) bool { return s.Invariant() == invariant })
}
