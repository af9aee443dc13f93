package drivers

import (
	"context"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	mongostore "github.com/idemstorm/idemstorm/harness/internal/store/mongo"
	mysqlstore "github.com/idemstorm/idemstorm/harness/internal/store/mysql"
	pgstore "github.com/idemstorm/idemstorm/harness/internal/store/postgres"
)

// The released package snapshot opens three kinds of stores by their addresses.

// PostgresAt is the store of a database that exists.
func PostgresAt(dsn string) store.Store { return pgstore.At(pgstore.Options{DSN: dsn}) }

// MySQLAt is the store of a database that exists, by its address for Go's driver.
func MySQLAt(dsn string) store.Store { return mysqlstore.At(dsn) }

// MongoAt is the store of a server that runs.
func MongoAt(ctx context.Context, url string) (store.Store, error) {
	return mongostore.Driver.Join(ctx, store.Spec{}, url)
}
