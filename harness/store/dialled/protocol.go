package dialled

import (
	"regexp"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/peer"
)

// memcachedOpening recognises a store without a driver.
var memcachedOpening = regexp.MustCompile(`^(gets?|set|add|incr|delete|version|stats|m[gsdan])\s`)

// OfDatabaseClient is the kind of database that a client has connected to. Only in MySQL's protocol does the server
// speak first.
func (d *Directory) OfDatabaseClient(first func(n int) []byte) Kind {
	if len(first(store.ShortestOpening)) == 0 {
		return d.named(peer.MySQL)
	}
	return d.ofOpening(first)
}

// ofOpening is the kind whose clients begin with these bytes.
func (d *Directory) ofOpening(first func(n int) []byte) Kind {
	opening := first(store.ShortestOpening)
	if memcachedOpening.Match(opening) {
		return d.named("Memcached")
	}
	peek := func(n int) []byte {
		if n <= store.ShortestOpening { // no driver waits for these again
			return opening
		}
		return first(n)
	}
	return d.find(func(driver store.Driver) bool { return driver.Speaks != nil && driver.Speaks(peek) })
}
