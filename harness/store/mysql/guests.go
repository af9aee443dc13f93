package mysqlstore

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/dialled"
	"github.com/idemstorm/idemstorm/harness/wire"
)

// Names relates the names of a service to the server of one testbed. Its databases have the service's own names,
// because statements in MySQL are full of them.
type Names struct {
	Execute func(ctx context.Context, sql string) error
	// Unknown is called for a database that does not exist, if the testbed's has not got its name from the service. Its
	// error refuses the log-in. It is nil if that name is known: then other databases are created.
	Unknown func(database string) error
	One     bool   // see store.Guests.OneDatabase
	Source  string // see store.Guests

	mu    sync.Mutex
	exist []string
}

// Expect implements store.Host.
func (s *Store) Expect(_ context.Context, g store.Guests) (store.Reception, error) {
	names := &Names{Execute: s.Server.Execute, One: g.OneDatabase, Source: g.Source}
	if g.Database == "" {
		names.Unknown = g.Lacks
	}
	return store.Reception{Names: func(int) wire.Names { return names }}, nil
}

func backquote(name string) string { return "`" + strings.ReplaceAll(name, "`", "``") + "`" }

// Admit implements wire.Names.
func (m *Names) Admit(ctx context.Context, asked, own wire.Login) (wire.Login, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	name, main := asked.Database, own.Database
	if own.Database = name; name == "" || name == main || slices.Contains(m.exist, name) {
		return own, nil
	}
	if (m.One || name == m.Source) && m.Unknown == nil && !slices.Contains([]string{"mysql", "information_schema", "performance_schema", "sys"}, name) {
		own.Database = main
		return own, nil
	}
	if m.Execute(ctx, "USE "+backquote(name)) != nil {
		if m.Unknown != nil {
			return own, m.Unknown(name)
		}
		if err := m.Execute(ctx, "CREATE DATABASE IF NOT EXISTS "+backquote(name)); err != nil {
			return own, fmt.Errorf("create the database %s: %w", name, err)
		}
	}
	m.exist = append(m.exist, name)
	return own, nil
}

// Password implements wire.Names.
func (*Names) Password(string) string { return "" }

const account = "(?:'[^']*'|`[^`]*`|\"[^\"]*\"|[\\w$%.]+)"

var (
	createsSchema = regexp.MustCompile(`(?i)^(\s*CREATE\s+(?:DATABASE|SCHEMA)\s+)(?:IF\s+NOT\s+EXISTS\s+)?`)
	grantsTo      = regexp.MustCompile(`(?i)(?:^|;)\s*GRANT\s[^;]*?\sTO\s+(` + account + `(?:@` + account + `)?)`)
	createsUser   = regexp.MustCompile(`(?i)\bCREATE\s+(?:USER|ROLE)\b`)
)

// Adapt implements wire.Names. The main database exists before its migration, and the service's user does not.
func (m *Names) Adapt(ctx context.Context, _ wire.Login, sql string) string {
	if !dialled.MayNameServerObjects(sql) {
		return sql
	}
	for _, found := range grantsTo.FindAllStringSubmatch(sql, -1) {
		if !createsUser.MatchString(sql) {
			_ = m.Execute(ctx, "CREATE USER IF NOT EXISTS "+found[1]) // if it fails, so does the grant
		}
	}
	return createsSchema.ReplaceAllString(sql, "${1}IF NOT EXISTS ")
}
