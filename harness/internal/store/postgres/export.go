package pgstore

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target/sqlschema"
)

var exporter = store.Exporter{IsDump: regexp.MustCompile(`\APGDMP|(?m)^-- PostgreSQL database dump`).Match, Export: export}

// withoutServer leaves out what belongs to the user's server. A subscription would take the changes of its publisher.
var withoutServer = []string{"--no-owner", "--no-tablespaces", "--no-publications", "--no-subscriptions", "--no-security-labels"}

var hasTables = regexp.MustCompile(`(?im)^\s*CREATE\s+(UNLOGGED\s+)?TABLE\s`)

func export(ctx context.Context, o store.Origin) (_ store.Data, err error) {
	dump := o.Dump
	if o.URL != nil {
		dump, err = dumpServer(ctx, o)
	} else if bytes.HasPrefix(dump, []byte("PGDMP")) {
		cmd := dumpProgram(ctx, o, "pg_restore", "--file=-")
		cmd.Stdin = bytes.NewReader(dump)
		dump, err = store.RunExport(cmd)
	}
	if err != nil {
		return store.Data{}, explainExport(err)
	}
	scripts := []sqlschema.Script{{File: o.File, SQL: string(dump)}}
	fill := func(ctx context.Context, to store.Store, f store.Filling) error {
		if f.Contained {
			if err := sqlschema.CheckContained(scripts, false); err != nil {
				return err
			}
		}
		return to.(*Store).fill(ctx, scripts)
	}
	return store.Data{Size: len(dump), HasTables: hasTables.Match(dump), Fill: fill}, nil
}

func (s *Store) fill(ctx context.Context, scripts []sqlschema.Script) error {
	if s.options.Cluster == nil {
		return errors.New("the server of --dsn takes no copy; remove --dsn")
	}
	if err := (sqlschema.Postgres{DSN: s.DSN(), BinDir: s.options.Cluster.BinDir()}).Load(ctx, scripts); err != nil {
		return fmt.Errorf("%w; if it needs a newer PostgreSQL or an extension, name such a server with --pg-bin", err)
	}
	return nil
}

// dumpProgram is of the release of the test's server, so that server can read what it prints.
func dumpProgram(ctx context.Context, o store.Origin, name string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, filepath.Join(o.BinDir, name), slices.Concat(withoutServer, args)...)
	leadsElsewhere := func(v string) bool { return strings.HasPrefix(v, "PGHOSTADDR=") || strings.HasPrefix(v, "PGSERVICE=") }
	cmd.Env = append(slices.DeleteFunc(os.Environ(), leadsElsewhere), "LC_ALL=C")
	return cmd
}

// dumpServer runs pg_dump, which reads in one transaction that cannot write.
func dumpServer(ctx context.Context, o store.Origin) ([]byte, error) {
	u, known := *o.URL, url.Values{"connect_timeout": {"10"}}
	for _, name := range []string{"host", "port", "sslmode", "sslrootcert", "sslcert", "sslkey"} { // ORMs add their own
		if value := u.Query().Get(name); value != "" && value != "no-verify" {
			known.Set(name, value)
		}
	}
	u.Scheme, u.RawQuery = "postgres", known.Encode()
	settings, err := ownSettings(ctx, u.String())
	if err != nil {
		return nil, err
	}
	password, hasPassword := u.User.Password()
	if hasPassword {
		u.User = url.User(u.User.Username()) // other users can read the arguments
	}
	cmd := dumpProgram(ctx, o, "pg_dump", "--no-password", "--encoding=UTF8", "--lock-wait-timeout=20s", "--dbname="+u.String())
	if hasPassword {
		cmd.Env = append(cmd.Env, "PGPASSWORD="+password)
	}
	dump, err := store.RunExport(cmd)
	return append(dump, settings...), err
}

// settingsSQL prints the settings of the user and the database that decide what a request does. A dump has none.
const settingsSQL = `SELECT format('ALTER DATABASE copied SET default_transaction_isolation = %L; ALTER DATABASE copied SET search_path = %s;',
	current_setting('default_transaction_isolation'),
	(SELECT coalesce(string_agg(quote_ident(s), ', '), 'public') FROM unnest(current_schemas(false)) s))`

func ownSettings(ctx context.Context, dsn string) (statements string, _ error) {
	conn, err := pgx.Connect(ctx, dsn)
	if refused, is := errors.AsType[*pgconn.PgError](err); is {
		return "", fmt.Errorf("%s; give --data a URL with the right user, password and database", refused.Message)
	} else if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	err = conn.QueryRow(ctx, settingsSQL, pgx.QueryExecModeExec).Scan(&statements)
	return statements, err
}

var otherVersions = regexp.MustCompile(`server version: (\d+).*pg_dump version: (\d+)`)

func explainExport(err error) error {
	switch m := otherVersions.FindStringSubmatch(err.Error()); {
	case m != nil:
		return fmt.Errorf("it has version %s, and the test's server has %s; install PostgreSQL %[1]s, or name its programs with --pg-bin", m[1], m[2])
	case strings.Contains(err.Error(), "unsupported version"):
		return errors.New("it is from a newer PostgreSQL than the test's; name the programs of that version with --pg-bin")
	}
	return err
}
