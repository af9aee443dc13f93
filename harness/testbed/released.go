// Package testbed only forwards, to harness/internal/testbed, where its code lives.
// It keeps the released names. For the fields and methods of its types, see
// [github.com/idemstorm/idemstorm/harness/internal/testbed].
package testbed

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/store/server/postgres"
	internal "github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// CallPath is the way of one replica to a service that it calls.
type CallPath = internal.CallPath

// WithCopies returns a context in which testbeds share their work: schema.command and seed.command run for the first
// one, and the others get a copy of its database and its files. The files of the target must not change meanwhile.
//
// The context is an io.Closer, which removes the copied files. Otherwise they are removed just after the program ends.
func WithCopies(ctx context.Context) context.Context {
	return internal.WithCopies(ctx)
}

// ErrUnreachable means that the target or its database could not be reached or started.
var ErrUnreachable = internal.ErrUnreachable

// ErrNotOurs means that a scenario needs a PostgreSQL server of its own, but one was given by the user.
var ErrNotOurs = internal.ErrNotOurs

// PostgresOptions say where the databases of the testbeds come from.
type PostgresOptions = internal.PostgresOptions

// Postgres is a PostgreSQL server for any number of testbeds, each in a database of its own.
type Postgres = internal.Postgres

// OpenPostgres returns a server for testbeds. A throwaway one starts with its first database, since some runs have a server of their own. On a given
// server it drops the databases that killed runs have left there.
func OpenPostgres(ctx context.Context, o PostgresOptions) (*Postgres, error) {
	return internal.OpenPostgres(ctx, o)
}

// Database is the database of one testbed.
type Database = internal.Database

// StartOwnDatabase starts a server for one database, and a standby if one is wanted. On an error it stops them.
func StartOwnDatabase(ctx context.Context, o postgres.Options, standby postgres.Replication) (d Database, err error) {
	return internal.StartOwnDatabase(ctx, o, standby)
}

// Hear is for the harness itself. It takes such a connection, with the way to the server that was meant.
type Hear = internal.Hear

// RedisPath is the way of one replica to Redis.
type RedisPath = internal.RedisPath

// MySQLPath is the way of one replica to MySQL.
type MySQLPath = internal.MySQLPath

// StorePath is the way of one replica to a store of Target.Stores.
type StorePath = internal.StorePath

// WithPromptEnd returns a context after whose end a run waits only a few seconds for a start of the service or for its
// work. If that is too short, the run is judged without its evidence.
func WithPromptEnd(ctx context.Context) context.Context {
	return internal.WithPromptEnd(ctx)
}

// Options say what to start. Target and Dir are required.
type Options = internal.Options

// Testbed is a running system.
type Testbed = internal.Testbed

// ErrBouncerNotOurs means that a scenario needs PgBouncer, but the database server was given by the user.
var ErrBouncerNotOurs = internal.ErrBouncerNotOurs

// Open starts everything in the order of need. On an error, what was started is stopped.
func Open(ctx context.Context, o Options) (*Testbed, error) {
	return internal.Open(ctx, o)
}

// Prepare is Open without the server processes. The database has its tables, and the users exist.
func Prepare(ctx context.Context, o Options) (b *Testbed, err error) {
	return internal.Prepare(ctx, o)
}

// WithWarnings returns a context whose testbeds call show before they put something of the user's at risk. Each line
// comes once.
func WithWarnings(ctx context.Context, show func(line string)) context.Context {
	return internal.WithWarnings(ctx, show)
}
