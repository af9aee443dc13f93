// Package dialled leads the addresses that a service already has to the stores of a testbed. It says which kind of store
// is at an address, and relates the service's users and databases to those of the throwaway servers.
package dialled

import (
	"cmp"
	"net"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Directory knows the addresses of a project.
type Directory struct {
	Reach Reach // for Survey

	onlyClient func() string // the title of the one database for which the project has a driver
	project    project.Project
	addresses  []project.Address
	drivers    []store.Driver
	byAddr     map[string][]int // the indexes of the addresses, by the form that a target file gives them
	silent     map[string]Kind  // what is at each of the addresses, before a client has sent anything
}

// NewDirectory recognises the stores that have one of these drivers.
func NewDirectory(p project.Project, drivers []store.Driver) *Directory {
	return newDirectory(p, drivers, sync.OnceValue(func() string { return peer.KindOfClients(p.Libraries()...) }))
}

func newDirectory(p project.Project, drivers []store.Driver, onlyClient func() string) *Directory {
	d := &Directory{project: p, addresses: p.Addresses(), drivers: drivers, byAddr: map[string][]int{}, silent: map[string]Kind{}}
	d.onlyClient = onlyClient
	for _, s := range p.Sources {
		d.addresses = append(d.addresses, d.hostsWithoutPort(s)...)
	}
	for i, a := range d.addresses {
		addr := target.StoreAddress(a.Addr)
		d.byAddr[addr] = append(d.byAddr[addr], i)
	}
	for _, a := range d.addresses {
		if _, known := d.silent[a.Addr]; !known {
			d.silent[a.Addr] = d.Identify(a.Addr, nil)
		}
	}
	return d
}

// Kind is what is at an address. The zero value is no store.
type Kind struct {
	Driver string // its name; "" for a store without one
	Title  string
}

func (d *Directory) find(fits func(store.Driver) bool) Kind {
	if at := slices.IndexFunc(d.drivers, fits); at >= 0 {
		return Kind{d.drivers[at].Name, d.drivers[at].Title}
	}
	return Kind{}
}

// driverOf is zero for a kind without one.
func (d *Directory) driverOf(kind Kind) store.Driver {
	if at := slices.IndexFunc(d.drivers, func(driver store.Driver) bool { return driver.Name == kind.Driver }); at >= 0 {
		return d.drivers[at]
	}
	return store.Driver{}
}

// named is the kind with a title, also if it has no driver.
func (d *Directory) named(title string) Kind {
	return cmp.Or(d.find(func(driver store.Driver) bool { return driver.Title == title }), Kind{Title: title})
}

func words(text string) []string {
	return strings.FieldsFunc(strings.ToLower(text), func(c rune) bool { return c < 'a' || c > 'z' })
}

// ofWords is the kind that a word in a name stands for, as in SMTP_HOST and mysqld.sock.
func (d *Directory) ofWords(name string) Kind {
	return d.find(func(driver store.Driver) bool {
		return slices.ContainsFunc(words(name), func(word string) bool {
			return slices.Contains(driver.Schemes, word) || slices.Contains(driver.Programs, word)
		})
	})
}

// ofVariable is the kind that the scheme of a URL stands for.
func (d *Directory) ofVariable(a project.Address) Kind {
	scheme := strings.ToLower(a.Scheme)
	return cmp.Or(d.find(func(driver store.Driver) bool { return slices.Contains(driver.Schemes, scheme) }), d.named(a.Kind))
}

// ofImage is the kind of a Compose service at one of its ports. Others may be its pages for administrators.
func (d *Directory) ofImage(s project.Service, port int) Kind {
	if s.Own {
		return Kind{}
	}
	kind := d.ofPort(port)
	driven := d.find(func(driver store.Driver) bool { return slices.Contains(driver.Programs, s.Image) })
	if kind.Title == "" || kind != driven && kind != d.named(peer.KindOfImage(s.Image)) {
		return Kind{}
	}
	return kind
}

func (d *Directory) ofPort(port int) Kind {
	driven := d.find(func(driver store.Driver) bool { return slices.Contains(driver.Ports, port) })
	return cmp.Or(driven, d.named(peer.KindAt(net.JoinHostPort("", strconv.Itoa(port)))))
}

func split(addr string) (host string, port int) {
	host, digits, _ := net.SplitHostPort(target.StoreAddress(addr))
	port, _ = strconv.Atoi(digits)
	return host, port
}

// holders are the variables with an address.
func (d *Directory) holders(addr string) (list []project.Address) {
	addr = target.StoreAddress(addr)
	near := slices.Concat(d.byAddr[addr], d.byAddr[filepath.Dir(addr)], d.byAddr[strings.TrimPrefix(addr, "db.")])
	slices.Sort(near)
	for _, i := range slices.Compact(near) {
		if target.LeadsTo(d.addresses[i].Addr, addr) {
			list = append(list, d.addresses[i])
		}
	}
	return list
}

// service is the service of the Compose file at an address, and the port in its container.
func (d *Directory) service(addr string) (_ project.Service, inside int) {
	host, port := split(addr)
	for _, s := range d.project.Services {
		if slices.ContainsFunc(s.Hosts, func(name string) bool { return strings.EqualFold(name, host) }) {
			return s, port
		}
		for _, mapped := range s.Ports {
			if host == "localhost" && mapped.Published == port {
				return s, mapped.Inside
			}
		}
	}
	return project.Service{}, port
}

// Identify says what is at host:port, or at the path of a Unix socket. The strongest evidence decides: the scheme of a
// URL with this address, the usual port, the client's first bytes, the names, and the project's driver. first is called
// only if the bytes are needed. It waits for n of them, and returns none if the client waits for the server. It is nil if
// there is no client.
func (d *Directory) Identify(addr string, first func(n int) []byte) Kind {
	holders := d.holders(addr)
	for _, a := range holders {
		if kind := d.ofVariable(a); kind.Title != "" {
			return kind
		}
	}
	if slices.ContainsFunc(holders, func(a project.Address) bool { return strings.HasPrefix(a.Scheme, "http") }) {
		return Kind{}
	}
	s, port := d.service(addr)
	names := []string{s.Image}
	if host, _ := split(addr); host != "" {
		if kind := d.ofPort(port); kind.Title != "" || port == 80 || port == 443 {
			return kind
		}
		names = append(names, host)
	} else if kind := d.named(peer.KindAt(addr)); kind.Title != "" || len(holders) == 0 {
		return cmp.Or(kind, d.ofWords(filepath.Base(addr))) // no peek: libraries try the sockets of many agents
	}
	if first != nil && len(first(store.ShortestOpening)) > 0 {
		return d.ofOpening(first)
	}
	var kind Kind
	for _, a := range holders {
		names = append(names, a.Name)
		if isDatabase(a) {
			kind = cmp.Or(kind, d.ofDriver(a))
		}
	}
	kind = cmp.Or(d.ofWords(strings.Join(names, " ")), kind)
	hasDatabase := func(a project.Address) bool { return isDatabase(a) || a.Database != "" }
	if kind.Title == "" && first != nil && slices.ContainsFunc(holders, hasDatabase) {
		return d.OfDatabaseClient(func(int) []byte { return nil })
	}
	return kind
}

// HasDriver says whether a URL, the port or the socket shows a store with a driver at an address. Other names do not
// count: mail.sock may be a part of the service.
func (d *Directory) HasDriver(addr string) bool {
	guessed := false
	kind := d.Identify(addr, func(int) []byte { guessed = true; return nil })
	isStore := func(driver store.Driver) bool { return driver.Name == kind.Driver && !driver.Service }
	return !guessed && slices.ContainsFunc(d.drivers, isStore)
}

// of are the variables and the Compose services with a kind of store, the strongest first.
func (d *Directory) of(kind Kind) (list []project.Address) {
	for _, a := range d.addresses {
		if d.silent[a.Addr] == kind {
			list = append(list, a)
		}
	}
	for _, s := range d.project.Services {
		if addr, found := d.listens(s); found == kind {
			a := project.Address{Variable: peer.Variable{Addr: addr, Source: d.project.ComposeFile}, Other: s.Optional, Database: s.Database()}
			a.User, a.Password = s.User()
			list = append(list, a)
		}
	}
	return list
}

// listens is where other containers reach a service of the Compose file, if it is a store.
func (d *Directory) listens(s project.Service) (addr string, kind Kind) {
	var ports []int
	for _, mapped := range s.Ports {
		ports = append(ports, mapped.Inside)
	}
	for _, driver := range d.drivers {
		ports = append(ports, driver.Ports...)
	}
	for _, port := range append(ports, peer.UsualPort(peer.KindOfImage(s.Image))) {
		if kind = d.ofImage(s, port); kind.Title != "" {
			return net.JoinHostPort(s.Name, strconv.Itoa(port)), kind
		}
	}
	return "", Kind{}
}

// Logins are what the project knows about the users and databases of a kind of store.
func (d *Directory) Logins(title string) []project.Address {
	logins := d.of(d.named(title))
	for i, a := range logins {
		replaces := func(b project.Address) bool { return b.Name == a.Name && b.Source != a.Source && !b.Other }
		if a.Source == d.project.ComposeFile && slices.ContainsFunc(d.addresses, replaces) { // see project.Project.Variables
			logins[i].Database = ""
		}
	}
	return logins
}

// MainDatabase is the one with the tables of the service; "" if the project does not tell. variable is the usual one
// for its URL.
func MainDatabase(logins []project.Address, variable string) string {
	var first, ofImage string
	names := map[string]bool{}
	for _, a := range logins {
		switch {
		case a.Database == "" || a.Other:
		case a.Name == variable:
			return a.Database
		case a.Name == "":
			ofImage = cmp.Or(ofImage, a.Database)
		case forTests.MatchString(a.Name): // it is the main one only if the service uses it first
			names[a.Database] = true
		default:
			first, names[a.Database] = cmp.Or(first, a.Database), true
		}
	}
	switch {
	case len(names) == 1:
		return first
	case names[ofImage]:
		return ofImage
	}
	return "" // the image's own may be unused
}
