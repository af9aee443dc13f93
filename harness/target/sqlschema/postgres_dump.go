package sqlschema

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

const (
	identifier  = `(?:"(?:[^"]|"")+"|[\pL_][\pL\d_$]*)`
	identifiers = identifier + `(?:\s*,\s*` + identifier + `)*`
)

var (
	// onlyNewer matches what newer versions of pg_dump write, and older clients and servers refuse.
	onlyNewer = lazyRegexp(`^(?:\\(?:un)?restrict\s|SET transaction_timeout = 0;)`)

	createsRole = lazyRegexp(`(?i)\bCREATE\s+(?:ROLE|USER|GROUP)\s+(` + identifier + `)`)
	setsOwner   = lazyRegexp(`(?is)^ALTER\s.*\sOWNER\s+TO\s+(` + identifier + `)\s*;`)
	grants      = lazyRegexp(`(?i)^(?:GRANT|REVOKE|ALTER\s+DEFAULT\s+PRIVILEGES)\s`)
	grantees    = lazyRegexp(`(?i)\s(?:TO|FROM|FOR\s+ROLE)\s+(?:GROUP\s+)?(` + identifiers + `)`)
	policyRoles = lazyRegexp(`(?i)^CREATE\s+POLICY\s(?:[^("]|"[^"]*")*?\sTO\s+(` + identifiers + `)`)
	oneName     = lazyRegexp(identifier)
)

// adapt fits scripts from another server to this one, which has neither their database nor their roles.
func (p Postgres) adapt(ctx context.Context, conn *pgx.Conn, scripts []Script) ([]Script, error) {
	known := append([]string{"public", "current_user", "current_role", "session_user"}, p.Owners...)
	for _, s := range scripts {
		for _, statement := range postgreSQL.statements(s.SQL) {
			known = append(known, roles(createsRole(), statement)...)
		}
	}
	throwaway := p.BinDir != ""
	// On a throwaway server, the roles that earlier runs have added must make no difference.
	rows, _ := conn.Query(ctx, "SELECT rolname::text FROM pg_roles WHERE NOT $1 OR rolsuper OR rolname ~ '^pg_'", throwaway)
	known, err := pgx.AppendRows(known, rows, pgx.RowTo[string])
	if err != nil {
		return nil, fmt.Errorf("list the roles: %w", err)
	}
	unknown := func(pattern *regexp.Regexp, statement string) []string {
		return slices.DeleteFunc(roles(pattern, statement), func(role string) bool { return slices.Contains(known, role) })
	}
	if scripts, err = intoDatabase(scripts, conn.Config().Database); err != nil {
		return nil, err
	}
	var adapted []Script
	var missing []string
	for _, s := range scripts {
		if at := postgreSQL.find(s.SQL, addsOrDrops()); at >= 0 && !throwaway {
			return nil, s.errorAt(s.lineAt(at), errors.New("this statement would change your server beyond the test's database; remove it, or --dsn"))
		}
		s.SQL = postgreSQL.rewrite(s.SQL, func(statement string) string {
			if onlyNewer().MatchString(statement) || len(unknown(setsOwner(), statement)) > 0 && hasOneAction(statement) {
				return linesOf(statement)
			}
			if throwaway && onlyCreatesRole().MatchString(statement) {
				return unlessItExists(statement)
			}
			needed := append(unknown(policyRoles(), statement), unknown(setsOwner(), statement)...)
			if grants().MatchString(statement) {
				if needed = unknown(grantees(), statement); len(needed) > 0 && !throwaway {
					return linesOf(statement)
				}
			}
			missing = append(missing, needed...)
			return statement
		})
		adapted = append(adapted, s)
	}
	if !throwaway {
		return adapted, nil
	}
	slices.Sort(missing)
	return adapted, createRoles(ctx, conn, slices.Compact(missing))
}

var furtherAction = lazyRegexp(`(?i),\s*OWNER\s+TO\s`)

// hasOneAction is false for ALTER TABLE t ADD UNIQUE (a), OWNER TO shop.
func hasOneAction(statement string) bool { return !furtherAction().MatchString(statement) }

var onlyCreatesRole = lazyRegexp(`(?i)^CREATE\s+(?:ROLE|USER|GROUP)\s[^:]*;$`) // : may be a variable of psql

// unlessItExists lets the databases of one server create the same role.
func unlessItExists(statement string) string {
	return "DO $role$ BEGIN " + statement + " EXCEPTION WHEN duplicate_object OR unique_violation THEN END $role$;"
}

// roles are the names in the group of a pattern, as the catalog spells them.
func roles(pattern *regexp.Regexp, statement string) (names []string) {
	for _, m := range pattern.FindAllStringSubmatch(statement, -1) {
		for _, name := range oneName().FindAllString(m[1], -1) {
			if name[0] == '"' {
				names = append(names, strings.ReplaceAll(name[1:len(name)-1], `""`, `"`))
			} else {
				names = append(names, strings.ToLower(name))
			}
		}
	}
	return names
}

// createRoles creates roles that cannot log in. Another run on the same server may create them at the same time.
func createRoles(ctx context.Context, conn *pgx.Conn, names []string) error {
	const duplicateObject, uniqueViolation = "42710", "23505"
	for _, name := range names {
		_, err := conn.Exec(ctx, "CREATE ROLE "+pgx.Identifier{name}.Sanitize())
		var refused *pgconn.PgError
		exists := errors.As(err, &refused) && (refused.Code == duplicateObject || refused.Code == uniqueViolation)
		if err != nil && !exists {
			return fmt.Errorf("create the role %s, which the schema names: %w", name, err)
		}
	}
	return nil
}
