package sqlite

import (
	"bytes"
	"context"
	"os"
	"regexp"
	"strings"

	"github.com/ncruces/go-sqlite3"

	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/target/sqlschema"
)

const databaseMark = "SQLite format 3\x00"

// exporter takes what .dump prints, and a database that was packed.
var exporter = store.Exporter{
	IsDump: regexp.MustCompile(`\A` + databaseMark + `|\A(?:/\*.*\*/\s*)?PRAGMA foreign_keys=OFF;\s+BEGIN TRANSACTION;`).Match,
	Build:  buildFromDump,
}

func buildFromDump(ctx context.Context, dump []byte, path string) error {
	if bytes.HasPrefix(dump, []byte(databaseMark)) {
		return os.WriteFile(path, dump, 0o600)
	}
	sql, err := sqlschema.Decode(dump)
	if err != nil {
		return err
	}
	if !strings.Contains(sql, "\nCOMMIT;") {
		return store.ErrCutShort
	}
	if err := os.WriteFile(path, nil, 0o600); err != nil {
		return err
	}
	return with(ctx, path, func(db *sqlite3.Conn) error {
		db.Limit(sqlite3.LIMIT_ATTACHED, 0) // ATTACH and VACUUM could write to any file
		return db.Exec(sql)
	})
}
