package sessions

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Likeness says how much a record has in common with those that cookies have named.
type Likeness int

// The degrees of likeness.
const (
	Foreign Likeness = iota
	Similar          // it has an id like theirs and some of their members, as a session with an error message has
	Alike            // it has no member that they lack
	Named            // it is one of them
)

// form is what the named records of some sessions have had.
type form struct {
	idLengths map[int]bool
	members   map[string]bool
}

// learn takes a record that a cookie names. The caller holds mu.
func (f *Finder) learn(s effect.Session, c effect.Change) {
	if f.forms == nil {
		f.forms = map[effect.Session]*form{}
	}
	if f.forms[s] == nil {
		f.found = append(f.found, s)
		f.forms[s] = &form{map[int]bool{}, map[string]bool{}}
	}
	f.forms[s].idLengths[len(c.Row)] = true
	for _, name := range slices.Concat(effect.SessionMembers(c), effect.SessionMembers(effect.Change{New: c.Old})) {
		f.forms[s].members[name] = true
	}
}

// likeness takes a record that no cookie names. If its document is empty or cannot be read, only its id can differ.
func (f *Finder) likeness(s effect.Session, c effect.Change) Likeness {
	f.mu.Lock()
	defer f.mu.Unlock()
	named, members := f.forms[s], effect.SessionMembers(c)
	all := len(members)
	unknown := len(slices.DeleteFunc(members, func(name string) bool { return named.members[name] }))
	switch sameID := named.idLengths[len(c.Row)]; {
	case unknown == 0 && (all > 0 || sameID):
		return Alike
	case unknown < all && sameID:
		return Similar
	}
	return Foreign
}
