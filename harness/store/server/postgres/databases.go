package postgres

import (
	"context"
	"fmt"
	"net/url"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
)

const (
	createDatabase = `CREATE DATABASE %s TEMPLATE template0`
	dropDatabase   = `DROP DATABASE IF EXISTS %s WITH (FORCE)`
)

// DSN is the URL of one of the cluster's databases for the superuser. It contains the
// password and must not be logged. The database "postgres" always exists.
func (c *Cluster) DSN(database string) string {
	dsn := url.URL{
		Scheme: "postgresql", // SQLAlchemy refuses postgres://
		User:   url.UserPassword(Superuser, c.password),
		Host:   c.Addr(), Path: "/" + database, RawQuery: "sslmode=disable",
	}
	return dsn.String()
}

// CreateDatabase creates an empty database, on the small disk if the cluster has one. It fails if the database exists.
func (c *Cluster) CreateDatabase(ctx context.Context, name string) error {
	statement := createDatabase
	major, _, _ := strings.Cut(c.Version(), ".")
	if c.disk != nil {
		statement = onTablespace
	} else if n, _ := strconv.Atoi(major); n >= 15 && c.settings["fsync"] == "off" {
		statement += " STRATEGY FILE_COPY" // faster than writing each page to the log, unless each file has to be synced
	}
	return c.execute(ctx, statement, name)
}

// DropDatabase drops a database and cuts the sessions that use it. It does nothing if
// the database does not exist.
func (c *Cluster) DropDatabase(ctx context.Context, name string) error {
	return c.execute(ctx, dropDatabase, name)
}

func (c *Cluster) execute(ctx context.Context, statement, name string) error {
	sql := fmt.Sprintf(statement, pgx.Identifier{name}.Sanitize())
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, sql)
		return err
	})
	if err != nil {
		return fmt.Errorf("%s: %w", sql, err)
	}
	return nil
}
