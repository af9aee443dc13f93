package record

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/internal/judge/flow"
)

// Operations that no trait tells apart are numbered. This file gives events their types instead: POST /events PENDING
// in place of POST /events (variant 1). The numbered name keeps working in target files.

// nameByTypes renames those operations of a numbered group whose types are known. all are the operations of the route.
func nameByTypes(group, all []*Kept) {
	names := make([]string, len(group))
	for i, k := range group {
		if kind := k.typeAmong(group); kind != "" {
			names[i] = withLabel(k.Name[:strings.LastIndex(k.Name, " (variant ")], kind)
		}
	}
	for i, k := range group {
		isShared := slices.Contains(names[:i], names[i]) || slices.Contains(names[i+1:], names[i])
		isTaken := slices.ContainsFunc(all, func(other *Kept) bool { return other.Name == names[i] })
		if names[i] != "" && !isShared && !isTaken {
			k.Name, k.variant = names[i], k.Name
		}
	}
}

// typeAmong is the word in which the request differs from another one about the same object; "" for none.
func (k *Kept) typeAmong(group []*Kept) string {
	if k.click != nil { // a person may have typed the word as a password
		return ""
	}
	fields := k.plainFields()
	for _, other := range group {
		if name := flow.TypeField(fields, other.plainFields()); name != "" && !slices.Contains(k.varying, name) {
			return fields[name].Value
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
