package pgstore

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/jackc/pgx/v5"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

var exporter = store.Exporter{
	IsDump: regexp.MustCompile(`\A` + archiveMark + `|(?m)^-- PostgreSQL database (cluster )?dump`).Match,
	InDump: isContents, Version: versionOf, Export: export,
}

// exported is one database, with what its server keeps about it.
type exported struct {
	script   sqlschema.Script
	content  store.Content
	settings []setting
	roles    roles
	chosen   string // see store.Data
	reader   string // the user who has read it; "" for a dump
	bare     bool   // it is from a dump of a form that has no settings
}

func versionOf(ctx context.Context, o store.Origin) install.Version {
	if o.URL != nil {
		return versionOfServer(ctx, o)
	}
	return versionOfDump(o)
}

// withExtensions adds the packages of those that do not come with the server.
func withExtensions(version string, extensions []string) install.Version {
	var addons []string
	for _, known := range [][2]string{{"vector", "pgvector"}, {"postgis", "postgis"}} {
		if slices.Contains(extensions, known[0]) {
			addons = append(addons, known[1])
		}
	}
	v := install.PostgreSQL.VersionIn(version)
	v.Addons = strings.Join(addons, " ")
	return v
}

func export(ctx context.Context, o store.Origin) (store.Data, error) {
	read := exportDump
	if o.URL != nil {
		read = exportServer
	}
	e, err := read(ctx, o)
	if err != nil {
		return store.Data{}, explainExport(err)
	}
	data := store.Data{
		Size: len(e.script.SQL), HasTables: e.content["table"] > 0, Content: e.content, Chosen: e.chosen, Fill: e.fill,
	}
	if e.bare {
		data.Lacks = "this dump lacks the settings of its database, such as the isolation level; pg_dump --create keeps them"
	}
	return data, nil
}

func (e *exported) fill(ctx context.Context, to store.Store, f store.Filling) error {
	s, scripts := to.(*Store), []sqlschema.Script{e.script}
	if s.options.Cluster == nil {
		return errors.New("the server of --dsn takes no copy; remove --dsn")
	}
	if f.Contained {
		if err := sqlschema.CheckContained(scripts, false); err != nil {
			return err
		}
	}
	conn, err := pgx.Connect(ctx, s.DSN())
	if err != nil {
		return err
	}
	defer conn.Close(ctx)
	database := sqlschema.Postgres{DSN: s.DSN(), BinDir: s.options.Cluster.BinDir()}
	if e.content["policy"] > 0 { // otherwise the service is a superuser, whoever owns what
		database.Owners, err = e.roles.create(ctx, conn, s.options.Ours)
		if err != nil {
			return fmt.Errorf("create its roles: %w", err)
		}
		if e.roles.implied {
			f.Note("this dump has policies, but does not say what its roles may do; pg_dumpall or a URL keeps that")
		}
		if !f.OwnLogin {
			f.Note("the copy has row-level security, but the service gets the test's log-in, so only forced policies bind it")
		}
	}
	if err := database.Load(ctx, scripts); err != nil {
		return fmt.Errorf("%w; if it needs another PostgreSQL or an extension, name such a server with --pg-bin", err)
	}
	return e.applySettings(ctx, conn, f)
}

// withoutServer leaves out what belongs to the user's server. A subscription would take the changes of its publisher.
var withoutServer = []string{"--no-tablespaces", "--no-publications", "--no-subscriptions", "--no-security-labels"}

// dumpProgram is of the release of the test's server, so that server can read what it prints. If that is too old, the
// user may have a newer client.
func dumpProgram(ctx context.Context, o store.Origin, name string, args ...string) *exec.Cmd {
	program := filepath.Join(o.BinDir, name)
	if o.Unfit && install.PostgreSQL.VersionOf(ctx, name).Major() > install.PostgreSQL.VersionOf(ctx, program).Major() {
		program = name
	}
	cmd := exec.CommandContext(ctx, program, slices.Concat(withoutServer, args)...)
	leadsElsewhere := func(v string) bool { return strings.HasPrefix(v, "PGHOSTADDR=") || strings.HasPrefix(v, "PGSERVICE=") }
	cmd.Env = append(slices.DeleteFunc(os.Environ(), leadsElsewhere), "LC_ALL=C")
	return cmd
}

var (
	otherVersions = regexp.MustCompile(`server version: (\d+).*pg_dump version: (\d+)`)
	hiddenRows    = regexp.MustCompile(`row-level security policy for table ("[^"]*")`)
	deniedObject  = regexp.MustCompile(`permission denied for (\w+ \S+)`)
	endsEarly     = regexp.MustCompile(`end of file|too short|could not open input file|could not (un|de)compress|could not read from input`)
)

func explainExport(err error) error {
	const otherUser = "give --data the URL of a superuser, or of the owner of the tables; the service keeps its own role"
	said := err.Error()
	if m := otherVersions.FindStringSubmatch(said); m != nil {
		return store.TooNew(fmt.Sprintf("it has version %s, and the test's server has %s", m[1], m[2]),
			"install PostgreSQL "+m[1]+", or name its programs with --pg-bin")
	}
	if m := hiddenRows.FindStringSubmatch(said); m != nil {
		return fmt.Errorf("row-level security hides rows of %s from this user; %s", m[1], otherUser)
	}
	if m := deniedObject.FindStringSubmatch(said); m != nil {
		return fmt.Errorf("this user may not read the %s; %s", m[1], otherUser)
	}
	switch {
	case strings.Contains(said, "unsupported version"):
		return store.TooNew("it is from a newer PostgreSQL than the test's", "name the programs of that version with --pg-bin")
	case strings.HasPrefix(said, "pg_restore") && endsEarly.MatchString(said):
		return store.ErrCutShort
	}
	return err
}
