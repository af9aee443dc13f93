package harness

import (
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/evidence"
	"github.com/idemstorm/idemstorm/harness/target"
)

// owner is the request that a row of evidence belongs to.
type owner struct {
	key   string
	user  int64
	op    int64  // operation id of a request without a key; 0 for others
	named string // the user's name in the target file; "" for none
	route string // id of the endpoint

	variation string // see history.Operation
}

// owners are the requests of a run, by what rows may call them: the key as it is stored, or the token.
type owners map[string][]owner

// executionWithOwner is an execution with the request that it belongs to.
type executionWithOwner struct {
	evidence.Execution
	owner
}

// rowOwners takes them from the plan, once for the whole run.
func (r *run) rowOwners() owners {
	if r.owners != nil {
		return r.owners
	}
	out := owners{}
	for o := range r.plan.Operations() {
		w := owner{key: o.Key, user: o.User, route: o.Route, variation: o.Variation, named: r.Target.UserName(o.User)}
		if o.Key == "" {
			w.op = o.ID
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
	r.owners = out
	return out
}

func (o owners) names() (out []string) {
	for name := range o {
		out = append(out, name)
	}
	return out
}

// shortestName is the length of a generated token. Shorter names would be found in texts that have nothing to do with them.
const shortestName = 12

// lengths are the different lengths of the names, the longest first.
func (o owners) lengths() (out []int) {
	for name := range o {
		if len(name) >= shortestName && !slices.Contains(out, len(name)) {
			out = append(out, len(name))
		}
	}
	slices.SortFunc(out, func(a, b int) int { return b - a })
	return out
}

// find returns the name that a text contains: some services put the user before a key that they pass on, such as "ann:KEY".
func (o owners) find(text string, lengths []int) string {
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

// findOwners finds the owner of each execution, and leaves out executions of other runs. A key may have several owners: several users, or one user at
// several endpoints. If the columns user and endpoint do not tell them apart, the rows are assigned to them in turn, each time as many as rows says that one
// execution of an endpoint leaves.
func (o owners) findOwners(list []evidence.Execution, scope func(route string) string, rows func(route string) int) (out []executionWithOwner) {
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
		named := slices.DeleteFunc(slices.Clone(candidates), func(w owner) bool {
			user, endpoint := e.Columns["user"], e.Columns["endpoint"]
			return user != "" && user != strconv.FormatInt(w.user, 10) && user != w.named || endpoint != "" && endpoint != w.route && endpoint != scope(w.route)
		})
		if len(named) > 0 { // otherwise the columns have other names for users and endpoints
			candidates = named
		}
		var turns []owner
		for _, w := range candidates {
			turns = append(turns, slices.Repeat([]owner{w}, rows(w.route))...)
		}
		if len(turns) == 0 { // none of them should have left a row
			turns = candidates
		}
		w := turns[assigned[e.Name]%len(turns)]
		assigned[e.Name]++
		e.Owner = evidence.Owner(w.key, w.user)
		out = append(out, executionWithOwner{e, w})
	}
	return out
}

// rowsIn returns how many rows one execution of an endpoint leaves in a source of evidence.
func (r *run) rowsIn(source string) func(route string) int {
	return func(route string) int {
		rows, _ := r.contract.Route(route)
		if source != target.SourceProvider {
			return rows.Evidence.Orders
		}
		if charges := func(r contract.Route) bool { return r.Evidence.Charge }; !rows.Evidence.Charge && slices.ContainsFunc(r.contract.Routes, charges) {
			return 0
		}
		return 1
	}
}

// oneRow is for what has one row for each execution or key.
func oneRow(string) int { return 1 }
