package capture

import (
	"context"
	"errors"
	"strings"

	"github.com/tidwall/gjson"

	"github.com/idemstorm/idemstorm/harness/judge/effect"
)

// Backdater is a Reader or a store.Logger that can let a lease pass, and make room for another execution.
type Backdater interface {
	// Backdate writes the earlier times into the rows that still have all times of a lease. It runs no trigger of the
	// service, and ignores a table that it does not have. A Read may show the write.
	Backdate(context.Context, effect.Lease) error
	// Apply makes an edit in the same way. Rows that refer to the edited ones stay as they are.
	Apply(context.Context, Edit) error
	// UniqueColumns lists those of a table that have a unique index of their own, on all rows.
	UniqueColumns(ctx context.Context, table string) ([]string, error)
	// Sample reads committed values, as texts.
	Sample(context.Context, Sample) ([]string, error)
}

// Backdate lets a lease pass in the store that has its table. It does nothing with ReadOnly.
func (r *Recorder) Backdate(ctx context.Context, lease effect.Lease) error {
	return r.write(func(b Backdater) error { return b.Backdate(ctx, lease) })
}

// Empty deletes the rows of a small table. If like is a row, it deletes each small group that shares a number or a text
// with it, which also makes room in a large table. It does nothing with ReadOnly.
func (r *Recorder) Empty(ctx context.Context, table string, like []byte) error {
	for column, value := range gjson.ParseBytes(like).ForEach {
		if value.Type == gjson.Number || value.Type == gjson.String {
			_ = r.Apply(ctx, Delete{Group{Table: table, Row: like, By: []string{column.Str}}}) // some types cannot be compared
		}
	}
	return r.Apply(ctx, Delete{Group{Table: table}})
}

// Apply makes an edit in the store that has its table. It does nothing with ReadOnly.
func (r *Recorder) Apply(ctx context.Context, e Edit) error {
	if alike, is := e.(DeleteAlike); is {
		return r.Empty(ctx, alike.Table, alike.Like)
	}
	return r.write(func(b Backdater) error { return b.Apply(ctx, e) })
}

// UniqueColumns asks the store that has a table. It finds none with ReadOnly.
func (r *Recorder) UniqueColumns(ctx context.Context, table string) (all []string, err error) {
	err = r.write(func(b Backdater) error {
		columns, err := b.UniqueColumns(ctx, table)
		all = append(all, columns...)
		return err
	})
	return all, err
}

func (r *Recorder) write(to func(Backdater) error) (err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, reader := range r.readers {
		var source any = reader
		if l, ok := reader.(logged); ok {
			source = l.store
		}
		if b, ok := source.(Backdater); ok && !r.readOnly {
			err = errors.Join(err, to(b))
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
