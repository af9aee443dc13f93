package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
)

// sourceURL has only the parameters that libpq knows. ORMs add their own.
func sourceURL(o store.Origin) *url.URL {
	u, known := *o.URL, url.Values{"connect_timeout": {"10"}}
	for _, name := range []string{"host", "port", "sslmode", "sslrootcert", "sslcert", "sslkey"} {
		if value := u.Query().Get(name); value != "" && value != "no-verify" {
			known.Set(name, value)
		}
	}
	u.Scheme, u.RawQuery = "postgres", known.Encode()
	return &u
}

// connectToSource prepares no statements, because a pooler may answer there.
func connectToSource(ctx context.Context, o store.Origin) (*pgx.Conn, error) {
	conn, err := pgx.Connect(ctx, sourceURL(o).String()+"&default_query_exec_mode=exec")
	if refused, is := errors.AsType[*pgconn.PgError](err); is {
		return nil, fmt.Errorf("%s; %w", refused.Message, store.ErrLogin)
	}
	return conn, err
}

func versionOfServer(ctx context.Context, o store.Origin) install.Version {
	conn, err := connectToSource(ctx, o)
	if err != nil {
		return install.Version{}
	}
	defer conn.Close(ctx)
	rows, _ := conn.Query(ctx, "SELECT extname::text FROM pg_catalog.pg_extension")
	extensions, _ := pgx.CollectRows(rows, pgx.RowTo[string]) // the copy names one that is missing
	return withExtensions(conn.PgConn().ParameterStatus("server_version"), extensions)
}

func exportServer(ctx context.Context, o store.Origin) (*exported, error) { return exportPart(ctx, o) }

// exportPart takes options of pg_dump.
func exportPart(ctx context.Context, o store.Origin, options ...string) (*exported, error) {
	conn, err := connectToSource(ctx, o)
	if err != nil {
		return nil, err
	}
	settings, failed := readSettings(ctx, conn)
	unique, unread := readUniqueIndexes(ctx, conn)
	all, err := readRoles(ctx, conn)
	if err := errors.Join(failed, unread, err, conn.Close(ctx)); err != nil {
		return nil, err
	}
	dump, err := dumpServer(ctx, o, options)
	if err != nil {
		return nil, err
	}
	e, err := readScript(o, orderUniqueIndexes(string(dump), unique))
	if err != nil {
		return nil, err
	}
	e.settings, e.roles, e.reader, e.bare = settings, all, conn.Config().User, false
	if o.Database() == "" {
		e.chosen = cmp.Or(conn.Config().Database, e.reader)
	}
	return e, nil
}

// dumpServer runs pg_dump, which reads in one transaction that cannot write.
func dumpServer(ctx context.Context, o store.Origin, options []string) ([]byte, error) {
	u := sourceURL(o)
	password, hasPassword := u.User.Password()
	if hasPassword {
		u.User = url.User(u.User.Username()) // other users can read the arguments
	}
	cmd := dumpProgram(ctx, o, "pg_dump", "--no-password", "--encoding=UTF8", "--lock-wait-timeout=20s", "--dbname="+u.String())
	cmd.Args = append(cmd.Args, options...)
	if hasPassword {
		cmd.Env = append(cmd.Env, "PGPASSWORD="+password)
	}
	return store.RunExport(cmd)
}
