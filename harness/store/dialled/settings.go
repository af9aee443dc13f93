package dialled

import (
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// ServicesFor returns the service of the Compose file in whose place a store of a testbed answers. It returns several
// if nothing shows which one the project uses. name is that of the store, which may be an address.
func (d *Directory) ServicesFor(t target.Target, driver store.Driver, name string) []project.Service {
	var ofKind, listed []project.Service
	for _, s := range d.project.Services {
		_, kind := d.listens(s)
		if d.isListed(t, s, driver) {
			listed = append(listed, s)
		} else if kind.Driver == driver.Name {
			ofKind = append(ofKind, s)
		}
	}
	if len(listed)+len(ofKind) == 0 {
		return nil
	}
	addresses := []string{name}
	for _, login := range d.ownLogins(t, driver) {
		if login.Name != "" { // a variable has it
			addresses = append(addresses, login.Addr)
		}
	}
	for _, addr := range addresses {
		if s, _ := d.service(addr); s.Name != "" {
			return []project.Service{s}
		}
	}
	if len(listed) > 0 {
		return listed
	}
	return slices.DeleteFunc(ofKind, func(s project.Service) bool { return s.Optional })
}

// isListed reports whether the target file names an address of a service as a store of a kind.
func (d *Directory) isListed(t target.Target, s project.Service, driver store.Driver) bool {
	return slices.ContainsFunc(driver.Ports, func(port int) bool {
		inside := net.JoinHostPort(s.Name, strconv.Itoa(port))
		_, byName, _ := t.StoreAt(inside)
		_, published, _ := t.StoreAt(d.Here(inside))
		return byName.Kind == driver.Name || published.Kind == driver.Name
	})
}

// ofAccess matches the settings for addresses, log-ins, files and logs, for which the test has its own.
var ofAccess = regexp.MustCompile(`^(port|bind|listen|replset|keyfile|user|config|defaults|datadir|dbpath|dir$|log|quiet)|` +
	`auth|pass(word)?$|ssl|tls`)

// SettingsOf returns those of a service that may change what a request does.
func SettingsOf(s project.Service) store.Settings {
	values := s.Settings()
	maps.DeleteFunc(values, func(name, _ string) bool { return ofAccess.MatchString(name) })
	return store.Settings{Image: s.Image, Version: s.Version, Values: values}
}
