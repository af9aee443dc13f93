package trace

import (
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

// nearlyAll reports whether a count is nine tenths of the requests. The others may have opened a connection, or refreshed a cache.
func (p Pattern) nearlyAll(n int) bool { return 10*n >= 9*len(p.requests) }

// Regular are the steps that nearly all requests send, in order.
func (p Pattern) Regular() []Usual {
	return slices.DeleteFunc(slices.Clone(p.Usual), func(u Usual) bool { return !p.nearlyAll(len(u.took)) })
}

// steady returns the result that nearly all requests get; false if it varies.
func (p Pattern) steady(u Usual) (string, bool) {
	for result, n := range u.results {
		if p.nearlyAll(n) {
			return result, true
		}
	}
	return "", false
}

// Matches reports whether a request has run like those of the profile: it sent every regular step, and got every steady result.
func (p Pattern) Matches(r Request) bool {
	steps := r.identified()
	return !slices.ContainsFunc(p.Regular(), func(u Usual) bool {
		s, sent := steps[u.ID]
		result, steady := p.steady(u)
		return !sent || steady && s.Result != result
	})
}

// OnlyWrite returns the step that writes, if there is exactly one.
func (p Pattern) OnlyWrite() (ID, bool) {
	writes := slices.DeleteFunc(p.Regular(), func(u Usual) bool { return !u.writes })
	if len(writes) != 1 {
		return ID{}, false
	}
	return writes[0].ID, true
}

// RefusedIn returns the first step that replays send too, and that the store answers in another way. A query that only finds
// another number of rows does not count.
func (p Pattern) RefusedIn(replays Pattern) (ID, bool) {
	for _, u := range p.Regular() {
		i := slices.IndexFunc(replays.Usual, func(r Usual) bool { return r.ID == u.ID })
		result, steady := p.steady(u)
		if i >= 0 && steady && replays.Usual[i].results[result] == 0 && (u.writes || schedule.TraitsOf(u.Store).Keys && result != "(nil)") {
			return u.ID, true
		}
	}
	return ID{}, false
}
