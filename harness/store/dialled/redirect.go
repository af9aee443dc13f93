package dialled

import (
	"cmp"
	"maps"
	"net"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/provider/aws"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Redirector chooses the variables that lead a service without a seal to the test's stores.
type Redirector struct {
	*Directory
	CanRefuse bool // the system refuses connections to the user's stores
	Contained bool // a program such as docker starts the service, and would configure the user's containers with them

	target   target.Target
	forSuite bool // see Suite
}

// NewRedirector reads the project of a target.
func NewRedirector(t target.Target, drivers []store.Driver) *Redirector {
	p := t.Project()
	if p.Dir == "" { // no field of the file has needed it
		p = project.Read(t.WorkDir(), project.Environ(t.Start.Command))
	}
	return &Redirector{Directory: NewDirectory(p, drivers), target: t}
}

// Redirect is a variable with the address of a store.
type Redirect struct {
	project.Address
	Store Kind

	values map[string]string // all variables of the process
}

// IsKnown is false if only the protocol can tell the kind of the store.
func (r Redirect) IsKnown() bool { return r.Store != anyDatabase }

// Redirects are those for one process. written are the values that the target file gives it, and set the variables that
// lead to the test already.
func (r *Redirector) Redirects(written map[string]string, set map[string]bool) (list []Redirect) {
	values, sources := r.variables(written)
	seen := r.project
	seen.Sources = slices.Insert(slices.Clone(seen.Sources), 0, project.Source{Values: values})
	d := newDirectory(seen, r.drivers, r.onlyClient)
	kept, done := d.kept(r.target), map[string]bool{}
	for _, a := range d.addresses {
		if a.Source != "" || done[a.Name] || set[a.Name] || kept[target.StoreAddress(a.Addr)] || !isRewritable(a) {
			continue
		}
		one := Redirect{Address: a, Store: d.kindIn(a), values: values}
		one.Source = sources[a.Name]
		listed := r.applyEntry(&one)
		switch f, _ := project.FamilyOf(a.Name); {
		case one.isHost() && set[f.Names("port")[0]], r.Contained && a.Scheme == "":
		case listed, one.Source != seen.ComposeFile && a.Name != r.target.Start.DatabaseEnv && r.takesUnlisted(one.Store):
			one.Kind, one.Addr = one.Store.Title, target.StoreAddress(one.Addr)
			list, done[a.Name] = append(list, one), true
		}
	}
	return list
}

// isRewritable is false for the path of a socket, which cannot take a port. The target leads the URLs of queues itself.
func isRewritable(a project.Address) bool {
	return a.Name != "" && (a.Scheme != "" || !strings.HasPrefix(a.Addr, "/")) && !aws.HasQueue(a.Value)
}

// variables are the values that a process would follow, and their sources.
func (r *Redirector) variables(written map[string]string) (values, sources map[string]string) {
	values, sources = map[string]string{}, map[string]string{}
	for _, s := range slices.Backward(r.project.Sources) {
		for name, value := range s.Values {
			if !s.Other && (value != "" || values[name] == "") {
				values[name], sources[name] = value, s.Name
			}
		}
	}
	for name, value := range written {
		if values[name] != value || sources[name] == r.project.ComposeFile {
			values[name], sources[name] = value, "the target file"
		}
	}
	for port, host := range r.addLocalHosts(values) {
		sources[host] = sources[port]
	}
	return values, sources
}

// kept are the addresses that the target file lets the service reach.
func (d *Directory) kept(t target.Target) map[string]bool {
	kept := map[string]bool{}
	for _, s := range t.Stores {
		kept[target.StoreAddress(s.Address())] = true
	}
	for _, a := range d.addresses {
		addr := target.StoreAddress(a.Addr)
		_, port, _ := net.SplitHostPort(addr)
		kept[addr] = kept[addr] || slices.ContainsFunc(t.Allow, func(entry string) bool {
			return entry == a.Name || target.LeadsTo(addr, entry) || target.StoreAddress(net.JoinHostPort(entry, port)) == addr
		})
	}
	return kept
}

// applyEntry takes the kind from the entry under stores, and reports whether there is one.
func (r *Redirector) applyEntry(one *Redirect) (listed bool) {
	addrs := []string{one.Addr}
	for _, driver := range r.drivers {
		if peer.KindOfClients(driver.Name) != "" {
			addrs = append(addrs, WithPort(one.Addr, driver.Title))
		}
	}
	for _, addr := range slices.Compact(addrs) {
		if _, entry, listed := r.target.StoreAt(addr); listed {
			named := r.find(func(driver store.Driver) bool { return driver.Name == entry.Kind })
			one.Addr, one.Store = addr, cmp.Or(named, Kind{Title: "a store"})
			return true
		}
	}
	return false
}

// takesUnlisted says whether a kind is redirected without an entry under stores.
func (r *Redirector) takesUnlisted(kind Kind) bool {
	t, driver := r.target, r.driverOf(kind)
	switch {
	case kind.Title == "", r.Contained:
		return false
	case !r.forSuite && !t.WantsSeal() && len(t.Evidence.Sources()) > 0: // its evidence may be in a store of the user
		return kind.Driver != "" && t.Starts(kind.Driver) && (!driver.SQL || t.Evidence.Executions != "")
	case driver.Service:
		return t.WantsSeal() || t.Starts(kind.Driver)
	case kind.Driver == "" && kind != anyDatabase: // the service may start it itself, which only a filter can see
		return !r.CanRefuse
	}
	return true
}

// Covers says whether a store of the test takes the place of the one in a URL.
func (r *Redirector) Covers(v peer.Variable) bool {
	unread := slices.ContainsFunc(r.project.Sources, func(s project.Source) bool { return s.Other && s.Name == v.Source })
	_, _, listed := r.target.StoreAt(v.Addr)
	kind := r.named(v.Kind)
	return (!unread || v.Source == r.target.EnvFile) && (listed || !v.Set && kind.Driver != "" && r.takesUnlisted(kind))
}

// isHost is true if the port is in another variable.
func (r Redirect) isHost() bool {
	_, part := project.FamilyOf(r.Name)
	return part == "host" && hostAlone.MatchString(r.Value)
}

// To returns the variables that lead to host:port. The service keeps its log-in.
func (r Redirect) To(addr string) map[string]string {
	if !r.isHost() {
		return map[string]string{r.Name: peer.At(r.Variable, r.Value, addr)}
	}
	f, _ := project.FamilyOf(r.Name)
	host, port, _ := net.SplitHostPort(addr)
	return map[string]string{r.Name: host, f.Names("port")[0]: port}
}

// ToOwnDatabase returns the variables that lead to the test's SQL database, in placeholders. They replace the log-in
// too: that server has a password, and a service that ignores the port then cannot enter the user's database.
func (r Redirect) ToOwnDatabase() map[string]string {
	own, env := peer.OwnParts(r.Kind), map[string]string{r.Name: peer.OwnValue(r.Variable, r.Value)}
	if r.isHost() {
		maps.Copy(env, r.To(own["host"]+":"+own["port"]))
	}
	for _, part := range []string{"user", "password", "name"} {
		for _, name := range r.namesOf(part) {
			env[name] = own[part]
		}
	}
	return env
}

// namesOf are the variables for a part of the log-in. If a host has none in its family, the service may have a default
// in its code, or read that of an image, such as POSTGRES_USER.
func (r Redirect) namesOf(part string) []string {
	f, _ := project.FamilyOf(r.Name)
	isAbsent := func(name string) bool { _, found := r.values[name]; return !found }
	if names := slices.DeleteFunc(f.Names(part), isAbsent); len(names) > 0 || !r.isHost() {
		return names
	}
	names := f.Names(part)[:2]
	for _, scheme := range peer.SignsOf(r.Kind).Schemes {
		image, _ := project.FamilyOf(strings.ToUpper(scheme) + "_HOST")
		names = append(names, slices.DeleteFunc(image.Names(part), isAbsent)...)
	}
	return names
}
