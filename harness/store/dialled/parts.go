package dialled

import (
	"cmp"
	"maps"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// This file reads the addresses that have no scheme, such as DB_HOST with DB_PORT.

// anyDatabase is a database whose kind only its protocol can tell.
var anyDatabase = Kind{Title: "a database"}

// unknownPort stands for the usual port of anyDatabase.
const unknownPort = "0"

var (
	hostAlone = regexp.MustCompile(`^([\w.-]*[A-Za-z][\w.-]*|(\d+\.){3}\d+|::1|/.+)$`)
	portAlone = regexp.MustCompile(`^\d{1,5}$`)
)

func namesDatabase(name string) bool {
	return slices.ContainsFunc(words(name), func(word string) bool { return word == "db" || word == "database" || word == "sql" })
}

// isDatabase says whether an address without a scheme is that of a database.
func isDatabase(a project.Address) bool {
	return a.Scheme == "" && (namesDatabase(a.Name) || a.Database != "" && a.User != "")
}

// ofDriver is the kind of database that a variable such as DB_DIALECT names, or else the project's only driver.
func (d *Directory) ofDriver(a project.Address) Kind {
	return d.named(cmp.Or(peer.KindOfClients(a.Driver), d.onlyClient()))
}

// namesStore says whether the word before HOST or PORT stands for a store. In RABBITMQ_VIRTUAL_HOST it does not.
func (d *Directory) namesStore(f project.Family) bool {
	all := words(f.Prefix)
	return len(all) > 0 && f.Suffix == "" && (namesDatabase(all[len(all)-1]) || d.ofWords(all[len(all)-1]).Title != "")
}

// mentionsStore says whether any word of a name stands for a store, as in REDIS_PORT_TEST.
func (d *Directory) mentionsStore(name string) bool {
	return namesDatabase(name) || d.ofWords(name).Title != ""
}

// hostsWithoutPort are the hosts of stores whose port is in another source, or in none.
func (d *Directory) hostsWithoutPort(s project.Source) (list []project.Address) {
	for _, name := range slices.Sorted(maps.Keys(s.Values)) {
		f, part := project.FamilyOf(name)
		host := s.Values[name]
		if part != "host" || !hostAlone.MatchString(host) || len(s.AddressesIn(name)) > 0 {
			continue
		}
		a := s.Address(peer.Variable{Name: name, Source: s.Name})
		kind := d.ofWords(f.Prefix)
		if kind.Title == "" && isDatabase(a) {
			kind = cmp.Or(d.ofDriver(a), anyDatabase)
		}
		port := cmp.Or(f.Value("port", s.Values), d.project.Lookup(f.Names("port")[0]))
		service, _ := d.service(net.JoinHostPort(host, "-1"))
		isHost := port != "" || d.namesStore(f) || loopback.Is(host) || f.Suffix == "" && strings.Contains(host, ".")
		if kind.Title == "" || !isHost || port == "" && d.driverOf(kind).Service {
			continue
		}
		if !portAlone.MatchString(port) {
			_, ofImage := d.listens(service)
			port = strconv.Itoa(peer.UsualPort(cmp.Or(ofImage, kind).Title))
		}
		if strings.HasPrefix(host, "/") { // the folder of a socket
			host = "localhost"
		}
		a.Addr = net.JoinHostPort(host, port)
		list = append(list, a)
	}
	return list
}

// addLocalHosts gives a host to each store of which the variables name only the port.
func (r *Redirector) addLocalHosts(values map[string]string) (byPort map[string]string) {
	byPort = map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(values)) {
		f, part := project.FamilyOf(name)
		if part != "port" || !portAlone.MatchString(values[name]) || f.Value("host", values) != "" {
			continue
		}
		if r.namesStore(f) || r.forSuite && r.mentionsStore(name) {
			host := f.Names("host")[0]
			values[host], byPort[name] = "localhost", host
		}
	}
	return byPort
}

// kindIn is what a variable leads to, before a client has sent anything.
func (d *Directory) kindIn(a project.Address) Kind {
	if kind := d.silent[a.Addr]; kind.Title != "" || !isDatabase(a) {
		return kind
	}
	return anyDatabase
}

// WithPort gives the usual port of a kind to an address whose port was unknown.
func WithPort(addr, title string) string {
	if host, lacks := strings.CutSuffix(addr, ":"+unknownPort); lacks {
		return host + ":" + strconv.Itoa(peer.UsualPort(title))
	}
	return addr
}
