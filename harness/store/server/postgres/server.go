package postgres

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"

	"github.com/jackc/pgx/v5"
)

const selectVersion = `SHOW server_version`

// initdbArguments are the arguments that all clusters share.
var initdbArguments = []string{
	"--no-sync", "--encoding=UTF8", "--no-locale", "--auth=md5", "--username=" + Superuser,
}

// locales say which characters are letters, and what their other case is. A cluster gets the first one that this machine has.
var locales = []string{"C.UTF-8", "en_US.UTF-8", "C"}

// initData fills the data folder from a template. If there is none, it runs initdb and keeps a template for the next start.
func (c *Cluster) initData(ctx context.Context, cache string) error {
	kept, missing := newTemplate(cache, c.binDir, initdbArguments)
	if cache == "" {
		missing = errNoTemplate
	}
	if missing == nil {
		var err error
		if c.password, err = kept.unpack(ctx, c.account, c.folder.data()); err == nil {
			return nil
		}
		if err := errors.Join(ctx.Err(), os.RemoveAll(c.folder.data())); err != nil {
			return fmt.Errorf("initialise a cluster: %w", err)
		}
	}
	if err := c.initdb(ctx); err != nil {
		return err
	}
	if missing == nil {
		_ = kept.pack(c.folder.data(), c.password) // without it the next start only takes longer
	}
	return nil
}

func (c *Cluster) initdb(ctx context.Context) (err error) {
	for _, locale := range locales {
		c.log.reset()
		if err = c.initdbIn(ctx, locale); err == nil || !strings.Contains(c.log.quoted(), "invalid locale name") {
			break
		}
	}
	return err
}

func (c *Cluster) initdbIn(ctx context.Context, locale string) error {
	c.password = rand.Text() // at least 128 bits
	passwordFile := filepath.Join(c.folder.path, "password")
	if err := c.account.writeFile(passwordFile, strings.NewReader(c.password)); err != nil {
		return err
	}
	defer os.Remove(passwordFile)
	program := filepath.Join(c.binDir, "initdb")
	arguments := []string{program, "--pwfile=" + passwordFile, "--pgdata=" + c.folder.data(), "--lc-ctype=" + locale}
	initdb, err := startProcess(c.command(append(arguments, initdbArguments...)...))
	if err != nil {
		return fmt.Errorf("initialise a cluster: %w", err)
	}
	select {
	case <-initdb.exited:
		err = initdb.err
	case <-ctx.Done():
		err = errors.Join(ctx.Err(), initdb.kill())
	}
	if err != nil {
		return fmt.Errorf("initialise a cluster with %s: %w%s", program, err, c.log.quoted())
	}
	return nil
}

// command prepares a program to run as the cluster's account. Of the environment it gets
// only what it needs, since variables such as PGDATA would change what the server does.
func (c *Cluster) command(arguments ...string) *exec.Cmd {
	cmd := exec.Command(arguments[0], arguments[1:]...)
	cmd.Dir = c.folder.path
	cmd.Env = []string{
		"PATH=" + os.Getenv("PATH"), "LD_LIBRARY_PATH=" + os.Getenv("LD_LIBRARY_PATH"),
		"LC_ALL=C", "TZ=UTC", "TMPDIR=" + c.folder.path,
	}
	cmd.Stdout, cmd.Stderr = c.log, c.log
	cmd.SysProcAttr = processAttributes()
	cmd.SysProcAttr.Credential = c.account.credential()
	return cmd
}

// askVersion succeeds when the server accepts connections.
func (c *Cluster) askVersion(ctx context.Context) error {
	return c.withConnection(ctx, func(conn *pgx.Conn) error {
		var reported string
		if err := conn.QueryRow(ctx, selectVersion).Scan(&reported); err != nil {
			return err
		}
		c.version, _, _ = strings.Cut(reported, " ") // without the packager's suffix
		return nil
	})
}

func (c *Cluster) withConnection(ctx context.Context, use func(*pgx.Conn) error) error {
	conn, err := pgx.Connect(ctx, c.DSN("postgres"))
	if err != nil {
		return err
	}
	return errors.Join(use(conn), conn.Close(ctx))
}
