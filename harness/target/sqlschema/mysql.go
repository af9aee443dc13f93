package sqlschema

import (
	"cmp"
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/base/install"
)

// MySQL is an empty database on a throwaway MySQL or MariaDB server.
type MySQL struct {
	URL     *url.URL // mysql://user:password@host:port/name
	OwnName bool     // the service is not told this database's name, so a dump keeps its own
	BinDir  string   // has the program of the server; "" for the usual one
}

var (
	dumpMark  = lazyRegexp(`(?m)^(?:-- (?:MySQL|MariaDB) dump|/\*!40101 SET )`)
	forClient = lazyRegexp(`(?i)^(?:DELIMITER|SOURCE)\s`)

	// MySQL's client refuses the first line of MariaDB's dumps.
	sandboxLine  = lazyRegexp(`^/\*M?!999999\\-.*`)
	replication  = lazyRegexp(`^SET @@GLOBAL\.GTID_PURGED\b`)
	withDatabase = lazyRegexp("^ALTER DATABASE `[^`\n]*`")
	// A trigger or view fails when it is used if its definer does not exist.
	definer = lazyRegexp("(?m)^((?:/\\*!\\d+|CREATE) [^'\n]*?)DEFINER=`[^`\n]*`@`[^`\n]*`")

	clientError = lazyRegexp(`(?m)^(ERROR.*?) at line (\d+)(?: in file: '(.*?)')?(:.*)`)
)

// Load runs the scripts in their order.
func (m MySQL) Load(ctx context.Context, scripts []Script) error {
	config := mysql.NewConfig()
	config.User, config.Net, config.Addr, config.DBName = m.URL.User.Username(), "tcp", m.URL.Host, m.database()
	config.Passwd, _ = m.URL.User.Password()
	config.MultiStatements = true
	db, err := sql.Open("mysql", config.FormatDSN())
	if err != nil {
		return err
	}
	defer db.Close()
	db.SetMaxIdleConns(0) // each script gets a new session
	if scripts, err = m.intoDatabase(scripts); err != nil {
		return err
	}
	for _, s := range scripts {
		isDump := dumpMark().MatchString(s.SQL)
		if isDump {
			s = withoutItsServer(s)
		}
		if isDump && m.findClient() != "" || mySQL.find(s.SQL, forClient()) >= 0 {
			err = m.client(ctx, s)
		} else {
			err = send(ctx, db, s)
		}
		if err != nil && strings.Contains(err.Error(), "Unknown collation") {
			return fmt.Errorf("%w; MySQL and MariaDB have different collations: put your own server's program first on the PATH", err)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (m MySQL) database() string { return strings.TrimPrefix(m.URL.Path, "/") }

// withoutItsServer fits a dump from another server to this one, which has neither its users nor its replication.
func withoutItsServer(s Script) Script {
	s.SQL = definer().ReplaceAllString(sandboxLine().ReplaceAllString(s.SQL, ""), "$1")
	s.SQL = mySQL.rewrite(s.SQL, func(statement string) string {
		if replication().MatchString(statement) {
			return linesOf(statement)
		}
		return withDatabase().ReplaceAllString(statement, "ALTER DATABASE")
	})
	return s
}

// send runs a script that was written for a driver. There BEGIN … END stands without DELIMITER, which the client would
// cut at its first semicolon. The server tells such a part by a syntax error at its very end.
func send(ctx context.Context, db *sql.DB, s Script) error {
	conn, err := db.Conn(ctx)
	if err != nil {
		return err
	}
	defer conn.Close()
	const syntaxError = 1064
	start := 0
	for at, statement := range mySQL.statements(s.SQL) {
		if statement == ";" {
			continue
		}
		if err == nil {
			start = at
		}
		_, err = conn.ExecContext(ctx, s.SQL[start:at+len(statement)])
		var refused *mysql.MySQLError
		incomplete := errors.As(err, &refused) && refused.Number == syntaxError && strings.Contains(refused.Message, "near '' ")
		if err != nil && !incomplete {
			break
		}
	}
	if err != nil {
		return s.errorAt(s.lineAt(start), err)
	}
	return nil
}

func (m MySQL) findClient() string { return FindMySQLProgram(m.BinDir, "mariadb", "mysql") }

// FindMySQLProgram searches in the same order as for the server, so that both come from one installation. "" is none.
func FindMySQLProgram(binDir string, names ...string) string {
	folders := filepath.SplitList(os.Getenv("PATH"))
	if server := install.MySQL.Fetched(); server != "" && server == install.MySQL.Find() {
		folders = append([]string{filepath.Dir(server)}, folders...)
	}
	if binDir != "" {
		folders = append([]string{binDir}, folders...)
	}
	for _, folder := range folders {
		for _, name := range names {
			if client, err := exec.LookPath(filepath.Join(folder, name)); err == nil {
				return client
			}
		}
	}
	return ""
}

func (m MySQL) client(ctx context.Context, s Script) error {
	program := m.findClient()
	if program == "" {
		return s.errorAt(0, errors.New("this SQL needs the client mariadb or mysql; install it (Debian: apt-get install mariadb-client-core)"))
	}
	cmd := exec.CommandContext(ctx, program, "--no-defaults", "--batch", "--protocol=tcp", "--default-character-set=utf8mb4",
		"--host="+m.URL.Hostname(), "--port="+m.URL.Port(), "--user="+m.URL.User.Username(), m.database())
	password, _ := m.URL.User.Password()
	cmd.Env = append(os.Environ(), "MYSQL_PWD="+password, "MYSQL_TEST_LOGIN_FILE="+os.DevNull) // --no-defaults still reads .mylogin.cnf
	output, err := runClient(cmd, s, m.URL.Host)
	found := clientError().FindStringSubmatch(output) // after an error in a file of SOURCE, the client may exit with 0
	if found == nil {
		return err
	}
	line, _ := strconv.Atoi(found[2]) // digits
	s.File = cmp.Or(found[3], s.File)
	return s.errorAt(line, errors.New(found[1]+found[4]))
}
