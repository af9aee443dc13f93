package testbed

import (
	"cmp"
	"context"
	"fmt"

	"github.com/idemstorm/idemstorm/harness/sandbox/seal"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/store/drivers"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed/unnamed"
)

// Guard is for the harness itself. It knows the connections that the target file does not name; nil if none are watched.
func (b *Testbed) Guard() *unnamed.Guard { return b.guard }

// Sealed says whether the processes of the service run in the sealed network.
func (b *Testbed) Sealed() bool { return b.network != nil }

// openGuard watches the processes of a user's service, and chooses their launcher. Where latency is measured, no connect
// call waits for a watch, unless the service is to be sealed.
func (b *Testbed) openGuard() {
	t := b.Target
	if !t.Running() && t.PathArgument() != "" && b.options.Serve == nil && (!b.options.Direct || t.WantsSeal()) {
		b.guard = unnamed.New(t)
		b.addresses.Watch = b.guard.Watch()
	}
	if b.guard.Sealed() {
		b.guests.directory = dialled.NewDirectory(t.Project(), drivers.All)
		b.guests.receptions, b.guests.first = map[*store.Named]store.Reception{}, map[string]string{}
		b.bound.Store(&t) // see takeLines
		b.network = seal.New(b.guard.Watch(), b.answer)
		b.network.Shared = b.hasStoreFor
	}
	b.addresses.Launcher = b.launcher()
}

// endDownloads ends what the guard lets pass for the start of the service.
func (b *Testbed) endDownloads() {
	b.guard.EndDownloads()
	b.network.SetReady()
}

// guarded runs a part of the start. A connection to a store of the user ends it, and replaces its error.
func (b *Testbed) guarded(ctx context.Context, part func(context.Context) error) error {
	ctx, cancel := b.guard.Watch().UntilRefused(ctx)
	defer cancel()
	ctx, stop := b.attached.UntilUnsupported(ctx)
	defer stop()
	err := part(ctx)
	if trespass := b.guard.Check(); trespass != nil {
		return trespass
	}
	if why, sure := b.attached.Unsupported(); err != nil && sure {
		return fmt.Errorf("%w: %s: %s", target.ErrMisfit, b.Target.File(), why)
	} else if err != nil && why != "" {
		err = fmt.Errorf("%w; also, %s", err, why)
	}
	if why := b.lockedOut(fmt.Sprint(err)); why != "" {
		return b.guard.Misfit(why)
	}
	return b.guard.Explain(err)
}

// withSchemaDoubt adds SchemaDoubt to the text of a failure that it may explain.
func (b *Testbed) withSchemaDoubt(err error) error {
	if b.SchemaDoubt() == "" {
		return err
	}
	return fmt.Errorf("%w; %s", err, b.SchemaDoubt())
}

// SchemaDoubt says that schema.command has created no table, if that is so.
func (b *Testbed) SchemaDoubt() string {
	if !b.tableless {
		return ""
	}
	return "schema.command created no table in the test's database; check that it takes the database from " +
		cmp.Or(b.Target.MySQL.Env, b.Target.Start.DatabaseEnv)
}

// lacksTables is true if the service has no other place for its data than an SQL database, and that has no table.
func (b *Testbed) lacksTables(ctx context.Context) bool {
	database := store.As[store.Executor](b.SQLStore())
	return database != nil && b.hasOnlySQLServer() && database.LacksTables(ctx)
}

// hasOnlySQLServer reports whether no file and no store of a command may have the tables.
func (b *Testbed) hasOnlySQLServer() bool {
	if b.Target.Start.DatabaseEnv == target.NoVariable || len(b.Target.Stores) > 0 || b.Target.UsesDataDir() {
		return false
	}
	return len(b.databases.found)+len(b.databasesInView()) == 0 && b.EvidenceDSN() != ""
}
