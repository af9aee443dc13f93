package record

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/flow"
)

// Operations whose requests have no known selector are named by their work, or numbered. This file gives events their
// types instead: POST /events PENDING in place of POST /events (variant 1). Both names work in target files.

// namesake is a group of operations that had one name before their work told them apart.
type namesake struct {
	name string
	kept []*Kept
}

// nameByTypes renames the operations whose types are known. all are the operations of the route.
func (group namesake) nameByTypes(all []*Kept) {
	names := make([]string, len(group.kept))
	for i, k := range group.kept {
		if kind := k.typeAmong(group.kept); kind != "" {
			names[i] = withLabel(group.name, kind)
		}
	}
	for i, k := range group.kept {
		isShared := slices.Contains(names[:i], names[i]) || slices.Contains(names[i+1:], names[i])
		isTaken := slices.ContainsFunc(all, func(other *Kept) bool { return other.Name == names[i] })
		if names[i] != "" && !isShared && !isTaken {
			k.Name = names[i]
		}
	}
}

// typeAmong is the word in which the request differs from another one about the same object; "" for none. A word may
// also be data. So it replaces a name that describes the work only if both requests name a row that they update.
func (k *Kept) typeAmong(group []*Kept) string {
	if k.click != nil { // a person may have typed the word as a password
		return ""
	}
	own := flow.Step{Fields: k.plainFields(), Changes: k.Changes}
	for _, other := range group {
		theirs := flow.Step{Fields: other.plainFields(), Changes: other.Changes}
		isNumbered := slices.Equal(k.did.tables, other.did.tables) && slices.Equal(k.did.up, other.did.up) &&
			slices.Equal(k.did.down, other.did.down) && slices.Equal(k.did.codes, other.did.codes)
		name := flow.TypeField(own.Fields, theirs.Fields)
		if name != "" && !slices.Contains(k.varying, name) && (isNumbered || flow.UpdateOneRow(own, theirs)) {
			return own.Fields[name].Value
		}
	}
	return ""
}

// noteOtherFields keeps a word out of the name if a request of the same operation has another one, as data have.
func (k *Kept) noteOtherFields(other *Kept) {
	theirs := other.plainFields()
	for name, field := range k.plainFields() {
		if theirs[name] != field {
			k.varying = append(k.varying, name)
		}
	}
	k.varying = setOf(k.varying)
}
