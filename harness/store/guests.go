package store

import (
	"context"
	"net"

	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Host is a store that must be prepared for guests: clients that bring their own address, user and database.
type Host interface {
	// Expect is called once, before the first guest.
	Expect(context.Context, Guests) (Reception, error)
}

// Guests is what is known about them.
type Guests struct {
	Logins   []project.Address // to this kind of store, in the project's folder
	Database string            // the name of the one with the tables; "" if the target file does not tell
	Variable string            // that usually holds the URL of that one
	Server   Share
	// Copied is the database whose data the testbed's has got, if the settings of the service name it; "" otherwise.
	Copied string
	// Source is the name of that database on its own server, whatever the settings say. It leads to the copy too.
	Source string
	// OneDatabase leads all names to the database of the testbed, also one that a test suite creates.
	OneDatabase bool
	Superuser   bool // they must not act as a role of their own schema

	// Lacks notes the name of a database that the target file must state, and returns the error for the guest.
	Lacks func(database string) error
}

// Share says how much of a database server belongs to a testbed.
type Share int

// The shares.
const (
	Given     Share = iota // the user's: nothing but the testbed's database may be touched
	Shared                 // a throwaway server of several testbeds
	Exclusive              // of this testbed alone
)

// Reception is what the proxy of a store needs for its guests. Each function may be nil.
type Reception struct {
	// Names are those for a process; see Store.Connect.
	Names func(process int) wire.Names
	// Wrap changes what a guest that has dialled host:port is told. It gets the connection after TLS has ended.
	// byTests says that the guest is the command which is recorded.
	Wrap func(conn net.Conn, addr string, byTests bool) net.Conn
}
