package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
)

// ErrNoBouncer is returned on a machine without pgbouncer.
var ErrNoBouncer = errors.New("pgbouncer is not installed (Debian: apt-get install pgbouncer)")

// BouncerOptions says how to start a PgBouncer.
type BouncerOptions struct {
	Database string    // of the cluster
	Clients  int       // the maximum of client connections
	Sessions int       // sessions of the database, which the clients share
	Log      io.Writer // receives its output; nil: only the end is kept, for errors
}

// Bouncer is a PgBouncer in transaction mode in front of one database of a cluster. It runs as the same user as the server and has its
// files in the cluster's folder. Its address stays the same over Kill and Start.
type Bouncer struct {
	cluster *Cluster
	options BouncerOptions
	binary  string
	port    int
	config  string
	version string

	mu   sync.Mutex
	proc *process
}

// bouncerConfig connects to a database soon after it is back, where the defaults wait for seconds. Clients wait ten seconds at most.
// Version 1.18, which Debian 12 has, does not support max_prepared_statements: see DSN.
const bouncerConfig = `[databases]
%[1]s = host=%[2]s port=%[3]d dbname=%[1]s user=%[4]s password=%[9]s
[pgbouncer]
listen_addr = %[2]s
listen_port = %[5]d
unix_socket_dir =
auth_type = md5
auth_file = %[6]s
pool_mode = transaction
default_pool_size = %[7]d
max_client_conn = %[8]d
server_login_retry = 0.1
server_connect_timeout = 1
query_wait_timeout = 10
log_connections = 0
log_disconnections = 0
`

// StartBouncer starts a PgBouncer and returns when a statement comes through it.
func (c *Cluster) StartBouncer(ctx context.Context, options BouncerOptions) (b *Bouncer, err error) {
	b = &Bouncer{cluster: c, options: options}
	for _, name := range []string{"pgbouncer", "/usr/sbin/pgbouncer"} { // few users have sbin on their PATH
		if b.binary, err = exec.LookPath(name); err == nil {
			break
		}
	}
	if err != nil {
		return nil, ErrNoBouncer
	}
	output, err := exec.Command(b.binary, "--version").Output()
	if err != nil {
		return nil, fmt.Errorf("ask %s for its version: %w", b.binary, err)
	}
	line, _, _ := strings.Cut(string(output), "\n")
	b.version = strings.TrimSpace(strings.TrimPrefix(line, "PgBouncer"))

	secret, err := c.bouncerSecret()
	if err != nil {
		return nil, err
	}
	for range portAttempts {
		if b.port, err = loopback.FreePort(); err != nil {
			return nil, fmt.Errorf("find a port for pgbouncer: %w", err)
		}
		base := filepath.Join(c.folder.path, fmt.Sprintf("pgbouncer-%d", b.port))
		users := base + ".users"
		if err = c.account.writeFile(users, strings.NewReader(fmt.Sprintf("%q %q\n", Superuser, secret))); err != nil {
			return nil, err
		}
		b.config = base + ".ini"
		config := fmt.Sprintf(bouncerConfig,
			options.Database, loopback.Host, c.port, Superuser, b.port, users, options.Sessions, options.Clients, c.password)
		if err = c.account.writeFile(b.config, strings.NewReader(config)); err != nil {
			return nil, err
		}
		if err = b.Start(ctx); err == nil {
			return b, nil
		}
		if !errors.Is(err, errPortTaken) {
			return nil, err
		}
	}
	return nil, err
}

// Addr is where it listens, as host:port.
func (b *Bouncer) Addr() string { return loopback.Addr(b.port) }

// DSN leads through it to the database. In transaction mode the next statement may run in another session of the database, which does not
// have the prepared statements of this one. So the DSN makes pgx keep the descriptions of statements and send each one unnamed. That works
// with PgBouncer 1.18. The mode exec would too, but it sends parameters as text of guessed types.
func (b *Bouncer) DSN() string {
	dsn := strings.Replace(b.cluster.DSN(b.options.Database), b.cluster.Addr(), b.Addr(), 1)
	return dsn + "&default_query_exec_mode=cache_describe"
}

// Describe describes the pooler for people.
func (b *Bouncer) Describe() string {
	return fmt.Sprintf("%s, transaction mode, %d sessions for at most %d clients", b.version, b.options.Sessions, b.options.Clients)
}

const (
	// bouncerLimit bounds one start.
	bouncerLimit = 20 * time.Second
	// bouncerPing bounds one attempt to connect.
	bouncerPing = 2 * time.Second
)

var errPortTaken = errors.New("its port was taken")

// Start starts it, also after Kill, and returns when a statement comes through.
func (b *Bouncer) Start(ctx context.Context) (err error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	log := newTail(b.options.Log)
	cmd := b.cluster.command(b.binary, b.config)
	cmd.Stdout, cmd.Stderr = log, log
	if b.proc, err = startProcess(cmd); err != nil {
		return fmt.Errorf("start pgbouncer: %w", err)
	}
	ctx, cancel := context.WithTimeout(ctx, bouncerLimit)
	defer cancel()
	if err := b.proc.awaitReady(ctx, b.ping); err != nil {
		if strings.Contains(log.quoted(), "already in use") {
			err = errPortTaken
		}
		return errors.Join(fmt.Errorf("start pgbouncer on port %d: %w%s", b.port, err, log.quoted()), b.proc.kill())
	}
	return nil
}

func (b *Bouncer) ping(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, bouncerPing)
	defer cancel()
	conn, err := pgx.Connect(ctx, b.DSN())
	if err != nil {
		return err
	}
	return errors.Join(conn.Ping(ctx), conn.Close(ctx))
}

// Kill ends it at once (SIGKILL). It does nothing if it has already ended.
func (b *Bouncer) Kill() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if !b.proc.isRunning() {
		return nil
	}
	return b.proc.kill()
}

// PID is its process id, also of one that has ended.
func (b *Bouncer) PID() int {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.proc.pid
}
