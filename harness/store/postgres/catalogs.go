package pgstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/store/statement"
)

// catalogs describe the databases of a service. Tables of one name in two of them count as one table, which costs
// schedules, and hides none.
type catalogs struct {
	main   statement.Catalog
	others map[string]*statement.Catalog
}

func (c *catalogs) of(database string) *statement.Catalog { return cmp.Or(c.others[database], &c.main) }

func (c *catalogs) list() []*statement.Catalog {
	all := []*statement.Catalog{&c.main}
	for _, name := range slices.Sorted(maps.Keys(c.others)) {
		all = append(all, c.others[name])
	}
	return all
}

// Prepare implements store.Preparer. It reads the catalogs.
func (s *Store) Prepare(ctx context.Context) error {
	if s.options.DSN == "" { // that would lead to the user's own server
		return nil
	}
	conn, err := evidence.Connect(ctx, s.options.DSN)
	if err != nil {
		return fmt.Errorf("read the database's catalog: %w", err)
	}
	main, err := statement.ReadCatalog(ctx, conn)
	evidence.Release(ctx, conn)
	if err != nil {
		return err
	}
	names, err := evidence.Stores{SQL: s.options.DSN, Server: s.options.Whole}.OtherDatabaseNames(ctx)
	if err != nil {
		return err
	}
	all := &catalogs{main: main, others: map[string]*statement.Catalog{}}
	for _, name := range names {
		if all.others[name], err = s.readCatalog(ctx, name); err != nil {
			return err
		}
	}
	if s.catalogs.Store(all); len(main.DeferredTriggers()) == 0 {
		return nil
	}
	return s.triggers.readTables(ctx, s.options.DSN)
}

func (s *Store) readCatalog(ctx context.Context, database string) (*statement.Catalog, error) {
	config, err := pgx.ParseConfig(s.options.DSN)
	if err != nil {
		return nil, err
	}
	config.Database = database
	conn, err := pgx.ConnectConfig(ctx, config)
	if err != nil {
		return nil, err
	}
	defer conn.Close(ctx)
	catalog, err := statement.ReadCatalog(ctx, conn)
	return &catalog, err
}

// Catalog is what Prepare has read last of the main database. It is empty before.
func (s *Store) Catalog() *statement.Catalog { return &s.catalogs.Load().main }
