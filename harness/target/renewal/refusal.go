package renewal

import "maps"

// Refusal is the answer to a new operation for which nothing is left.
type Refusal struct {
	status int
	values map[string]string
}

// RefusalOf takes the values of two such answers, and leaves out those that differ each time.
func RefusalOf(status int, one, other map[string]string) *Refusal {
	return &Refusal{status, Common(one, other)}
}

// Common returns the values that two answers share.
func Common(one, other map[string]string) map[string]string {
	common := maps.Clone(one)
	maps.DeleteFunc(common, func(name, value string) bool { return other[name] != value })
	return common
}

// Matches reports whether a client could take an answer for the refusal. It is false for nil.
func (r *Refusal) Matches(status int, values map[string]string) bool {
	return r != nil && r.status == status && maps.Equal(r.values, RefusalOf(status, r.values, values).values)
}
