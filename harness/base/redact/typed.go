package redact

import (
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
	byField := map[string][]string{} // forks share the old one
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
	for field, earlier := range r.typed {
		byField[field] = append(byField[field], earlier...)
	}
	r.typed = byField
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
