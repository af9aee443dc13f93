package service

import (
	"iter"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/target"
)

// Requester is the request that a row of evidence belongs to.
type Requester struct {
	Key   string
	User  int64
	Op    int64  // operation id of a request without a key; 0 for others
	Named string // the user's name in the target file; "" for none
	Route string // id of the endpoint

	Variation string // see history.Operation
}

// Owners are the requests of a run, by what rows may call them: the key as it is stored, or the token.
type Owners map[string][]Requester

// ExecutionWithOwner is an execution with the request that it belongs to.
type ExecutionWithOwner struct {
	evidence.Execution
	Requester
}

// OwnersOf takes them from the operations of a plan.
func OwnersOf(t target.Target, plan iter.Seq[history.Operation]) Owners {
	out := Owners{}
	for o := range plan {
		w := Requester{Key: o.Key, User: o.User, Route: o.Route, Variation: o.Variation, Named: t.UserName(o.User)}
		if o.Key == "" {
			w.Op = o.ID
		}
		names := []string{o.Key, o.Token}
		for _, sent := range o.Keys { // a service may store the key as it was sent
			names = append(names, strings.Trim(sent, `" `))
		}
		for _, name := range names {
			if name != "" && !slices.Contains(out[name], w) {
				out[name] = append(out[name], w)
			}
		}
	}
	return out
}

func (o Owners) Names() (out []string) {
	for name := range o {
		out = append(out, name)
	}
	return out
}

// ShortestName is the length of a generated token. Shorter names would be found in texts that have nothing to do with them.
const ShortestName = 12

// lengths are the different lengths of the names, the longest first.
func (o Owners) lengths() (out []int) {
	for name := range o {
		if len(name) >= ShortestName && !slices.Contains(out, len(name)) {
			out = append(out, len(name))
		}
	}
	slices.SortFunc(out, func(a, b int) int { return b - a })
	return out
}

// find returns the name that a text contains: some services put the user before a key that they pass on, such as "ann:KEY".
func (o Owners) find(text string, lengths []int) string {
	if o[text] != nil {
		return text
	}
	for _, n := range lengths {
		for i := 0; i+n <= len(text); i++ {
			if o[text[i:i+n]] != nil {
				return text[i : i+n]
			}
		}
	}
	return text
}

// FindOwners finds the owner of each execution, and leaves out executions of other runs. A key may have several owners: several users, or one user at
// several endpoints. If the columns user and endpoint do not tell them apart, the rows are assigned to them in turn, each time as many as rows says that one
// execution of an endpoint leaves.
func (o Owners) FindOwners(list []evidence.Execution, scope func(route string) string, rows func(route string) int) (out []ExecutionWithOwner) {
	assigned, lengths := map[string]int{}, o.lengths()
	var other keyMatcher // made for the first text that does not hold a name
	for _, e := range list {
		e.Name = o.find(e.Name, lengths)
		if o[e.Name] == nil {
			if other.names == nil {
				other = o.newKeyMatcher()
			}
			e.Name = other.find(e.Name)
		}
		candidates := o[e.Name]
		if len(candidates) == 0 {
			continue
		}
		named := slices.DeleteFunc(slices.Clone(candidates), func(w Requester) bool {
			user, endpoint := e.Columns["user"], e.Columns["endpoint"]
			return user != "" && user != strconv.FormatInt(w.User, 10) && user != w.Named || endpoint != "" && endpoint != w.Route && endpoint != scope(w.Route)
		})
		if len(named) > 0 { // otherwise the columns have other names for users and endpoints
			candidates = named
		}
		var turns []Requester
		for _, w := range candidates {
			turns = append(turns, slices.Repeat([]Requester{w}, rows(w.Route))...)
		}
		if len(turns) == 0 { // none of them should have left a row
			turns = candidates
		}
		w := turns[assigned[e.Name]%len(turns)]
		assigned[e.Name]++
		e.Owner = evidence.Owner(w.Key, w.User)
		out = append(out, ExecutionWithOwner{e, w})
	}
	return out
}

// RowsIn returns how many rows one execution of an endpoint leaves in a source of evidence.
func (r *Client) RowsIn(source string) func(route string) int {
	return func(route string) int {
		rows, _ := r.Contract.Route(route)
		if source != target.SourceProvider {
			return rows.Evidence.Orders
		}
		if charges := func(r contract.Route) bool { return r.Evidence.Charge }; !rows.Evidence.Charge && slices.ContainsFunc(r.Contract.Routes, charges) {
			return 0
		}
		return 1
	}
}

// OneRow is for what has one row for each execution or key.
func OneRow(string) int { return 1 }
