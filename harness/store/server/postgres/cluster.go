// Package postgres starts throwaway PostgreSQL clusters, and stops, kills, pauses and
// restarts them for faults. It also creates a database of its own on a server that
// the user names.
//
// A cluster listens on a free loopback port and a private socket, and keeps everything
// in one temporary folder. It leaves no process and no file behind, even when the
// program that started it is killed. Only a template for the next start stays, in a
// cache folder. PostgreSQL refuses to run as root: if this program runs as root, the
// server runs as another user. The package works on Unix systems only.
package postgres

import (
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"syscall"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/loopback"
	"github.com/idemstorm/idemstorm/harness/sandbox/confine"
)

// Superuser is the role that initialises a cluster and that DSN names.
const Superuser = "idemstorm"

const (
	// startLimit bounds a start whose context has no deadline.
	startLimit = 60 * time.Second
	// stopLimit bounds an immediate shutdown, after which SIGKILL follows.
	stopLimit = 10 * time.Second
	// portAttempts is how many ports are tried: another process may bind a port first.
	portAttempts = 5
)

// ErrStopped is returned by operations on a cluster after Stop.
var ErrStopped = errors.New("the cluster has been stopped and removed")

// ErrNotRunning is returned by operations that need a live postmaster.
var ErrNotRunning = errors.New("postgres is not running")

// Options says how to start a cluster. With the zero value it runs local server
// binaries, keeps its files in the system's temporary folder and is as durable as
// with PostgreSQL's defaults.
type Options struct {
	BinDir   string            // folder of postgres and initdb; empty: FindBinDir, or else they are installed
	Dir      string            // where the cluster's folder is created; empty: the temporary folder
	User     string            // account of the server when this program runs as root; empty: postgres, then nobody
	Fast     bool              // fsync off: survives Kill, but not a crash of the machine
	Settings map[string]string // postgresql.conf settings; they override the package's own
	Log      io.Writer         // receives the server's log; nil: only its end is kept, for errors
	CacheDir string            // keeps installed programs and templates of clusters; empty: conda.CacheDir

	SmallDisk int64 // size in bytes of a disk in memory for the databases, which FillDisk can fill; 0: none
}

// Cluster is one throwaway PostgreSQL cluster. Its methods may be called from
// several goroutines; they take effect one at a time.
type Cluster struct {
	binDir   string
	settings map[string]string
	account  *account
	folder   *folder
	watchdog *watchdog
	log      *tail
	errors   *errorLog
	disk     *smallDisk // nil without Options.SmallDisk
	password string
	port     int
	version  string

	logIn sync.Mutex // guards scram
	scram bool

	mu      sync.Mutex
	server  *process
	paused  []int // the processes that Pause stopped
	stopped bool
}

// Start initialises a cluster and returns when it accepts connections. Without a
// deadline in ctx it takes one minute at most, not counting a download. If it fails,
// it leaves nothing behind, and the error quotes the end of the server's log.
func Start(ctx context.Context, options Options) (*Cluster, error) {
	binDir, err := options.findBinDir(ctx)
	if err != nil {
		return nil, err
	}
	ctx, cancel := bounded(ctx)
	defer cancel()
	account, err := findAccount(options.User)
	if err != nil {
		return nil, err
	}
	folder, err := newFolder(options.Dir, account)
	if err != nil {
		return nil, err
	}

	settings := map[string]string{
		"listen_addresses": loopback.Host,
		"max_connections":  "300",
		"timezone":         "UTC",
		"log_timezone":     "UTC",
		"log_line_prefix":  linePrefix,
		// POSIX shared memory would stay in /dev/shm after a kill. With mmap it is in the data folder.
		"dynamic_shared_memory_type": "mmap",
	}
	if options.Fast {
		settings["fsync"] = "off"
		settings["full_page_writes"] = "off"
	}
	maps.Copy(settings, options.Settings)
	counted := newErrorLog(options.Log)
	c := &Cluster{
		binDir: binDir, account: account, folder: folder, settings: settings, log: newTail(counted), errors: counted,
	}
	if err := c.start(ctx, options); err != nil {
		return nil, errors.Join(err, c.Stop())
	}
	return c, nil
}

func (c *Cluster) start(ctx context.Context, options Options) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	var err error
	if c.watchdog, err = startWatchdog(c.folder.path); err != nil {
		return err
	}
	cache, _ := options.cacheDir() // without one, initdb runs
	if err := c.initData(ctx, cache); err != nil {
		return err
	}
	if options.SmallDisk != 0 {
		if c.disk, err = newSmallDisk(c.folder, options.SmallDisk, c.account); err != nil {
			return err
		}
	}
	if err := c.runOnFreePort(ctx); err != nil {
		return err
	}
	if err := c.setPassword(ctx); err != nil || c.disk == nil {
		return err
	}
	err = c.withConnection(ctx, func(conn *pgx.Conn) error {
		_, err := conn.Exec(ctx, fmt.Sprintf(createTablespace, c.disk.space()))
		return err
	})
	if err != nil {
		return fmt.Errorf("make the small disk a tablespace: %w", err)
	}
	return nil
}

// runOnFreePort runs the server for the first time and so finds the cluster's port.
func (c *Cluster) runOnFreePort(ctx context.Context) (err error) {
	for range portAttempts {
		if c.port, err = loopback.FreePort(); err != nil {
			return err
		}
		if err = c.run(ctx); err == nil || !c.log.portTaken() {
			return err
		}
	}
	return err
}

// run starts the server on the cluster's port and waits until it answers.
func (c *Cluster) run(ctx context.Context) error {
	arguments := []string{
		filepath.Join(c.binDir, "postgres"), "-D", c.folder.data(),
		"-p", strconv.Itoa(c.port), "-k", "", // no Unix socket: its path could be too long
	}
	for _, name := range slices.Sorted(maps.Keys(c.settings)) {
		arguments = append(arguments, "-c", name+"="+c.settings[name])
	}
	start := func(cmd *exec.Cmd) (*process, error) { return startProcessBy(cmd, confine.Start(c.folder.path)) }
	if c.disk != nil {
		start = c.disk.namespace.start
	}
	c.log.reset()
	server, err := start(c.command(arguments...))
	if err != nil {
		return fmt.Errorf("start postgres: %w", err)
	}
	c.server = server
	c.watchdog.notify("started", server.pid)
	if err := server.awaitReady(ctx, c.askVersion); err != nil {
		c.kill()
		return fmt.Errorf("start postgres on port %d: %w%s", c.port, err, c.log.quoted())
	}
	return nil
}

// Restart starts the server again on the same port after Kill or Shutdown, and
// returns when it accepts connections, crash recovery included.
func (c *Cluster) Restart(ctx context.Context) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return ErrStopped
	}
	if c.running() {
		return errors.New("restart postgres: it is still running")
	}
	return c.run(ctx)
}

// Shutdown shuts the server down in good order and keeps its data for Restart. It is
// PostgreSQL's fast shutdown: sessions are cut, and data is written.
func (c *Cluster) Shutdown(ctx context.Context) error { return c.shutdown(ctx, syscall.SIGINT) }

// ShutdownImmediate shuts the server down without a checkpoint, so that Restart goes through
// crash recovery. It is PostgreSQL's immediate shutdown.
func (c *Cluster) ShutdownImmediate(ctx context.Context) error {
	return c.shutdown(ctx, syscall.SIGQUIT)
}

// shutdown sends the signal for a shutdown, and returns when the server has ended.
func (c *Cluster) shutdown(ctx context.Context, signal syscall.Signal) error {
	ctx, cancel := bounded(ctx)
	defer cancel()
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return ErrStopped
	}
	if !c.running() {
		return ErrNotRunning
	}
	_ = syscall.Kill(c.server.pid, signal)
	c.resume() // a paused server does not see the signal
	select {
	case <-c.server.exited:
		c.watchdog.notify("ended")
		return nil
	case <-ctx.Done():
		return fmt.Errorf("shut postgres down: %w", ctx.Err())
	}
}

// Kill sends SIGKILL to every process of the cluster, and returns when the postmaster
// has ended. The data stays for Restart.
func (c *Cluster) Kill() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running() {
		return ErrNotRunning
	}
	return c.kill()
}

// Pause stops (SIGSTOP) every process of the cluster and returns when all of them have
// stopped. Connections stay open and get no answer until Resume.
func (c *Cluster) Pause() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running() {
		return ErrNotRunning
	}
	paused, err := c.server.pause()
	c.paused = paused
	c.watchdog.notify("paused", paused...)
	if err != nil {
		c.resume()
		return fmt.Errorf("pause postgres: %w", err)
	}
	return nil
}

// Resume undoes Pause. Without a Pause before it, it does nothing.
func (c *Cluster) Resume() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running() {
		return ErrNotRunning
	}
	c.resume()
	return nil
}

// Stop ends the cluster and removes all its files. It also works after Kill, and a
// second Stop does nothing.
func (c *Cluster) Stop() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.stopped {
		return nil
	}
	c.stopped = true
	var err error
	if c.running() {
		// An immediate shutdown writes no checkpoint. The data is removed anyway.
		_ = syscall.Kill(c.server.pid, syscall.SIGQUIT)
		c.resume() // a paused server does not see the signal
		if c.server.awaitExit(stopLimit) {
			c.watchdog.notify("ended")
		} else {
			err = c.kill()
		}
	}
	if c.watchdog != nil {
		c.watchdog.stop()
	}
	if c.disk != nil {
		c.disk.namespace.close()
	}
	return errors.Join(err, c.folder.remove())
}

// PID is the postmaster's process id, or 0 while it is not running.
func (c *Cluster) PID() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.running() {
		return 0
	}
	return c.server.pid
}

// Addr is where the server listens, as host:port. It stays the same over Restart.
func (c *Cluster) Addr() string {
	return loopback.Addr(c.port)
}

// Version is the server's version as it reports it, such as "15.18".
func (c *Cluster) Version() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.version
}

// BinDir is the folder whose postgres runs the cluster; pgbench and psql are
// usually beside it.
func (c *Cluster) BinDir() string { return c.binDir }

// Folder is the temporary folder that holds all of the cluster's files.
func (c *Cluster) Folder() string { return c.folder.path }

func (c *Cluster) running() bool {
	return c.server != nil && c.server.isRunning()
}

func (c *Cluster) kill() error {
	err := c.server.kill()
	c.paused = nil
	c.watchdog.notify("ended")
	return err
}

// resume lets the paused processes go on, children first, so that the postmaster finds them at work.
func (c *Cluster) resume() {
	for _, pid := range slices.Backward(c.paused) {
		_ = syscall.Kill(pid, syscall.SIGCONT)
	}
	c.paused = nil
	c.watchdog.notify("resumed")
}

// bounded gives ctx a deadline if it has none.
func bounded(ctx context.Context) (context.Context, context.CancelFunc) {
	if _, ok := ctx.Deadline(); ok {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, startLimit)
}

// Stopped reports whether Stop was called.
func (c *Cluster) Stopped() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stopped
}

// Ended is closed when the server that runs now has ended.
func (c *Cluster) Ended() <-chan struct{} {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.server.exited
}
