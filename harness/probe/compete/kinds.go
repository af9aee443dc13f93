package compete

import "slices"

// kinds has a function for each kind of limit, which finds such limits in the changes of one execution. A new kind needs
// a line here, and a file with that function and a type that implements limit, or counter if an edit can set its level.
// Its edits must be those of package capture. Room is made in the order of this list.
var kinds = []func(Changes, Service) []limit{
	kind(numbersIn),
	kind(rowCountsIn),
	kind(arraysIn),
	kind(poolsIn),
}

func kind[L limit](find func(Changes, Service) []L) func(Changes, Service) []limit {
	return func(c Changes, s Service) (limits []limit) {
		for _, l := range find(c, s) {
			limits = append(limits, l)
		}
		return limits
	}
}

// candidatesIn lists the limits of all kinds, also in places that are not compared.
func (s *session) candidatesIn(c Changes) (limits []limit) {
	for _, find := range kinds {
		limits = append(limits, find(c, s.service)...)
	}
	return limits
}

// limitsIn lists the limits that are work.
func (s *session) limitsIn(c Changes) []limit {
	return slices.DeleteFunc(s.candidatesIn(c), func(l limit) bool { return !l.usage().compared || l.usage().Step() == 0 })
}
