package workload

import (
	"cmp"
	"hash/fnv"
	"iter"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/history"
)

// Share is a part of a plan, which one load generator sends. It has everything that it needs in memory, and travels as JSON.
type Share struct {
	Seed    uint64                `json:"seed"`
	Retries map[string]Retry      `json:"retries"`
	Phases  []Phase               `json:"phases"`
	Ops     [][]history.Operation `json:"ops"`  // of each phase, in the order of their ids
	Last    int64                 `json:"last"` // id of the last operation of the whole plan
}

// nameUnion knows which names must be sent by the same load generator: of two, the alphabetically later one leads to the earlier one.
type nameUnion map[string]string

func (t nameUnion) first(name string) string {
	for t[name] != "" {
		name = t[name]
	}
	return name
}

func (t nameUnion) join(a, b string) {
	if a, b = t.first(a), t.first(b); a != b {
		t[max(a, b)] = min(a, b)
	}
}

// Shares are the parts of the plan that several load generators send. All operations with the same key are in one share, and so are those that are sent
// at one instant or after each other. Together, the shares have every operation once, and about as many clients as the plan.
func (p *Plan) Shares(of int) []Share {
	tied, names, groups := nameUnion{}, make([]string, p.Total()+1), map[int64]string{}
	for o := range p.Operations() {
		name := cmp.Or(o.Key, o.Token, string(history.AppendOperation(nil, &history.Operation{ID: o.ID})))
		names[o.ID] = name
		if o.After != 0 {
			tied.join(name, names[o.After])
		}
		if other, grouped := groups[o.Group]; o.Group != 0 && grouped {
			tied.join(name, other)
		}
		groups[o.Group] = name
	}
	phases, shares := p.Phases(), make([]Share, of)
	for i := range phases {
		phases[i].Clients = (phases[i].Clients + of - 1) / of
	}
	for n := range shares {
		shares[n] = Share{Seed: p.in.Seed, Retries: p.in.Spec.Retries, Phases: phases, Ops: make([][]history.Operation, len(phases)), Last: p.Total()}
	}
	for i := range phases {
		for o := range p.Phase(i) {
			sum := fnv.New64a()
			sum.Write([]byte(tied.first(names[o.ID])))
			ops := shares[sum.Sum64()%uint64(of)].Ops
			ops[i] = append(ops[i], o)
		}
	}
	return shares
}

// Operations yields the operations in the order of their ids.
func (s Share) Operations() iter.Seq[history.Operation] {
	return func(yield func(history.Operation) bool) {
		for _, phase := range s.Ops {
			for _, o := range phase {
				if !yield(o) {
					return
				}
			}
		}
	}
}

// Traffic returns what the load generator needs of a plan.
func (s Share) Traffic() Traffic {
	return Traffic{
		Phases: s.Phases, Operations: func(phase int) iter.Seq[history.Operation] { return slices.Values(s.Ops[phase]) },
		Count: func(phase int) int64 { return int64(len(s.Ops[phase])) }, Last: s.Last, Seed: s.Seed, Retries: s.Retries,
	}
}

// Traffic returns what the load generator needs of a plan.
func (p *Plan) Traffic() Traffic {
	return Traffic{Phases: p.Phases(), Operations: p.Phase, Count: p.Count, Last: p.Total(), Seed: p.in.Seed, Retries: p.in.Spec.Retries}
}

// Traffic is what a load generator sends: a whole plan, or a share of it.
type Traffic struct {
	Phases     []Phase
	Operations func(phase int) iter.Seq[history.Operation]
	Count      func(phase int) int64
	Last       int64 // the highest id that an operation can have
	Seed       uint64
	Retries    map[string]Retry
}

// Retry finds a retry policy by its name; without one a client makes a single attempt.
func (s Traffic) Retry(name string) Retry {
	if r, ok := s.Retries[name]; ok {
		return r
	}
	return Retry{Attempts: 1}
}
