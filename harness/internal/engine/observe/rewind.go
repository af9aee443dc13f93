package observe

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/testbed/rewinder"
)

// followRewinds opens a new window after each rewind of the testbed, and tells the judge how its operations are made.
func (o *Observer) followRewinds() {
	r, way := rewinder.Of(o.bed), rewinder.WayOf(o.bed)
	if r == nil {
		return
	}
	r.Discard = o.Begin
	o.facts.Declared.Rewound, o.facts.Declared.Identical = way.Rewinds, way.Identical
	if lacks := r.Lacks(); way.Rewinds && len(lacks) > 0 {
		o.NotChecked("what earlier attempts have left in " + strings.Join(lacks, " and ") + ", which the test cannot rewind")
	}
	for _, table := range way.Unseen {
		o.LeaveOpen(effect.Place{Table: table}, "Only the first "+o.bed.Target.Words().Request+" changed "+table+
			", and no later one with the same data. So that change was not tested.", "it is no work of the operation")
	}
}

// WithoutJobRecords returns a copy of some changes, without what job libraries keep for themselves.
func (o *Observer) WithoutJobRecords(changes []effect.Change) []effect.Change {
	o.noteJobs()
	return slices.DeleteFunc(slices.Clone(changes), o.Model().IsJobRecord)
}

// keyOf is the key by which the changes of an operation may name it. A short one would be found everywhere.
func (o *Observer) keyOf(operation string) string {
	const distinctive = 5
	if given := o.bed.Target.Key.Value; o.facts.Declared.Identical && len(given) >= distinctive {
		return given
	}
	return operation
}
