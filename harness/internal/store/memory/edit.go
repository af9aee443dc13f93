package memory

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/tidwall/gjson"
	"github.com/tidwall/sjson"

	"github.com/idemstorm/idemstorm/harness/internal/judge/effect"
	"github.com/idemstorm/idemstorm/harness/internal/store/capture"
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

// Apply implements capture.Backdater. It can only delete.
func (t *tables) Apply(_ context.Context, e capture.Edit) error {
	t.mu.Lock()
	defer t.mu.Unlock()
	group := t.group(e.Rows())
	if _, deletes := e.(capture.Delete); !deletes && len(group) > 0 {
		return fmt.Errorf("%T: %w", e, errors.ErrUnsupported)
	}
	if len(group) <= capture.MostEmptied {
		for _, at := range group {
			delete(t.rows, at)
		}
	}
	return nil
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
