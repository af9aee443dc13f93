package dialled

import (
	"cmp"
	"net"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// OwnStore is a server of the developer, as the settings of the project name it.
type OwnStore struct {
	Driver store.Driver
	Login  project.Address // with the address that the service dials
	Here   string          // its address on this machine; "" if it has none
}

// forTests matches the variables of databases that test suites and migration tools fill and empty.
var forTests = regexp.MustCompile(`(?i)(^|_)(test|testing|e2e|shadow)(_|$)`)

// OwnStores lists the servers whose data can be copied for a target: one of each kind that it uses, or each one of a
// kind with store.Driver.EachAddress. It connects to nothing.
func (d *Directory) OwnStores(t target.Target) (list []OwnStore) {
	for _, driver := range d.drivers {
		if driver.Data.Export == nil {
			continue
		}
		seen := map[string]bool{}
		for _, a := range d.ownLogins(t, driver) {
			if server := d.Server(a.Addr); !seen[server] && (driver.EachAddress || len(seen) == 0) {
				seen[server], list = true, append(list, OwnStore{driver, d.withFamily(a), d.Here(a.Addr)})
			}
		}
	}
	return list
}

// ownLogins begins with that of the main database.
func (d *Directory) ownLogins(t target.Target, driver store.Driver) []project.Address {
	all := d.Logins(driver.Title)
	main := cmp.Or(t.DatabaseName(driver.Name), MainDatabase(all, t.Start.DatabaseEnv))
	logins := slices.DeleteFunc(all, func(a project.Address) bool {
		overridden := a.Name != "" && a.Value != d.project.Lookup(a.Name)
		used := t.Starts(driver.Name) || a.Name == t.Start.DatabaseEnv
		return a.Other || overridden || !used || a.In(t.Allow) || forTests.MatchString(a.Name)
	})
	ofImage := func(a project.Address) bool { return a.Name == "" }
	if named := slices.DeleteFunc(slices.Clone(logins), ofImage); len(named) > 0 {
		logins = named
	}
	usual := net.JoinHostPort("localhost", strconv.Itoa(driver.Ports[0])) // clients dial it without any setting
	if _, s, _ := t.StoreAt(usual); len(logins) == 0 && s.Kind == driver.Name && !driver.SQL {
		return []project.Address{{Variable: peer.Variable{Addr: usual, Source: filepath.Base(t.File())}}}
	}
	rank := func(a project.Address) int {
		here := d.Here(a.Addr) != ""
		return slices.Index([]bool{here && a.Name == t.Start.DatabaseEnv, here && main != "" && a.Database == main, here, true}, true)
	}
	slices.SortStableFunc(logins, func(a, b project.Address) int { return rank(a) - rank(b) })
	return logins
}

// Here is the address of a server on this machine; "" for none. It resolves no name.
// A service of the Compose file is at the port that it publishes.
func (d *Directory) Here(addr string) string {
	if host, _ := split(addr); host == "localhost" || filepath.IsAbs(addr) {
		return addr
	}
	s, inside := d.service(addr)
	for _, mapped := range s.Ports {
		if mapped.Inside == inside && mapped.Published != 0 {
			return net.JoinHostPort("localhost", strconv.Itoa(mapped.Published))
		}
	}
	return ""
}

// withFamily adds the user and the password that stand beside a URL, as Spring has them.
func (d *Directory) withFamily(a project.Address) project.Address {
	family, part := project.FamilyOf(a.Name)
	driver := d.driverOf(d.silent[a.Addr])
	if part != "url" || !driver.SQL && !driver.Keys || a.User != "" || a.Password != "" { // others refuse a needless log-in
		return a
	}
	beside := func(part string) (value string) {
		for _, name := range family.Names(part) {
			value = cmp.Or(value, d.project.Lookup(name))
		}
		return value
	}
	a.User, a.Password = beside("user"), beside("password")
	return a
}

// PasswordOf is the one that the settings have for a user of a server on this machine. It may be "" for a known user.
func (d *Directory) PasswordOf(title, addr, user string) (password string, known bool) {
	for _, a := range slices.Concat(d.Logins(title), d.addresses) { // the kind of some shows only with a client
		a = d.withFamily(a)
		here := d.Here(a.Addr)
		if !a.Other && a.User == user && here != "" && target.StoreAddress(here) == target.StoreAddress(addr) {
			password, known = cmp.Or(password, a.Password), true
		}
	}
	return password, known
}
