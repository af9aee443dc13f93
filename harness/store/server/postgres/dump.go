package postgres

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"
)

// largestDump bounds the size of a database that is kept in memory, in bytes.
const largestDump = 1 << 30

// outsideDump names something that a dump of database $1 would lack. $2 matches the roles and databases of the harness.
const outsideDump = `
	SELECT 'it creates the role ' || rolname FROM pg_roles WHERE rolname !~ '^pg_' AND rolname !~ $2
	UNION ALL SELECT 'it creates the database ' || datname FROM pg_database
		WHERE datname NOT IN ('postgres', 'template0', 'template1') AND datname !~ $2
	UNION ALL SELECT 'it changes the setting ' || name
		FROM pg_db_role_setting, unnest(setconfig) setting, split_part(setting, '=', 1) name
		WHERE setdatabase IN (0, (SELECT oid FROM pg_database WHERE datname = $1))
			AND name NOT IN ('password_encryption', 'deadlock_timeout') AND setting <> ALL (coalesce($4::text[], '{}'))
	UNION ALL SELECT 'it changes the setting ' || name FROM pg_file_settings WHERE sourcefile LIKE '%auto.conf'
	UNION ALL SELECT 'it changes the encoding or the locale' FROM pg_database d, pg_database t
		WHERE d.datname = $1 AND t.datname = 'template0'
			AND (d.encoding, d.datcollate, d.datctype) <> (t.encoding, t.datcollate, t.datctype)
	UNION ALL SELECT 'the database is too large' WHERE pg_database_size($1::name) > $3`

// Dump returns SQL that makes an empty database equal to one of the cluster. It fails if such a copy would lack
// something, such as a role. ours is a regular expression for the roles and databases that the harness has created.
func (c *Cluster) Dump(ctx context.Context, database, ours string) ([]byte, error) {
	return DumpConfigured(ctx, c, database, ours, nil)
}

// DumpConfigured is Dump for a copy that has some settings already, each as name=value.
func DumpConfigured(ctx context.Context, c *Cluster, database, ours string, settings []string) ([]byte, error) {
	err := c.withConnection(ctx, func(conn *pgx.Conn) error {
		var lacks string
		err := conn.QueryRow(ctx, outsideDump, database, ours, int64(largestDump), settings).Scan(&lacks)
		if err == nil {
			return errors.New(lacks)
		}
		if errors.Is(err, pgx.ErrNoRows) {
			return nil
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	return c.runClient(ctx, database, nil, "pg_dump")
}

// Restore fills an empty database from a Dump of any cluster. After an error the database is still empty.
func (c *Cluster) Restore(ctx context.Context, database string, dump []byte) error {
	_, err := c.runClient(ctx, database, dump, "psql", "--no-psqlrc", "--quiet", "--single-transaction", "--set=ON_ERROR_STOP=1", "--file=-")
	return err
}

// runClient runs a client program of the server's own release, and returns its output.
func (c *Cluster) runClient(ctx context.Context, database string, input []byte, program string, args ...string) ([]byte, error) {
	host, port, _ := strings.Cut(c.Addr(), ":")
	cmd := exec.CommandContext(ctx, filepath.Join(c.binDir, program), append(args, "--no-password")...)
	cmd.Env = append(slices.DeleteFunc(os.Environ(), func(v string) bool { return strings.HasPrefix(v, "PG") }),
		"PGHOST="+host, "PGPORT="+port, "PGDATABASE="+database, "PGUSER="+Superuser, "PGPASSWORD="+c.password, "PGSSLMODE=disable")
	var stderr strings.Builder
	cmd.Stdin, cmd.Stderr = bytes.NewReader(input), &stderr
	out, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s: %w: %.200s", program, err, strings.Join(strings.Fields(stderr.String()), " "))
	}
	return out, nil
}
