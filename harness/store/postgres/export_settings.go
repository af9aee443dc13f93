package pgstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/store"
)

// setting is one with which sessions begin.
type setting struct {
	Role        string // "" for all
	InDatabase  bool   // it is for the copied database alone
	Name, Value string
}

// decisive are the settings of a server that decide what a request does. Its others size the server.
var decisive = []string{
	"default_transaction_isolation", searchPath, "timezone", "datestyle", "intervalstyle", "default_text_search_config",
	"lock_timeout", "statement_timeout", "transaction_timeout", "idle_in_transaction_session_timeout",
}

// settingsSQL begins with those of the server.
var settingsSQL = `SELECT '', false, name, setting FROM pg_settings
		WHERE source IN ('configuration file', 'command line', 'environment variable')
			AND lower(name) IN ('` + strings.Join(decisive, "', '") + `')
	UNION ALL SELECT coalesce(rolname::text, ''), setdatabase <> 0, split_part(s, '=', 1), substr(s, strpos(s, '=') + 1)
		FROM pg_db_role_setting LEFT JOIN pg_roles r ON r.oid = setrole, unnest(setconfig) s
		WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = current_database()))`

func readSettings(ctx context.Context, conn *pgx.Conn) ([]setting, error) {
	rows, _ := conn.Query(ctx, settingsSQL)
	return pgx.CollectRows(rows, pgx.RowToStructByPos[setting])
}

var (
	statesSetting = regexp.MustCompile(`(?s)^ALTER (?:ROLE ` + identifier + ` (?:IN )?)?(?:DATABASE ` + identifier + ` )?` +
		`SET "?([\w.]+)"? (?:TO|=) (.*);$`)
	settingValue = regexp.MustCompile(`(E?)'((?:[^']|'')*)'|"([^"]*)"|([^\s,]+)`)
)

const searchPath, usualPath = "search_path", `"$user", public`

// settingIn reads a statement of a dump.
func settingIn(statement string) (s setting, database string, found bool) {
	m := statesSetting.FindStringSubmatch(statement)
	if m == nil {
		return s, "", false
	}
	var values []string
	for _, v := range settingValue.FindAllStringSubmatch(m[4], -1) {
		value := strings.ReplaceAll(v[2], "''", "'") + v[3] + v[4]
		if v[1] != "" {
			value = strings.ReplaceAll(value, `\\`, `\`)
		}
		if m[3] == searchPath {
			value = quote(value)
		}
		values = append(values, value)
	}
	return setting{unquote(m[1]), m[2] != "", m[3], strings.Join(values, ", ")}, unquote(m[2]), true
}

// settingsOf are those that a user's session gets. Those of a role come before those of the database.
func settingsOf(all []setting, user string) map[string]string {
	values := map[string]string{searchPath: usualPath}
	for _, role := range []string{"", user} {
		for _, inDatabase := range []bool{false, true} {
			for _, s := range all {
				if s.Role == role && s.InDatabase == inDatabase {
					values[strings.ToLower(s.Name)] = s.Value
				}
			}
		}
	}
	return values
}

// hindersTest are settings under which the test's own sessions could not work.
var hindersTest = []string{
	"default_transaction_read_only", "idle_session_timeout", "role", "session_authorization", "client_encoding",
	"password_encryption", "local_preload_libraries",
}

// applySettings gives the database those of the service's user, because the service logs in with a role of the test.
func (e *exported) applySettings(ctx context.Context, conn *pgx.Conn, f store.Filling) error {
	user := cmp.Or(f.User, e.reader)
	if _, exists := e.roles.attributes[user]; !exists && e.reader != "" { // the source is not the service's usual server
		user = e.reader
	}
	values := settingsOf(e.settings, user)
	var hasSchema bool
	if err := conn.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_namespace WHERE nspname = $1)", user).Scan(&hasSchema); err != nil {
		return err
	}
	if hasSchema {
		values[searchPath] = strings.ReplaceAll(values[searchPath], `"$user"`, quote(user))
	}
	if values[searchPath] == usualPath { // the Compose file may have set another
		delete(values, searchPath)
	}
	kept, lost, err := setAllForDatabase(ctx, conn, values)
	f.NoteSettings(kept, lost)
	return err
}

// setAllForDatabase names the settings that it has changed, and those that were refused.
func setAllForDatabase(ctx context.Context, conn *pgx.Conn, values map[string]string) (kept, lost []string, _ error) {
	for _, name := range slices.Sorted(maps.Keys(values)) {
		changed, err := setForDatabase(ctx, conn, name, values[name])
		switch _, refused := errors.AsType[*pgconn.PgError](err); {
		case refused, errors.Is(err, errNotForSessions):
			lost = append(lost, name)
		case err != nil:
			return nil, nil, err
		case changed:
			kept = append(kept, name)
		}
	}
	return kept, lost, nil
}

var errNotForSessions = errors.New("the setting would change how the test's server works")

func setForDatabase(ctx context.Context, conn *pgx.Conn, name, value string) (changed bool, err error) {
	const askSQL = `SELECT current_setting($1, true), EXISTS (SELECT FROM pg_settings WHERE name = $1 AND context <> 'user')`
	var before *string
	var ofServer bool
	switch err := conn.QueryRow(ctx, askSQL, name).Scan(&before, &ofServer); {
	case err != nil, before != nil && *before == value:
		return false, err
	case ofServer, slices.Contains(hindersTest, name):
		return false, errNotForSessions
	}
	return true, pgx.BeginFunc(ctx, conn, func(tx pgx.Tx) error {
		if _, err := tx.Exec(ctx, "SELECT set_config($1, $2, true)", name, value); err != nil { // it reads lists, too
			return err
		}
		_, err := tx.Exec(ctx, fmt.Sprintf("ALTER DATABASE %s SET %s FROM CURRENT", quote(conn.Config().Database), quote(name)))
		return err
	})
}
