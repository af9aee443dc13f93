package sleeps

import "slices"

// WatchedAnswer is an empty JSON object that the preloads know by its spaces. They log the members that its reader looks for.
const WatchedAnswer = "{ \t \t}"

// Members lists those after a mark, in their order. watched is false unless a preload has seen that answer parsed.
func (p *Preloads) Members(m Mark) (names []string, watched bool) {
	for _, e := range p.entries(m) {
		watched = watched || e.word == "parsed"
		if e.word == "member" && !slices.Contains(names, e.Site) {
			names = append(names, e.Site)
		}
	}
	return names, watched
}
