package observe

import (
	"fmt"
	"maps"
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// noteOtherStores names the stores that cannot be captured. Without evidence, an effect there would go unnoticed.
func (o *Observer) noteOtherStores() {
	t := o.bed.Target
	for _, name := range slices.Sorted(maps.Keys(t.Stores)) {
		switch n := o.bed.Attached().Find(name); {
		case n != nil && capture.Sees(n.Store):
		case o.facts.Declared.NoEvidence && !slices.Contains(t.NotCompared, name):
			why := fmt.Sprintf("The changes in the store %s cannot be captured. If it holds effects, write evidence that lists them.", name)
			o.LeaveOpen(effect.Place{Table: name}, why, "it holds only keys, locks or cached values")
		default:
			o.NotChecked("changes in the store " + name + " that the evidence does not show")
		}
	}
	if t.UsesDataDir() && len(t.Stores) == 0 && !o.bed.Attached().HasFiles() {
		o.NotChecked("changes in the files in {{data_dir}} that the evidence does not show")
	}
}

// noteUnseen says what the service may have changed without the capture showing it.
func (o *Observer) noteUnseen() {
	o.bed.NoteDatabases()
	unseen := o.recorder.Unseen()
	for _, s := range store.Having[store.Embedded](o.bed.Attached()) {
		unseen = append(unseen, s.Unseen()...)
	}
	for _, title := range o.bed.Attached().Unordered() {
		unseen = append(unseen, "the orders of the statements to "+title+", and a kill between any two")
	}
	for _, what := range unseen {
		if !slices.Contains(o.facts.NotChecked, what) {
			o.NotChecked(what)
		}
	}
	for _, name := range o.bed.DatabasesOutside() {
		why := "the service uses the database " + name + ", whose changes are not captured, because it is not the test's own. " +
			"Let the service take the name of its database from the URL, or from {{database_name}}"
		if !slices.Contains(o.facts.Missing, why) {
			o.Missing(why)
		}
	}
}
