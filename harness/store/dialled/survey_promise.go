package dialled

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/peer"
	"github.com/idemstorm/idemstorm/harness/target/project"
)

// Reach says how a service will get to the test's stores.
type Reach int

// The ways.
const (
	BySeal      Reach = iota
	ByVariables       // see Redirector
	Contained         // see Redirector.Contained
)

// promise says what becomes of the addresses of one kind of store.
func (d *Directory) promise(driver store.Driver, logins []project.Address, addrs int) string {
	switch {
	case d.Reach == Contained:
		return "the test cannot keep the service from it, because the start command runs it outside the test"
	case d.Reach == ByVariables && !slices.ContainsFunc(logins, isRewritable):
		return "no variable holds its host, so without the seal the test cannot answer there"
	case d.Reach == ByVariables:
		return "the test sets the variables for it to a throwaway server"
	case addrs == 1:
		return "a throwaway server answers there"
	case driver.EachAddress:
		return "throwaway servers answer at these addresses"
	}
	return "one throwaway server answers at all of these addresses"
}

// surveyUnknown names each database whose kind the project does not tell.
func (d *Directory) surveyUnknown(s *survey, r target.Stated) {
	said := map[string]bool{}
	for _, a := range d.addresses {
		addr := target.StoreAddress(a.Addr)
		if a.Other || a.In(r.Allow) || said[addr] || d.kindIn(a) != anyDatabase {
			continue
		}
		if said[addr] = true; r.MySQL {
			s.Stores[WithPort(addr, peer.MySQL)] = target.Store{Kind: d.named(peer.MySQL).Driver, Database: a.Database}
			continue
		}
		hint := ""
		if r.HasTables { // they are created before the service starts
			hint = ". If your SQL files are for MySQL, add --mysql DATABASE_URL."
		}
		s.say("A database at %s (%s in %s): its first connection will show the kind%s",
			strings.TrimSuffix(addr, ":"+unknownPort), a.Name, a.Source, cmp.Or(hint, "."))
	}
}
