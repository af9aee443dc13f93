package pgstore

import (
	"context"
	"maps"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/store"
)

const configuredSQL = `SELECT ARRAY(SELECT unnest(setconfig) FROM pg_db_role_setting JOIN pg_database d ON d.oid = setdatabase
	WHERE datname = current_database())`

// configure is store.Driver.Configure. Testbeds share a server, so the database gets the settings.
func configure(ctx context.Context, to store.Store, given store.Settings) (applied, left []string, _ error) {
	s, values := to.(*Store), map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(given.Values)) {
		prefix, _, hasPrefix := strings.Cut(name, ".")
		isOfService := hasPrefix && !strings.Contains(given.Values["shared_preload_libraries"], prefix) // as in app.currency
		if s.options.Cluster != nil && (isOfService || slices.Contains(decisive, name)) {
			values[name] = given.Values[name]
		} else {
			left = append(left, name)
		}
	}
	if len(values) == 0 {
		return nil, left, nil
	}
	conn, err := pgx.Connect(ctx, s.DSN())
	if err != nil {
		return nil, nil, err
	}
	defer conn.Close(ctx)
	applied, refused, err := setAllForDatabase(ctx, conn, values)
	if err == nil {
		err = conn.QueryRow(ctx, configuredSQL).Scan(&s.configured)
	}
	return applied, append(refused, left...), err
}
