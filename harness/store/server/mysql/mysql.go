// Package mysql starts throwaway MariaDB or MySQL servers.
package mysql

import (
	"context"
	"crypto/rand"
	"database/sql"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/go-sql-driver/mysql"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/base/process"
	"github.com/idemstorm/idemstorm/harness/base/selfsigned"
	"github.com/idemstorm/idemstorm/harness/base/tempdir"
	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// ErrNotInstalled says that there is no server program on this machine.
var ErrNotInstalled = errors.New("neither mariadbd nor mysqld is installed (Debian: apt-get install mariadb-server-core mariadb-client-core)")

// A start takes a second on an idle machine, and the tables of the system take several. The bounds are for a busy one:
// a server that cannot start exits, which ends the wait at once.
const (
	readyWithin  = 3 * time.Minute
	tablesWithin = 10 * time.Minute
)

// Name is the name of the user and of the database.
const Name = "idemstorm"

// Server is a running server. Stop deletes its data.
type Server struct {
	folder   *tempdir.Folder
	program  string
	log      string
	port     int
	password string
	database string
	proc     *process.Process
}

// StartFrom creates an empty database, and returns when the server answers. The server's output goes to the file log.
// binDir is the folder of its programs; "" searches for them.
func StartFrom(ctx context.Context, binDir, log, database string) (s *Server, err error) {
	s = &Server{password: rand.Text(), log: log, database: database}
	if s.program, err = install.MySQL.From(binDir).Program(ctx); err != nil {
		return s, install.As(ErrNotInstalled, err)
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, s.Stop())
		}
	}()
	if s.folder, err = tempdir.New("idemstorm-mysql-"); err != nil {
		return s, err
	}
	if s.port, err = loopback.FreePort(); err != nil {
		return s, fmt.Errorf("find a port for mysql: %w", err)
	}
	if err = s.createTables(ctx, s.program); err != nil {
		return s, err
	}
	const begin = "CREATE DATABASE `%[3]s`;\nCREATE USER %[1]s@'%%' IDENTIFIED BY '%[2]s';\nGRANT ALL ON *.* TO %[1]s@'%%' WITH GRANT OPTION;\n"
	return s, s.run(ctx, fmt.Sprintf(begin, Name, s.password, strings.ReplaceAll(database, "`", "``")))
}

// run starts the process, which executes some statements first.
func (s *Server) run(ctx context.Context, statements string) (err error) {
	ctx, cancel := context.WithTimeout(ctx, readyWithin)
	defer cancel()
	begin := filepath.Join(s.folder.Path, "begin.sql")
	kept, _ := os.ReadFile(s.settingsFile()) // most servers have none
	if err := os.WriteFile(begin, append([]byte(statements), kept...), 0o600); err != nil {
		return err
	}
	certificate := filepath.Join(s.folder.Path, "tls.pem") // clients may require TLS
	if err := selfsigned.Write(certificate); err != nil {
		return err
	}
	socket := filepath.Join(s.folder.Path, "s")
	defer confine.Allow(socket)() // MariaDB looks whether another server listens there
	// Nobody keeps this data: the server does not wait for the disk. Nothing but a deadlock ends a lock's wait.
	s.proc, err = process.Start(process.Spec{Path: s.program, Log: s.log, Start: confine.Start(s.folder.Path), Args: append(s.common(),
		"--port="+strconv.Itoa(s.port), "--bind-address="+loopback.Host, "--socket="+socket, "--init-file="+begin,
		"--loose-mysqlx=OFF", // MySQL's X Plugin ignores --bind-address; "loose" lets MariaDB skip the option
		"--character-set-server=utf8mb4", "--ssl-cert="+certificate, "--ssl-key="+certificate,
		// The changes of the service are read from the binary log.
		"--log-bin="+filepath.Join(s.folder.Path, "binlog"), "--server-id=1", "--sync-binlog=0", "--loose-binlog-format=ROW",
		"--binlog-row-image=FULL", "--loose-binlog-row-metadata=FULL", "--loose-log-bin-trust-function-creators=1",
		"--loose-gtid-mode=OFF", "--loose-enforce-gtid-consistency=OFF", // with them, MySQL refuses some statements
		"--innodb-flush-log-at-trx-commit=0", "--innodb-lock-wait-timeout=3600", "--innodb-buffer-pool-size=64M", "--skip-name-resolve")})
	if err != nil {
		return err
	}
	if err := process.Poll(ctx, s.proc.Exited(), func() bool { return s.answers(ctx) }); err != nil {
		return fmt.Errorf("start mysql: %w: %s", err, process.End(s.log))
	}
	return nil
}

func (s *Server) data() string { return filepath.Join(s.folder.Path, "data") }

// common are the arguments for the server and for what creates its tables.
func (s *Server) common() []string {
	args := []string{"--no-defaults", "--datadir=" + s.data(), "--tmpdir=" + s.folder.Path} // two servers take the same names for temporary tables
	if me, err := user.Current(); err == nil {
		args = append(args, "--user="+me.Username) // it refuses to run as root unless told to
	}
	return args
}

// createTables creates the tables of the system. The first server leaves a copy for the next ones in the cache.
func (s *Server) createTables(ctx context.Context, server string) error {
	ctx, cancel := context.WithTimeout(ctx, tablesWithin)
	defer cancel()
	kept := template(server)
	if _, err := os.Stat(kept); err != nil {
		defer lock(ctx, kept)()
	}
	if os.CopyFS(s.data(), os.DirFS(kept)) == nil {
		return nil
	}
	if err := os.RemoveAll(s.data()); err != nil { // half a copy
		return err
	}
	zones, script := "BEGIN;\n"+timeZonesSQL(os.DirFS(zoneFolder))+"COMMIT;\n", filepath.Join(s.folder.Path, "zones.sql")
	if err := os.WriteFile(script, []byte(zones), 0o600); err != nil {
		return err
	}
	steps := []*exec.Cmd{exec.CommandContext(ctx, server, append(s.common(), "--initialize-insecure", "--init-file="+script)...)}
	if filepath.Base(server) == "mariadbd" {
		args := append(s.common(), "--skip-name-resolve", "--innodb-flush-method=nosync", "--innodb-log-file-size=16M")
		load := exec.CommandContext(ctx, server, append(slices.Clone(args), "--bootstrap")...)
		load.Stdin = strings.NewReader(zones)
		args = append(args, "--auth-root-authentication-method=normal", "--skip-test-db")
		installer := "mariadb-install-db"
		if beside, err := exec.LookPath(filepath.Join(filepath.Dir(server), installer)); err == nil {
			installer = beside
		}
		steps = []*exec.Cmd{exec.CommandContext(ctx, installer, args...), load}
	}
	for _, cmd := range steps {
		if out, err := cmd.CombinedOutput(); err != nil {
			return fmt.Errorf("create the tables of mysql: %w: %s", err, out)
		}
	}
	keep(s.data(), kept)
	return nil
}

// template is the folder in the cache for the tables of this server program; another version has another one. It is "" without a cache.
func template(server string) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		return ""
	}
	info, err := os.Stat(server)
	if err != nil {
		return ""
	}
	return filepath.Join(cache, "idemstorm", fmt.Sprintf("%s-%d-%d-zones", filepath.Base(server), info.Size(), info.ModTime().Unix()))
}

// lock waits until no other server creates the template. If it cannot lock, each server creates its own tables.
func lock(ctx context.Context, template string) (unlock func()) {
	if template == "" || os.MkdirAll(filepath.Dir(template), 0o700) != nil {
		return func() {}
	}
	file, err := os.OpenFile(template+".lock", os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return func() {}
	}
	_ = process.Poll(ctx, nil, func() bool { // the end of ctx also ends the next command
		return !errors.Is(syscall.Flock(int(file.Fd()), syscall.LOCK_EX|syscall.LOCK_NB), syscall.EWOULDBLOCK)
	})
	return func() { _ = file.Close() }
}

// keep copies data to the template. Others see the whole of it or nothing. Without it, the next server only starts later.
func keep(data, template string) {
	if template == "" || os.MkdirAll(filepath.Dir(template), 0o700) != nil {
		return
	}
	part, err := os.MkdirTemp(filepath.Dir(template), "part-")
	if err != nil {
		return
	}
	if os.CopyFS(part, os.DirFS(data)) != nil || os.Rename(part, template) != nil { // another program was faster
		_ = os.RemoveAll(part)
	}
}

// Addr is the server's host:port.
func (s *Server) Addr() string { return loopback.Addr(s.port) }

// User and Password let a client in.
func (s *Server) User() (name, password string) { return Name, s.password }

// DSN is the address for Go's driver, through addr.
func (s *Server) DSN(addr string) string {
	config := mysql.NewConfig()
	config.User, config.Passwd, config.Net, config.Addr, config.DBName = Name, s.password, "tcp", addr, s.database
	config.MultiStatements = true
	return config.FormatDSN()
}

// URL is the address as most other clients take it, through addr.
func (s *Server) URL(addr string) string {
	return fmt.Sprintf("mysql://%s:%s@%s/%s", Name, s.password, addr, url.PathEscape(s.database))
}

func (s *Server) answers(ctx context.Context) bool {
	db, err := sql.Open("mysql", s.DSN(s.Addr()))
	if err != nil {
		return false
	}
	defer db.Close()
	return db.PingContext(ctx) == nil
}

// Execute runs statements.
func (s *Server) Execute(ctx context.Context, statements string) error {
	db, err := sql.Open("mysql", s.DSN(s.Addr()))
	if err != nil {
		return err
	}
	defer db.Close()
	_, err = db.ExecContext(ctx, statements)
	return err
}

// Version is what the server says it is, such as 11.8.2-MariaDB.
func (s *Server) Version(ctx context.Context) (version string, err error) {
	db, err := sql.Open("mysql", s.DSN(s.Addr()))
	if err != nil {
		return "", err
	}
	defer db.Close()
	return version, db.QueryRowContext(ctx, "SELECT version()").Scan(&version)
}

// Stop kills the server and deletes its data.
func (s *Server) Stop() error {
	var errs []error
	if s.proc != nil {
		errs = append(errs, s.proc.Kill())
	}
	if s.folder != nil {
		errs = append(errs, s.folder.Remove())
	}
	return errors.Join(errs...)
}
