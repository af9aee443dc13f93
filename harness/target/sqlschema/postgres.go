package sqlschema

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// Postgres is an empty PostgreSQL database.
type Postgres struct {
	DSN    string
	BinDir string   // programs of the throwaway server; "" on a server of the user, where no role or database is added
	Owners []string // roles that exist, and keep what the scripts give them
}

var (
	forPsql        = lazyRegexp(`^\\|\\g[a-z]*[^\n';]*\n?$|` + copyInExpr)
	ownTransaction = lazyRegexp(`(?i)^(?:COMMIT\b|START\s+TRANSACTION\b|BEGIN\s*(?:;|WORK|TRANSACTION|ISOLATION))`)

	// outsideTransaction are the SQLSTATEs of statements that cannot share a transaction with the rest of their file:
	// CREATE INDEX CONCURRENTLY, the use of a new enum value, COMMIT in a procedure, and pending triggers.
	outsideTransaction = []string{"25001", "55P04", "2D000", "55006"}
)

// Load runs the scripts in their order.
func (p Postgres) Load(ctx context.Context, scripts []Script) error {
	scripts, err := p.provideSupabase(ctx, scripts)
	if err != nil {
		return fmt.Errorf("create what Supabase provides: %w", err)
	}
	conn, err := pgx.Connect(ctx, p.DSN)
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	if scripts, err = p.adapt(ctx, conn, scripts); err != nil {
		return err
	}
	for _, s := range scripts {
		if err := p.run(ctx, conn.PgConn(), s); err != nil {
			return err
		}
	}
	return nil
}

// run sends plain SQL as one transaction, as migration tools do, and without a process for each of hundreds of files.
// Everything else goes to psql. So does a script that has failed without a position, because psql tells the line.
func (p Postgres) run(ctx context.Context, conn *pgconn.PgConn, s Script) error {
	_, noPsql := p.findPsql()
	commits := postgreSQL.find(s.SQL, ownTransaction()) >= 0
	if postgreSQL.find(s.SQL, forPsql()) >= 0 || commits && noPsql == nil {
		return p.psql(ctx, s)
	}
	err := conn.Exec(ctx, s.SQL).Close()
	var refused *pgconn.PgError
	switch {
	case err == nil:
		return conn.Exec(ctx, "DISCARD ALL").Close() // a dump empties search_path
	case !errors.As(err, &refused):
	case slices.Contains(outsideTransaction, refused.Code):
		return p.psql(ctx, s)
	case refused.Position > 0:
		characters := []rune(s.SQL)
		before := string(characters[:min(len(characters), int(refused.Position)-1)])
		return s.errorAt(1+strings.Count(before, "\n"), err)
	case noPsql == nil:
		return p.psql(ctx, s, "--single-transaction")
	}
	return s.errorAt(0, err)
}

func (p Postgres) findPsql() (string, error) {
	if path, err := exec.LookPath(filepath.Join(p.BinDir, "psql")); err == nil {
		return path, nil
	}
	return exec.LookPath("psql")
}

// psqlError has the file, the line and the message.
var psqlError = lazyRegexp(`(?m)^psql:(.+?):(\d+): ((?:ERROR|FATAL|error):.*)`)

func (p Postgres) psql(ctx context.Context, s Script, args ...string) error {
	program, err := p.findPsql()
	if err != nil {
		return s.errorAt(0, errors.New("this SQL needs psql; install it (Debian: apt-get install postgresql-client)"))
	}
	config, err := pgconn.ParseConfig(p.DSN)
	if err != nil {
		return err
	}
	cmd := exec.CommandContext(ctx, program, append(args, "--no-psqlrc", "--no-password", "--quiet", "--set=ON_ERROR_STOP=1", "--file=-")...)
	cmd.Env = p.environment(config)
	_, server := pgconn.NetworkAddress(config.Host, config.Port)
	output, err := runClient(cmd, s, server)
	m := psqlError().FindStringSubmatch(output)
	if err == nil || m == nil {
		return err
	}
	if m[1] != "<stdin>" { // included with \i
		s.File = m[1]
	}
	line, _ := strconv.Atoi(m[2]) // digits
	if strings.Contains(m[3], "Permission denied") {
		m[3] += " (the test lets no script write to your files)"
	}
	return s.errorAt(line, errors.New(m[3]))
}

// environment tells psql its database, so that the password is not among its arguments.
// The user's variables of libpq describe another server. Two of them would even win over PGHOST.
func (p Postgres) environment(c *pgconn.Config) []string {
	env := slices.DeleteFunc(os.Environ(), func(v string) bool {
		return p.BinDir != "" && strings.HasPrefix(v, "PG") || strings.HasPrefix(v, "PGSERVICE=") || strings.HasPrefix(v, "PGHOSTADDR=")
	})
	env = append(env, "PGHOST="+c.Host, fmt.Sprint("PGPORT=", c.Port), "PGDATABASE="+c.Database, "PGUSER="+c.User,
		"PGPASSWORD="+c.Password, "PGCLIENTENCODING=UTF8", "LC_ALL=C")
	if u, err := url.Parse(p.DSN); err == nil {
		for _, name := range []string{"sslmode", "sslrootcert", "sslcert", "sslkey", "options"} {
			if value := u.Query().Get(name); value != "" {
				env = append(env, "PG"+strings.ToUpper(name)+"="+value)
			}
		}
	}
	return env
}

// runClient feeds a script to a database's client, in the script's folder. The client reaches only its server, and
// writes only into a temporary folder. It returns the client's standard error.
func runClient(cmd *exec.Cmd, s Script, server string) (_ string, err error) {
	scratch, err := tempdir.New("idemstorm-client-")
	if err != nil {
		return "", err
	}
	defer func() { err = errors.Join(err, scratch.Remove()) }()
	defer confine.Allow(server)()
	var stderr strings.Builder
	cmd.Env = append(cmd.Env, "TMPDIR="+scratch.Path)
	cmd.Dir, cmd.Stdin, cmd.Stderr = filepath.Dir(s.File), strings.NewReader(s.SQL), &stderr
	if err := process.RunWith(cmd, confine.Start(scratch.Path)); err != nil {
		said := cmp.Or(strings.Join(strings.Fields(stderr.String()), " "), "no output")
		return stderr.String(), s.errorAt(0, fmt.Errorf("%s: %w: %s", filepath.Base(cmd.Path), err, said[max(0, len(said)-400):]))
	}
	return stderr.String(), nil
}
