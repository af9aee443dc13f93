package service

import (
	"cmp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/testbed"
)

// Store is a service that a server process is connected to beside its database.
type Store struct {
	Kind string // such as Redis; "" if nothing shows that it is a store
	addr string
}

func (s Store) String() string { return cmp.Or(s.Kind, "another service") + " (" + s.addr + ")" }

// StoresInUse lists where requests may meet outside the testbed: the stores that the service has reached, and what else it
// keeps a connection to. That the target file allows a connection does not say that requests share nothing there.
func StoresInUse(bed *testbed.Testbed) (out []Store) {
	for _, c := range bed.Guard().All() {
		if c.Use.Open || c.Kind != "" && !c.Use.Down {
			out = append(out, Store{c.Kind, c.Addr})
		}
	}
	return out
}

func Listed(stores []Store) string {
	var names []string
	for _, s := range stores {
		names = append(names, s.String())
	}
	return strings.Join(names, " or ")
}
