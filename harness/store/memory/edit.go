package memory

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/effect"
	"github.com/idemstorm/idemstorm/harness/store/capture"
)

var _ capture.Backdater = (*tables)(nil)

// Backdate implements capture.Backdater.
func (t *tables) Backdate(_ context.Context, lease effect.Lease) (err error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for at, row := range t.rows {
		differs := func(v effect.LeaseTime) bool { return t.value(at, v.Column).Raw != v.Is }
		if at.table != lease.Table || slices.ContainsFunc(lease.Times, differs) {
			continue
		}
		for _, v := range lease.Times {
			if v.Earlier == v.Is { // it only names the row
				continue
			}
			row, err = sjson.SetRawBytes(row, gjson.Escape(v.Column), []byte(v.Earlier))
			if err != nil {
				return err
			}
		}
		t.rows[at] = row
	}
	return nil
}

// Apply implements capture.Backdater. It cannot rename.
func (t *tables) Apply(ctx context.Context, e capture.Edit) error {
	if set, is := e.(capture.Set); is {
		return t.Backdate(ctx, set.Lease())
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	group := t.group(e.Rows())
	if len(group) == 0 || len(group) > capture.MostEmptied {
		return nil
	}
	switch e := e.(type) {
	case capture.Delete:
		for _, at := range group {
			delete(t.rows, at)
		}
	case capture.Assign:
		t.write(group, e.Column, gjson.ParseBytes(e.To))
	case capture.Resize:
		t.write(group, e.Path[0], e.Resized())
	case capture.Reopen:
		for _, column := range e.Columns {
			t.write(t.group(capture.Group{Table: e.Table}), column, e.Value(column))
		}
	default:
		return fmt.Errorf("%T: %w", e, errors.ErrUnsupported)
	}
	return nil
}

func (t *tables) write(rows []address, column string, value gjson.Result) {
	for _, at := range rows {
		t.rows[at] = delta.With(t.rows[at], column, cmp.Or(value.Raw, "null"))
	}
}

// UniqueColumns implements capture.Backdater. The store has no index beside the id.
func (*tables) UniqueColumns(context.Context, string) ([]string, error) { return nil, nil }

// Sample implements capture.Backdater. It orders the values by their text, and not by the likeness of their rows.
func (t *tables) Sample(_ context.Context, s capture.Sample) (values []string, _ error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, at := range t.group(s.Group) {
		if value := t.value(at, s.Column); value.Type != gjson.Null {
			values = append(values, value.String())
		}
	}
	slices.Sort(values)
	return values[:min(len(values), capture.MostSampled)], nil
}

func (t *tables) group(g capture.Group) (found []address) {
	for at := range t.rows {
		differs := func(column string) bool { return t.value(at, column).Raw != g.Value(column).Raw }
		if at.table == g.Table && !slices.ContainsFunc(g.By, differs) {
			found = append(found, at)
		}
	}
	return found
}

func (t *tables) value(at address, column string) gjson.Result {
	if column == idColumn {
		return gjson.ParseBytes(gjson.AppendJSONString(nil, at.id))
	}
	return gjson.GetBytes(t.rows[at], gjson.Escape(column))
}
