package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Names relates the names of a service to one testbed. The main database of the service, whatever its name, is
// the testbed's. So is the database "postgres", which some services use as theirs.
type Names struct {
	DSN       string // of the testbed's database, for a superuser
	Database  string // its name
	Server    store.Share
	Main      string // the service's name for it; "" takes the first one that it uses
	Superuser bool   // the service must not act as a role of its own schema
	Logins    []project.Address
	One       bool   // see store.Guests
	Source    string // see store.Guests

	mu      sync.Mutex // guards Main and what follows
	claimed bool       // no other database has the name Main
	real    map[string]bool
	users   map[string]bool // of the service; true if a role has the name
	roles   map[roleKey]string
}

// Expect implements store.Host.
func (s *Store) Expect(_ context.Context, g store.Guests) (store.Reception, error) {
	config, err := pgx.ParseConfig(s.DSN())
	if err != nil {
		return store.Reception{}, err
	}
	names := &Names{
		DSN: s.DSN(), Database: config.Database, Server: g.Server, Logins: g.Logins, Superuser: g.Superuser, One: g.OneDatabase,
		Main: cmp.Or(g.Database, g.Copied, dialled.MainDatabase(g.Logins, g.Variable)), Source: g.Source,
	}
	return store.Reception{Names: names.For}, nil
}

type roleKey struct {
	process int
	user    string
}

// For returns the names for one process; 0 is a command.
func (p *Names) For(process int) wire.Names {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.users == nil {
		p.real, p.users, p.roles = map[string]bool{}, map[string]bool{"postgres": false}, map[roleKey]string{}
		for _, a := range p.Logins {
			p.meet(a.User)
		}
	}
	return processNames{p, process}
}

func (p *Names) meet(user string) {
	if _, known := p.users[user]; !known && user != "" {
		p.users[user] = false
	}
}

type processNames struct {
	*Names
	process int
}

func isMaintenance(database string) bool { return database == "postgres" || database == "template1" }

func (p *Names) isMain(database string) bool {
	return database == p.Main || database == p.Database || database == p.Source || p.One && !isMaintenance(database)
}

// execute runs a statement as the superuser. What exists already is no error.
func (p *Names) execute(ctx context.Context, sql string) error {
	const duplicateDatabase, duplicateObject, uniqueViolation = "42P04", "42710", "23505"
	conn, err := pgx.Connect(ctx, p.DSN)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	_, err = conn.Exec(ctx, sql, pgx.QueryExecModeSimpleProtocol)
	if e, is := errors.AsType[*pgconn.PgError](err); is && (e.Code == duplicateDatabase || e.Code == duplicateObject || e.Code == uniqueViolation) {
		return nil
	}
	return err
}

func quote(name string) string { return pgx.Identifier{name}.Sanitize() }

// Admit implements wire.Names.
func (p processNames) Admit(ctx context.Context, asked, own wire.Login) (_ wire.Login, err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	name := asked.Database
	if p.Main == "" && name != p.Database && !isMaintenance(name) && !p.real[name] {
		p.Main = name
	}
	switch {
	case name == p.Main && !p.claimed && p.Server == store.Exclusive && !isMaintenance(name) && name != p.Database:
		p.claimed, err = true, p.execute(ctx, "DROP DATABASE IF EXISTS "+quote(name)) // an init script may have left it empty
	case p.isMain(name), isMaintenance(name), p.Server == store.Given:
	case p.real[name]:
		own.Database = name
	case p.Server == store.Exclusive:
		own.Database, p.real[name] = name, true
		err = p.execute(ctx, "CREATE DATABASE "+quote(name))
	}
	if err != nil {
		return own, fmt.Errorf("prepare the database %s: %w", name, err)
	}
	if asked.User != own.User {
		p.meet(asked.User)
		own.Role, err = p.role(ctx, asked.User)
	}
	return own, err
}

// role is the user itself if the schema has created it, and has row-level security: a superuser would bypass that.
func (p processNames) role(ctx context.Context, user string) (string, error) {
	key := roleKey{p.process, user}
	role, known := p.roles[key]
	if known || p.process == 0 || p.Superuser || p.Server == store.Given {
		return role, nil
	}
	conn, err := pgx.Connect(ctx, p.DSN)
	if err != nil {
		return "", err
	}
	defer conn.Close(ctx)
	const sql = `SELECT coalesce(min(rolname::text), '') FROM pg_roles
		WHERE rolname = $1 AND rolcanlogin AND NOT rolsuper AND EXISTS (SELECT FROM pg_policy)`
	if err := conn.QueryRow(ctx, sql, user).Scan(&role); err != nil {
		return "", fmt.Errorf("look for the role %s: %w", user, err)
	}
	p.roles[key] = role
	return role, nil
}

// Password implements wire.Names.
func (p processNames) Password(user string) string {
	for _, a := range p.Logins {
		insists := a.Options.Get("channel_binding") == "require" || a.Options.Get("channelBinding") == "require" ||
			strings.HasPrefix(a.Options.Get("require_auth"), "scram")
		if a.User == user && insists {
			return a.Password
		}
	}
	return ""
}

const identifier = `("[^"]+"|[\w$]+)`

var (
	createsOrDrops = regexp.MustCompile(`(?is)^(?:\s|--[^\n]*\n|/\*.*?\*/)*(CREATE|DROP)\s+DATABASE\s+(?:IF\s+EXISTS\s+)?` + identifier)
	aboutDatabase  = regexp.MustCompile(`(?i)\b((?:ALTER|(?:COMMENT|GRANT|REVOKE)[\w\s,]*\sON)\s+DATABASE\s+)` + identifier)
	aboutRoles     = regexp.MustCompile(`(?i)\b(?:TO|AUTHORIZATION|OWNER(?:\s+TO)?|ROLE|ALTER\s+USER|REVOKE\s[^;]*\sFROM)[\s=]+((?:` +
		identifier + `\s*,\s*)*` + identifier + `)`)
	createsRole = regexp.MustCompile(`(?i)\bCREATE\s+(?:ROLE|USER)\s+` + identifier)
)

func unquote(name string) string {
	if name = strings.TrimSpace(name); strings.HasPrefix(name, `"`) {
		return strings.Trim(name, `"`)
	}
	return strings.ToLower(name)
}

const (
	doNothing   = `DO $$ BEGIN END $$`
	dropSchemas = `DO $$ DECLARE s name; BEGIN
		FOR s IN SELECT nspname FROM pg_namespace WHERE nspname !~ '^(pg_|information_schema$)' LOOP
			EXECUTE format('DROP SCHEMA IF EXISTS %I CASCADE', s);
		END LOOP;
		CREATE SCHEMA public; GRANT ALL ON SCHEMA public TO public;
	END $$`
)

// Adapt implements wire.Names. If one of its own statements fails, the database gets the SQL as it is, and says why.
func (p processNames) Adapt(ctx context.Context, asked wire.Login, sql string) string {
	if !dialled.MayNameServerObjects(sql) {
		return sql
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.Server != store.Given {
		p.createRoles(ctx, sql)
	}
	m := createsOrDrops.FindStringSubmatch(sql)
	if m == nil {
		return aboutDatabase.ReplaceAllStringFunc(sql, func(found string) string {
			m := aboutDatabase.FindStringSubmatch(found)
			if name := unquote(m[2]); p.isMain(name) || name == "postgres" || p.Server == store.Given {
				return m[1] + quote(p.Database)
			}
			return found
		})
	}
	name, creates := unquote(m[2]), strings.EqualFold(m[1], "CREATE")
	if p.Main == "" && creates && isMaintenance(asked.Database) {
		p.Main = name
	}
	switch {
	case p.isMain(name) && !creates && p.execute(ctx, dropSchemas) != nil:
		return sql
	case p.isMain(name), p.Server == store.Given:
		return doNothing
	}
	p.real[name] = creates
	return sql
}

// createRoles creates the users of the service that a statement names, as in GRANT … TO shop.
func (p *Names) createRoles(ctx context.Context, sql string) {
	for _, m := range createsRole.FindAllStringSubmatch(sql, -1) {
		p.users[unquote(m[1])] = true
	}
	for _, m := range aboutRoles.FindAllStringSubmatch(sql, -1) {
		for name := range strings.SplitSeq(m[1], ",") {
			if exists, known := p.users[unquote(name)]; known && !exists {
				p.users[unquote(name)] = p.execute(ctx, "CREATE ROLE "+quote(unquote(name))+" SUPERUSER") == nil
			}
		}
	}
}
