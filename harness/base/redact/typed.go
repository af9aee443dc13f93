package redact

import (
	"maps"
	"slices"
	"strconv"
	"strings"
)

// Typed is a value that a person has sent, and that may be their password.
type Typed struct {
	Field    string // "" for an argument without a name
	Value    string
	Anywhere bool // otherwise it is secret only in its field, since reports may need the same word
}

// AddTyped makes such values secret. In their fields that holds however short they are.
func AddTyped(r *Redactor, values ...Typed) {
	r.mu.Lock()
	defer r.mu.Unlock()
	byField := map[string][]string{}
	for _, v := range values {
		field := lastWord(v.Field)
		byField[field] = append(byField[field], v.Value)
		if v.Anywhere {
			r.known.add(v.Value)
		}
		if field == "" && !r.known.values[v.Value] { // in a log, only its quotation marks show its place
			r.known.insert(strconv.Quote(v.Value))
		}
	}
	r.addTyped(byField)
}

// addTyped makes a new map, since forks share the old one. The caller holds the lock.
func (r *Redactor) addTyped(byField map[string][]string) {
	all := maps.Collect(maps.All(r.typed))
	for field, values := range byField {
		all[field] = slices.Concat(values, all[field])
	}
	r.typed = all
}

// Pseudonym replaces a value of which only the caller knows that it is secret.
func Pseudonym(r *Redactor, secret string) string {
	r.mu.RLock()
	defer r.mu.RUnlock()
	return r.pseudonym(secret)
}

// lastWord is the part of a name that stands next to its value, such as first in form[secret][first].
func lastWord(name string) (last string) {
	for from, to := range words(name, "_-") {
		last = name[from:to]
	}
	return last
}

// isTyped also knows a value to which a test has added something. Nothing is learned from it.
func (p pass) isTyped(field, value string) bool {
	if p.learning || len(p.typed) == 0 {
		return false
	}
	return slices.ContainsFunc(p.typed[lastWord(field)], func(typed string) bool { return strings.HasPrefix(value, typed) })
}
