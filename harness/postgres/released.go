// Package postgres only forwards, to harness/internal/store/server/postgres, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/store/server/postgres].
package postgres

import (
	"context"

	internal "github.com/idemstorm/idemstorm/harness/internal/store/server/postgres"
)

// ErrNoBinaries is what FindBinDir returns, wrapped, when there are none.
var ErrNoBinaries = internal.ErrNoBinaries

// FindBinDir returns the folder that holds postgres and initdb. If a folder is given,
// it must hold both. Otherwise FindBinDir searches PATH, the folder that pg_config
// names, the packages' usual folders, newest version first, and what Idemstorm has
// installed. The error wraps ErrNoBinaries.
func FindBinDir(given string) (string, error) {
	return internal.FindBinDir(given)
}

// ErrNoBouncer is returned on a machine without pgbouncer.
var ErrNoBouncer = internal.ErrNoBouncer

// BouncerOptions says how to start a PgBouncer.
type BouncerOptions = internal.BouncerOptions

// Bouncer is a PgBouncer in transaction mode in front of one database of a cluster. It runs as the same user as the server and has its
// files in the cluster's folder. Its address stays the same over Kill and Start.
type Bouncer = internal.Bouncer

// Superuser is the role that initialises a cluster and that DSN names.
const Superuser = internal.Superuser

// ErrStopped is returned by operations on a cluster after Stop.
var ErrStopped = internal.ErrStopped

// ErrNotRunning is returned by operations that need a live postmaster.
var ErrNotRunning = internal.ErrNotRunning

// Options says how to start a cluster. With the zero value it runs local server
// binaries, keeps its files in the system's temporary folder and is as durable as
// with PostgreSQL's defaults.
type Options = internal.Options

// Cluster is one throwaway PostgreSQL cluster. Its methods may be called from
// several goroutines; they take effect one at a time.
type Cluster = internal.Cluster

// Start initialises a cluster and returns when it accepts connections. Without a
// deadline in ctx it takes one minute at most, not counting a download. If it fails,
// it leaves nothing behind, and the error quotes the end of the server's log.
func Start(ctx context.Context, options Options) (*Cluster, error) {
	return internal.Start(ctx, options)
}

// ProxyDSN rewrites a connection string so that it leads through a proxy at addr (host:port).
// It turns TLS off, since the proxy must read the statements.
func ProxyDSN(dsn, addr string) (string, error) {
	return internal.ProxyDSN(dsn, addr)
}

// ErrNotEmpty is returned, wrapped, when a database already holds tables.
var ErrNotEmpty = internal.ErrNotEmpty

// Database is a database that CreateOnServer created on a server of the user. If the role may
// not create databases, it is a schema in the database that the user named.
type Database = internal.Database

// CreateOnServer creates an empty database with a unique name on the server that dsn names.
// It reads and changes nothing that exists there. Close drops the database. If the
// program is killed before, a database or schema named idemstorm_run_… stays, and Sweep
// drops it.
func CreateOnServer(ctx context.Context, dsn string) (*Database, error) {
	return internal.CreateOnServer(ctx, dsn)
}

// CheckEmpty returns ErrNotEmpty, with some of the names, if the schemas on the
// connection's search path hold tables. Call it before creating tables in a database
// that this program has not created.
func CheckEmpty(ctx context.Context, dsn string) error {
	return internal.CheckEmpty(ctx, dsn)
}

// The kinds of processes that Hold is meant for, as pg_stat_activity calls them.
const (
	WALSender = internal.WALSender // sends the log to a standby
	WALWriter = internal.WALWriter // writes the log of commits that do not wait for the disk
)

// ErrNoSmallDisk is returned, wrapped, on a machine where this program may not mount a disk.
var ErrNoSmallDisk = internal.ErrNoSmallDisk

// Replication says when a primary acknowledges a commit.
type Replication = internal.Replication

const (
	Asynchronous = internal.Asynchronous // once it is on the primary's disk: a failover may lose it
	Synchronous  = internal.Synchronous  // once it is on the standby's disk too
)

// ErrNotPromoted is returned when a standby does not become a primary in time.
var ErrNotPromoted = internal.ErrNotPromoted

// Sweep drops what killed programs have left on the server that dsn names, and returns the names. It drops only databases and schemas that
// External created for the same role, that have no open connections, and whose lock has been free for two seconds. It waits only if it has
// found one.
func Sweep(ctx context.Context, dsn string) (dropped []string, err error) {
	return internal.Sweep(ctx, dsn)
}
