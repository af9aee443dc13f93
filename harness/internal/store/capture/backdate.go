package capture

import (
	"context"
	"errors"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
)

// Backdater is a Reader or a store.Logger that can let a lease pass.
type Backdater interface {
	// Backdate writes the earlier times into the rows that still have all times of a lease. It runs no trigger of the
	// service, and ignores a table that it does not have. A Read may show the write.
	Backdate(context.Context, effect.Lease) error
}

// Backdate lets a lease pass in the store that has its table. It does nothing with ReadOnly.
func (r *Recorder) Backdate(ctx context.Context, lease effect.Lease) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, reader := range r.readers {
		var source any = reader
		if l, ok := reader.(logged); ok {
			source = l.store
		}
		if b, ok := source.(Backdater); ok && !r.readOnly {
			err = errors.Join(err, b.Backdate(ctx, lease))
		}
	}
	return err
}

// BackdateSQL is the statement of Backdater for a quoted table. assign writes a column, an equals sign and a value.
func BackdateSQL(table string, lease effect.Lease, assign func(column string, value gjson.Result) string) string {
	var set, where []string
	for _, t := range lease.Times {
		set, where = append(set, assign(t.Column, gjson.Parse(t.Earlier))), append(where, assign(t.Column, gjson.Parse(t.Is)))
	}
	return "UPDATE " + table + " SET " + strings.Join(set, ", ") + " WHERE " + strings.Join(where, " AND ")
}
