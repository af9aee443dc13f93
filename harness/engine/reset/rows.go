package reset

import (
	"context"
	"errors"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/store"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

// Rows reads and edits single rows of the pinned stores. The End of the open operation takes each edit back.
type Rows struct{ recorder *capture.Recorder }

// Rows connects to the stores, unless it has done so since ReleaseRows. Connecting locks tables, so no request may be held.
func (p *Pins) Rows(ctx context.Context) (*Rows, error) {
	if p.rows != nil {
		return p.rows, nil
	}
	withoutRows := slices.DeleteFunc(p.bed.Attached().All(), holdsRows)
	recorder, err := capture.Open(ctx, p.bed.Attached(), false, withoutRows...)
	if err != nil {
		return nil, err
	}
	p.rows = &Rows{recorder}
	return p.rows, nil
}

// ReleaseRows removes what Rows has installed in the stores, so that later operations run without it.
func (p *Pins) ReleaseRows(ctx context.Context) error {
	if p.rows == nil {
		return nil
	}
	recorder := p.rows.recorder
	p.rows = nil
	return errors.Join(recorder.Remove(ctx), recorder.Close(ctx))
}

// Number returns the value that is now committed at a path of a row, such as "stock" or "item.stock".
func (r *Rows) Number(ctx context.Context, row store.RowChange, path string) (value float64, known bool) {
	names := delta.Split(row.Row, path)
	if names == nil {
		return 0, false
	}
	same := capture.Group{Table: row.Table, Row: row.Row, By: row.Key}
	values, err := r.recorder.Sample(ctx, capture.Sample{Group: same, Column: names[0]})
	if err != nil || len(values) != 1 {
		return 0, false
	}
	if len(names) > 1 {
		return delta.Number(delta.At([]byte(values[0]), strings.Join(names[1:], ".")).String())
	}
	return delta.Number(values[0])
}

// Similar returns the values of a column in the rows that are most like one row.
func (r *Rows) Similar(ctx context.Context, row store.RowChange, column string) ([]string, error) {
	table := capture.Group{Table: row.Table, Row: row.Row}
	return r.recorder.Sample(ctx, capture.Sample{Group: table, Column: column})
}

// UniqueColumns lists the columns of a table that have a unique index of their own.
func (r *Rows) UniqueColumns(ctx context.Context, table string) ([]string, error) {
	return r.recorder.UniqueColumns(ctx, table)
}

// Apply makes some edits in their order, up to the first error.
func (r *Rows) Apply(ctx context.Context, edits ...capture.Edit) error {
	for _, edit := range edits {
		if err := r.recorder.Apply(ctx, edit); err != nil {
			return err
		}
	}
	return nil
}
