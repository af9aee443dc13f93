package serial

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
)

// A number from a sequence identifies a row as a long random value does, but only within its sequence: order 7 and
// payment 7 have nothing to do with each other. This file compares such numbers by their structure.

// Drawn are the numbers that one sequence has given out during a run.
type Drawn struct {
	Sequence    string
	Columns     []string `json:",omitempty"` // that it fills, as table.column
	First, Last int64
	Reused      bool `json:",omitempty"` // the next run may get the same ones
}

var digits = regexp.MustCompile(`\d+`)

// Has reports whether a value is one of the numbers, or is made from one.
func (d Drawn) Has(value string) bool {
	parts := digits.FindAllString(value, -1)
	if number.MatchString(value) {
		parts = []string{value}
	}
	return slices.ContainsFunc(parts, func(part string) bool {
		n, err := strconv.ParseInt(part, 10, 64)
		return err == nil && d.First <= n && n <= d.Last
	})
}

// sequencesOf lists those from which the value in a place may have come. Several do if they count in step.
func (e End) sequencesOf(place, value string) (names []string) {
	for _, d := range e.Drawn {
		if d.Has(value) && slices.Contains(d.Columns, place) {
			return []string{d.Sequence}
		} else if d.Has(value) {
			names = append(names, d.Sequence)
		}
	}
	return names
}

// mayBeReused reports whether a value that two runs share may still be made from a drawn number.
func (e End) mayBeReused(value string) bool {
	return kindOf(value) != instant && slices.ContainsFunc(e.Drawn, func(d Drawn) bool { return d.Reused && d.Has(value) })
}

// noteVarying takes a value that one run of an order has in the place, and another one lacks. A random text may hold a
// drawn number by chance, but the other run then has no text of its form.
func (p *place) noteVarying(e End, name, value string, others []string) {
	form := digits.ReplaceAllString(value, "0")
	sameForm := func(other string) bool { return digits.ReplaceAllString(other, "0") == form }
	p.undrawn = p.undrawn || len(e.sequencesOf(name, value)) == 0 || !slices.ContainsFunc(others, sameForm)
}

// isNumbered reports whether all values that vary in the place were drawn. p may be nil.
func (p *place) isNumbered() bool {
	return p != nil && len(p.varies) > 0 && !p.varies[instant] && !p.undrawn
}

// numbered is the value of a fact in a numbered place.
type numbered struct {
	value     string
	sequences []string
}

func sameNumbers(a, b []numbered) bool {
	return slices.EqualFunc(a, b, func(m, n numbered) bool { return m.value == n.value })
}

// slot is one numbered place of the facts with one label. A column may refer to several tables, by the rest of its row.
type slot struct {
	label    string
	position int
}

// noSequence reads a slot as if none of its values were drawn.
const noSequence = ""

// reading says from which sequence each slot has its numbers. A slot that it lacks is not compared.
type reading map[slot]string

func (r reading) apply(facts []fact) (read []fact) {
	for _, f := range facts {
		g := fact{label: f.label, values: slices.Clone(f.values)}
		for i, n := range f.numbers {
			switch sequence, compared := r[slot{f.label, i}]; {
			case !compared:
			case slices.Contains(n.sequences, sequence):
				g.values = append(g.values, sequence+"\n"+n.value)
			default:
				g.label += fmt.Sprintf("\n%d=%s", i, n.value)
			}
		}
		read = append(read, g)
	}
	return read
}

// choice has the ways to read a slot, the likeliest first.
type choice struct {
	slot
	sequences []string
}

// choicesIn leaves out a slot that mixes the numbers of several sequences.
func choicesIn(facts []fact) (choices []choice) {
	var slots []slot
	common, drawn := map[slot][]string{}, map[slot]bool{}
	for _, f := range facts {
		for i, n := range f.numbers {
			at := slot{f.label, i}
			if _, known := common[at]; !known {
				slots = append(slots, at)
			}
			if !drawn[at] {
				common[at], drawn[at] = slices.Clone(n.sequences), len(n.sequences) > 0
			} else if len(n.sequences) > 0 {
				common[at] = slices.DeleteFunc(common[at], func(name string) bool { return !slices.Contains(n.sequences, name) })
			}
		}
	}
	for _, at := range slots {
		if len(common[at]) > 0 || !drawn[at] {
			choices = append(choices, choice{at, append(common[at], noSequence)})
		}
	}
	slices.SortStableFunc(choices, func(a, b choice) int { return len(a.sequences) - len(b.sequences) })
	return choices
}

// isomorphic tells whether two lists of facts are the same up to their order and other names for the generated values.
// It is false only if no reading makes them the same.
//
// It rules out the readings of each slot that contradict the slots which are sure, until no further one becomes sure.
// The others have several readings that all fit.
func isomorphic(a, b []fact) bool {
	fits := func(r reading) bool { return sameStructure(r.apply(a), r.apply(b)) }
	open, likeliest, sure := choicesIn(slices.Concat(a, b)), reading{}, reading{}
	for _, c := range open {
		likeliest[c.slot] = c.sequences[0]
	}
	if fits(likeliest) {
		return true
	}
	for before := -1; len(sure) > before; {
		before = len(sure)
		for _, c := range open {
			if _, decided := sure[c.slot]; decided {
				continue
			}
			left := slices.DeleteFunc(slices.Clone(c.sequences), func(sequence string) bool {
				with := maps.Clone(sure)
				with[c.slot] = sequence
				return !fits(with)
			})
			if len(left) == 0 {
				return false
			} else if len(left) == 1 {
				sure[c.slot] = left[0]
			}
		}
	}
	return fits(sure)
}
