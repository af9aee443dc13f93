package pgstore

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store/server/postgres"
)

// roles decide whom a policy binds. Their copies have no password, so only a proxy can act as one.
type roles struct {
	attributes map[string]string // by name, such as "LOGIN BYPASSRLS"
	members    []membership
	owner      string // of the database
	implied    bool   // only grants have shown them
}

type membership struct {
	Role, Member string
	Inherits     bool
}

const (
	rolesSQL = `SELECT rolname::text, concat_ws(' ', CASE WHEN rolsuper THEN 'SUPERUSER' END, CASE WHEN rolcanlogin THEN 'LOGIN' END,
			CASE WHEN rolbypassrls THEN 'BYPASSRLS' END, CASE WHEN NOT rolinherit THEN 'NOINHERIT' END),
		oid = (SELECT datdba FROM pg_database WHERE datname = current_database()) FROM pg_roles`
	membersSQL = `SELECT pg_get_userbyid(roleid)::text, pg_get_userbyid(member)::text, pg_has_role(member, roleid, 'USAGE')
		FROM pg_auth_members`
)

func readRoles(ctx context.Context, conn *pgx.Conn) (roles, error) {
	r := roles{attributes: map[string]string{}}
	var name, attributes string
	var owns bool
	rows, _ := conn.Query(ctx, rolesSQL)
	_, err := pgx.ForEachRow(rows, []any{&name, &attributes, &owns}, func() error {
		r.attributes[name] = attributes
		if owns {
			r.owner = name
		}
		return nil
	})
	if err == nil {
		rows, _ = conn.Query(ctx, membersSQL)
		r.members, err = pgx.CollectRows(rows, pgx.RowToStructByPos[membership])
	}
	return r, err
}

var (
	statesRole    = regexp.MustCompile(`^ALTER ROLE ` + identifier + ` WITH ([A-Z ]+)`)
	keptAttribute = regexp.MustCompile(`\b(?:SUPERUSER|LOGIN|BYPASSRLS|NOINHERIT)\b`)
	statesMember  = regexp.MustCompile(`^GRANT ` + identifier + ` TO ` + identifier)
	statesOwner   = regexp.MustCompile(`^ALTER DATABASE ` + identifier + ` OWNER TO ` + identifier)
	grantsTable   = regexp.MustCompile(`^GRANT .* ON TABLE .* TO ` + identifier)
)

// readStated reads a statement of pg_dumpall.
func (r *roles) readStated(statement, database string) {
	if m := statesRole.FindStringSubmatch(statement); m != nil {
		r.attributes[unquote(m[1])] = strings.Join(keptAttribute.FindAllString(m[2], -1), " ")
	}
	if m := statesMember.FindStringSubmatch(statement); m != nil {
		r.members = append(r.members, membership{unquote(m[1]), unquote(m[2]), !strings.Contains(statement, "INHERIT FALSE")})
	}
	if m := statesOwner.FindStringSubmatch(statement); m != nil && unquote(m[1]) == database {
		r.owner = unquote(m[2])
	}
}

// readImplied reads a statement of pg_dump, which describes no roles. One that needs a grant is no superuser.
func (r *roles) readImplied(statement string) {
	if m := grantsTable.FindStringSubmatch(statement); m != nil && m[1] != "PUBLIC" {
		r.attributes[unquote(m[1])], r.implied = "LOGIN", true
	}
}

// changingRoles lets the testbeds of a server change its roles one after the other.
var changingRoles sync.Mutex

// create returns the names of the roles that it has copied. For ours, see Options.
func (r roles) create(ctx context.Context, conn *pgx.Conn, ours string) ([]string, error) {
	isOurs, err := regexp.Compile("^pg_|^" + postgres.Superuser + "$|" + cmp.Or(ours, "^$"))
	if err != nil {
		return nil, err
	}
	changingRoles.Lock()
	defer changingRoles.Unlock()
	there, err := readRoles(ctx, conn)
	if err != nil {
		return nil, err
	}
	var sql strings.Builder
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(r.attributes)), isOurs.MatchString)
	for _, name := range names {
		if _, exists := there.attributes[name]; !exists {
			fmt.Fprintf(&sql, "CREATE ROLE %s;", quote(name))
		}
		// An earlier round may have made it up.
		fmt.Fprintf(&sql, "ALTER ROLE %s NOSUPERUSER; ALTER ROLE %[1]s %s;", quote(name), r.attributes[name])
	}
	const inheritsByGrant = 16
	version := install.PostgreSQL.VersionIn(conn.PgConn().ParameterStatus("server_version"))
	for _, m := range r.members {
		_, exists := there.attributes[m.Role]
		if !slices.Contains(names, m.Member) || !exists && !slices.Contains(names, m.Role) {
			continue
		}
		option := ""
		if !m.Inherits && version.Major() >= inheritsByGrant {
			option = " WITH INHERIT FALSE"
		}
		fmt.Fprintf(&sql, "GRANT %s TO %s%s;", quote(m.Role), quote(m.Member), option)
	}
	if slices.Contains(names, r.owner) {
		fmt.Fprintf(&sql, "ALTER DATABASE %s OWNER TO %s;", quote(conn.Config().Database), quote(r.owner))
	}
	return names, conn.PgConn().Exec(ctx, sql.String()).Close()
}
