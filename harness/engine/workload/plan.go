package workload

import (
	"errors"
	"fmt"
	"iter"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Input is everything that decides a plan.
type Input struct {
	Spec     Spec
	Seed     uint64
	Contract contract.Contract
	Accounts []target.Account // users of the target with what they own; not changed
	Target   target.Target
	Salt     target.KeyBytes // changes all keys, for a service that has seen those of the seed before; zero changes nothing
	Saved    target.Saved    // by setup requests, for all that KeysWithUser returns

	needs func(target.Sender) // is called for each request that is rendered; may be nil
}

// KeysWithUser are the keys of a plan with their users, each once. Their setup requests must be sent before the plan is built, because it holds the values
// that these save.
func KeysWithUser(in Input) (all []target.Sender, err error) {
	seen := map[target.Sender]bool{}
	in.needs = func(s target.Sender) {
		if !seen[s] {
			seen[s] = true
			all = append(all, s)
		}
	}
	_, err = Build(in)
	return all, err
}

// Repeats is how many operations of a plan use a key that an earlier one of their phase has, and wait for their answer.
// It needs no setup requests.
func Repeats(in Input) (n int, err error) {
	in.needs = func(target.Sender) {}
	p, err := Build(in)
	if err != nil {
		return 0, err
	}
	for i, ph := range p.phases {
		if ph.Keys > 0 && ph.Impatient == 0 {
			n += max(0, int(p.Count(i))-ph.Keys)
		}
	}
	return n, nil
}

// Plan is a workload with every operation fixed. It makes its operations again whenever they are read, so that a long plan takes little memory. A
// Plan is safe for concurrent use.
type Plan struct {
	in     Input
	phases []phasePlan
	digest string
}

// phasePlan is a phase with the numbers that its operations start from.
type phasePlan struct {
	Phase
	first, group int64 // last operation id and group number before it
	count        int64
	positions    []position
}

// Build plans a workload. It fails when the spec is not valid, or when the contract or the fixture lacks what it needs.
func Build(in Input) (*Plan, error) {
	if err := in.Spec.Validate(); err != nil {
		return nil, err
	}
	if len(in.Accounts) == 0 {
		return nil, errors.New("fixture: the subject holds no account")
	}
	p := &Plan{in: in, phases: make([]phasePlan, len(in.Spec.Phases))}

	// Each phase gets an equal part of the positions, so that one phase does not change another. The owners take turns.
	// A lead-in gets none, so that the others keep theirs.
	var positions []position
	for i, more := 0, true; more; i++ {
		more = false
		for _, a := range in.Accounts {
			if i < len(a.Positions) {
				positions = append(positions, position{id: a.Positions[i], user: a.ID})
				more = true
			}
		}
	}
	sum := NewPlanHash()
	var id, group int64
	leadIns := in.Spec.leadIns()
	parts := len(p.phases) - leadIns
	for i, spec := range in.Spec.Phases {
		var part []position
		if n := i - leadIns; n >= 0 {
			part = positions[len(positions)*n/parts : len(positions)*(n+1)/parts]
		}
		p.phases[i] = phasePlan{Phase: spec.complete(), first: id, group: group, positions: part}
		b := p.builder(i)
		err := b.run(func(o history.Operation) bool {
			if in.needs == nil { // KeysWithUser needs no digest
				sum.Add(&o)
			}
			return true
		})
		if err != nil {
			return nil, fmt.Errorf("phases[%d].%w", i, err)
		}
		p.phases[i].count = b.id - id
		id, group = b.id, b.group
	}
	p.digest = sum.Digest()
	return p, nil
}

// Operations yields all operations in the order of their ids.
func (p *Plan) Operations() iter.Seq[history.Operation] {
	return func(yield func(history.Operation) bool) {
		for i := range p.phases {
			for o := range p.Phase(i) {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// Phase yields the operations of one phase, by its place in Phases.
func (p *Plan) Phase(i int) iter.Seq[history.Operation] {
	return func(yield func(history.Operation) bool) {
		_ = p.builder(i).run(yield) // Build has checked that there is no error
	}
}

// Phases are the phases of the spec with all defaults.
func (p *Plan) Phases() []Phase {
	out := make([]Phase, len(p.phases))
	for i := range p.phases {
		out[i] = p.phases[i].Phase
	}
	return out
}

// Count is the number of operations of one phase, by its place in Phases.
func (p *Plan) Count(i int) int64 { return p.phases[i].count }

// Total is the number of operations.
func (p *Plan) Total() (n int64) {
	for _, ph := range p.phases {
		n += ph.count
	}
	return n
}

// Digest is the SHA-256 of all encoded operations, one per line, in hexadecimal.
func (p *Plan) Digest() string { return p.digest }

// position is a position of the fixture with its owner.
type position struct{ id, user int64 }
