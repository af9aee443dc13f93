package mysqlstore

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

func openSource(o store.Origin) (*sql.DB, error) {
	config := mysql.NewConfig()
	config.User, config.DBName = cmp.Or(o.URL.User.Username(), "root"), o.Database()
	config.Passwd, _ = o.URL.User.Password()
	config.Net, config.Addr, config.TLSConfig = "tcp", o.URL.Host, "preferred"
	if o.URL.Host == "" {
		config.Net, config.Addr, config.TLSConfig = "unix", o.Socket(), ""
	}
	config.Logger, config.Timeout, config.ReadTimeout = &mysql.NopLogger{}, 10*time.Second, 20*time.Second
	connector, err := mysql.NewConnector(config)
	if err != nil {
		return nil, err
	}
	return sql.OpenDB(connector), nil
}

func versionOfServer(ctx context.Context, o store.Origin) install.Version {
	var version string
	if db, err := openSource(o); err == nil {
		defer db.Close()
		_ = db.QueryRowContext(ctx, "SELECT version()").Scan(&version) // it stays unknown
	}
	return install.MySQL.VersionIn(version)
}

var (
	seesTriggers  = regexp.MustCompile(`^GRANT [A-Z, ]*\b(?:ALL PRIVILEGES|TRIGGER)\b`)
	unknownOption = regexp.MustCompile(`(Warning: )?\S+: (\[(Warning|WARNING)\] )?unknown (variable|option) '\S+'\.? ?`)
)

func (e *exported) readServer(ctx context.Context, o store.Origin) error {
	if o.Database() == "" {
		return fmt.Errorf("its database has no name; %w", store.ErrLogin)
	}
	db, err := openSource(o)
	if err != nil {
		return err
	}
	defer db.Close()
	var collation string
	err = db.QueryRowContext(ctx, "SELECT @@collation_database").Scan(&collation)
	if refused, is := errors.AsType[*mysql.MySQLError](err); is {
		return fmt.Errorf("%s; %w", refused.Message, store.ErrLogin)
	}
	if err == nil {
		e.settings, err = readSettings(ctx, db)
	}
	if err != nil {
		return err
	}
	grants, _ := firstColumn(ctx, db, "SHOW GRANTS", func(map[string]string) bool { return true }) // none gives the warning
	if !slices.ContainsFunc(grants, seesTriggers.MatchString) {
		e.lacks = "the copy has no triggers, because its user may not see them; if there are any, give --data the URL of root"
	}
	routines, hidden, err := readRoutines(ctx, db)
	if err != nil {
		return err
	}
	dump, err := dumpServer(ctx, o, len(hidden) == 0)
	e.script.SQL = string(dump) + "\nALTER DATABASE COLLATE " + backquote(collation) + ";\n" // for tables that come later
	if len(hidden) > 0 {
		e.script.SQL = withRoutines(e.script.SQL, routines)
		lacks := "the copy lacks " + strings.Join(hidden, " and ") + ", which its user may not read; " +
			"if the service needs that, give --data the URL of root"
		e.lacks = strings.TrimSuffix(lacks+"; "+e.lacks, "; ")
	}
	return err
}

// dumpServer reads in one transaction, and locks no table. Scheduled events are no work of a request, and stay out.
func dumpServer(ctx context.Context, o store.Origin, routines bool) ([]byte, error) {
	program := sqlschema.FindMySQLProgram(o.BinDir, "mariadb-dump", "mysqldump")
	if program == "" {
		return nil, errors.New("neither mariadb-dump nor mysqldump is installed (Debian: apt-get install mariadb-client)")
	}
	args := []string{
		"--no-defaults", "--single-transaction", "--skip-lock-tables", "--no-tablespaces", "--hex-blob",
		"--loose-set-gtid-purged=OFF", "--loose-column-statistics=0", // "loose" lets MariaDB skip them
		"--default-character-set=utf8mb4", "--user=" + cmp.Or(o.URL.User.Username(), "root"),
	}
	if routines {
		args = append(args, "--routines")
	}
	if o.URL.Host == "" {
		args = append(args, "--protocol=socket", "--socket="+o.Socket())
	} else {
		args = append(args, "--protocol=tcp", "--host="+o.URL.Hostname(), "--port="+o.URL.Port())
	}
	cmd := exec.CommandContext(ctx, program, append(args, "--", o.Database())...)
	password, _ := o.URL.User.Password()
	cmd.Env = append(os.Environ(), "MYSQL_PWD="+password, "MYSQL_TEST_LOGIN_FILE="+os.DevNull)
	dump, err := store.RunExport(cmd)
	if err != nil && !errors.Is(err, store.ErrTooLarge) {
		err = fmt.Errorf("%s; give --data a URL whose user may read the database", unknownOption.ReplaceAllString(err.Error(), ""))
	}
	return dump, err
}
