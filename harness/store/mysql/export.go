package mysqlstore

import (
	"context"
	"net/url"
	"regexp"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/install"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/server/mysql"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

var (
	exporterMark = regexp.MustCompile(`(?m)^(-- (MySQL|MariaDB) dump|/\*!40101 SET )`)
	exporter     = store.Exporter{IsDump: exporterMark.Match, InDump: inFolder, Version: versionOf, Export: export}
)

// exported is one database, with what its server keeps about it.
type exported struct {
	script   sqlschema.Script
	settings map[string]string // of the server
	ofMySQL  bool              // and not of MariaDB
	lacks    string            // tells the user what could not be read; may be ""
}

func versionOf(ctx context.Context, o store.Origin) install.Version {
	if o.URL != nil {
		return versionOfServer(ctx, o)
	}
	return versionOfDump(o)
}

func export(ctx context.Context, o store.Origin) (_ store.Data, err error) {
	e := &exported{script: sqlschema.Script{File: o.File}, ofMySQL: versionOf(ctx, o).Product == install.MySQL.Title}
	if o.URL != nil {
		err = e.readServer(ctx, o)
	} else {
		e.script.SQL, err = sqlOf(o)
		e.lacks = "a dump lacks the settings of its server, such as the isolation level; with a URL, --data copies them"
	}
	if err != nil {
		return store.Data{}, err
	}
	content := contentOf(e.script.SQL)
	return store.Data{Size: len(e.script.SQL), HasTables: content["table"] > 0, Content: content, Lacks: e.lacks, Fill: e.fill}, nil
}

func (e *exported) fill(ctx context.Context, to store.Store, f store.Filling) error {
	s, scripts := to.(*Store), []sqlschema.Script{e.script}
	if s.Server == nil {
		return errNotOurs
	}
	address, err := url.Parse(s.Server.URL(s.Server.Addr()))
	if err == nil && f.Contained {
		err = sqlschema.CheckContained(scripts, true)
	}
	if err != nil {
		return err
	}
	version, err := s.Server.Version(ctx)
	if err != nil {
		return err
	}
	if strings.Contains(version, "MariaDB") && strings.Contains(e.script.SQL, "utf8mb4_0900_") {
		scripts[0].SQL = forMariaDB(e.script.SQL)
		f.Note("the copy has MariaDB's equivalents of the collations of MySQL 8")
	}
	if err := (sqlschema.MySQL{URL: address, BinDir: mysql.BinDir(s.Server)}).Load(ctx, scripts); err != nil {
		return err
	}
	settings := e.settings
	if strings.Contains(version, "MariaDB") && e.ofMySQL {
		settings = asInMySQL(settings)
	}
	kept, lost, err := s.applySettings(ctx, settings)
	f.NoteSettings(kept, lost)
	return err
}
