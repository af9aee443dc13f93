package mysqlstore

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/internal/store"
	"github.com/idemstorm/idemstorm/harness/internal/target/sqlschema"
)

var exporter = store.Exporter{IsDump: regexp.MustCompile(`(?m)^(-- (MySQL|MariaDB) dump|/\*!40101 SET )`).Match, Export: export}

var (
	hasTables     = regexp.MustCompile(`(?im)^\s*CREATE\s+TABLE\s`)
	dumpedVersion = regexp.MustCompile(`\A(?:.*\n){0,10}-- Server version\s+(\S+)`)
	unknownOption = regexp.MustCompile(`(Warning: )?\S+: (\[(Warning|WARNING)\] )?unknown (variable|option) '\S+'\.? ?`)
)

func export(ctx context.Context, o store.Origin) (_ store.Data, err error) {
	dump := o.Dump
	if o.URL != nil {
		if dump, err = dumpServer(ctx, o); err != nil {
			return store.Data{}, err
		}
	}
	script := sqlschema.Script{File: o.File, SQL: string(dump)}
	fill := func(ctx context.Context, to store.Store, f store.Filling) error {
		return to.(*Store).fill(ctx, script, f)
	}
	return store.Data{Size: len(dump), HasTables: hasTables.Match(dump), Fill: fill}, nil
}

func (s *Store) fill(ctx context.Context, dump sqlschema.Script, f store.Filling) error {
	if s.Server == nil {
		return errNotOurs
	}
	scripts := []sqlschema.Script{dump}
	address, err := url.Parse(s.Server.URL(s.Server.Addr()))
	if err == nil && f.Contained {
		err = sqlschema.CheckContained(scripts, true)
	}
	if err != nil {
		return err
	}
	err = sqlschema.MySQL{URL: address}.Load(ctx, scripts)
	if m := dumpedVersion.FindStringSubmatch(dump.SQL); err != nil && m != nil {
		if own, failed := s.Version(ctx); failed == nil && own != m[1] {
			return fmt.Errorf("it has version %s, and the test's server has %s: %w", m[1], own, err)
		}
	}
	return err
}

// dumpServer reads in one transaction, and locks no table. Scheduled events are no work of a request, and stay out.
func dumpServer(ctx context.Context, o store.Origin) ([]byte, error) {
	program := sqlschema.FindMySQLProgram("mariadb-dump", "mysqldump")
	switch {
	case program == "":
		return nil, errors.New("neither mariadb-dump nor mysqldump is installed (Debian: apt-get install mariadb-client)")
	case o.Database() == "":
		return nil, errors.New("its database has no name; give --data a URL such as mysql://user:password@localhost/shop")
	}
	args := []string{
		"--no-defaults", "--single-transaction", "--skip-lock-tables", "--no-tablespaces", "--routines", "--hex-blob",
		"--loose-set-gtid-purged=OFF", "--loose-column-statistics=0", // "loose" lets MariaDB skip them
		"--default-character-set=utf8mb4", "--user=" + cmp.Or(o.URL.User.Username(), "root"),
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
