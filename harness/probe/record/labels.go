package record

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// This file names the operations of one route, such as POST /events paid and POST /events shipped. A name depends on
// which operations there are, and never on their order.

// traits are the texts that may tell an operation from the others. All are sets.
type traits struct {
	selectors []string   // of all its requests together
	shared    [][]string // what each of its requests has, the best kind first
}

func traitsOf(k *Kept) traits {
	b := k.did
	each := func(format string, texts []string) (out []string) {
		for _, text := range texts {
			out = append(out, fmt.Sprintf(format, text))
		}
		return setOf(out)
	}
	if k.click != nil { // a person may have typed them as a password
		b.words = nil
	}
	return traits{b.selectors, [][]string{
		b.choices, b.words, each("with %s", b.fields),
		each("(changes %s)", b.tables), slices.Concat(each("(lowers %s)", b.down), each("(raises %s)", b.up)), b.codes,
	}}
}

func (t traits) sharedWith(other traits) traits {
	both := traits{selectors: setOf(slices.Concat(t.selectors, other.selectors))}
	for i := range t.shared {
		both.shared = append(both.shared, common(t.shared[i], other.shared[i]))
	}
	return both
}

func (t traits) kinds() [][]string { return append([][]string{t.selectors}, t.shared...) }

// firstKindOfWork is the first of the kinds that describes what a request does, and not what it says.
const firstKindOfWork = 4

// nameOperations names the kept requests of a route. A procedure is always in the name, and another trait only if
// operations would share a name without it.
func nameOperations(all []*Kept) {
	kept := slices.DeleteFunc(slices.Clone(all), func(k *Kept) bool { return k.sparing != nil })
	for _, k := range kept {
		k.Name = withLabel(k.Route, k.did.procedure)
	}
	var alike []namesake
	for kind := range kept[0].traits.kinds() {
		for _, group := range namesakes(kept) {
			if kind == firstKindOfWork {
				alike = append(alike, namesake{group[0].Name, group})
			}
			addTrait(group, kind)
		}
	}
	for _, group := range namesakes(kept) {
		slices.SortStableFunc(group, func(a, b *Kept) int {
			work := func(k *Kept) []string { return slices.Concat(k.did.marks, k.did.writes, k.did.all) }
			return slices.Compare(work(a), work(b))
		})
		for i, k := range group {
			k.Name += fmt.Sprintf(" (variant %d)", i+1)
		}
	}
	for _, k := range kept {
		if k.Name == k.Route && len(kept) > 1 { // the name of the route stands for all its operations
			k.Name += " (plain)"
		}
	}
	for _, group := range alike {
		group.nameByTypes(kept)
	}
	for _, k := range slices.Backward(all) {
		if k.sparing != nil {
			k.Name = k.sparing.Name + takesLast
		}
	}
}

const takesLast = " (takes the last)"

// namesakes lists the groups of operations that still share a name.
func namesakes(kept []*Kept) [][]*Kept {
	groups := map[string][]*Kept{}
	for _, k := range kept {
		groups[k.Name] = append(groups[k.Name], k)
	}
	return slices.DeleteFunc(slices.Collect(maps.Values(groups)), func(group []*Kept) bool { return len(group) < 2 })
}

// addTrait gives each operation of a group its rarest trait of one kind, unless all have that trait.
func addTrait(group []*Kept, kind int) {
	owners := map[string]int{}
	for _, k := range group {
		for _, text := range k.traits.kinds()[kind] {
			owners[text]++
		}
	}
	for _, k := range group {
		rarest, fewest := "", len(group)
		for _, text := range k.traits.kinds()[kind] {
			if owners[text] < fewest {
				rarest, fewest = text, owners[text]
			}
		}
		k.Name = withLabel(k.Name, rarest)
	}
}

// notInLabels matches what would split a list of names, or begin a comment in a target file.
var notInLabels = regexp.MustCompile(`[;#"\\\p{C}]`)

func withLabel(name, label string) string {
	return strings.TrimSpace(fmt.Sprintf("%s %.100s", name, notInLabels.ReplaceAllString(label, "")))
}
