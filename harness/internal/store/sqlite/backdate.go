package sqlite

import (
	"context"
	"errors"
	"strings"

	"github.com/ncruces/go-sqlite3"
	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
)

// Backdate implements capture.Backdater.
func (f *folder) Backdate(ctx context.Context, lease effect.Lease) (err error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	assign := func(column string, value gjson.Result) string {
		if value.Type == gjson.String {
			value.Raw = sqlite3.Quote(value.Str)
		}
		return sqlite3.QuoteIdentifier(column) + " = " + value.Raw
	}
	for _, d := range f.databases {
		name, inside := strings.CutPrefix(lease.Table, d.prefix)
		if _, has := d.tables[name]; !inside || !has {
			continue
		}
		err = errors.Join(err, with(ctx, d.path, func(db *sqlite3.Conn) error {
			if _, err := db.Config(sqlite3.DBCONFIG_ENABLE_TRIGGER, false); err != nil {
				return err
			}
			return db.Exec(capture.BackdateSQL(sqlite3.QuoteIdentifier(name), lease, assign))
		}))
	}
	return err
}
