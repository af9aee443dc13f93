package capture

import (
	"context"
	"fmt"
)

// MostSampled bounds the values of a Sample.
const MostSampled = 6

// Sample asks for a column in those rows of a group that are most like its row. Rows without a value are left out.
type Sample struct {
	Group
	Column string
}

// Weights say what an equal value adds to the rank of a row.
func (s Sample) Weights(yield func(column string, weight int) bool) {
	Reopen{Group: s.Group}.Weights(yield)
}

// SQL is the query for a quoted table.
func (s Sample) SQL(table string, d Dialect) string {
	const form = "SELECT %s FROM %s AND %[1]s IS NOT NULL ORDER BY %[3]s DESC, %[1]s LIMIT %[4]d"
	return fmt.Sprintf(form, d.Quote(s.Column), table+s.where(d), s.rank(s.Weights, d), MostSampled)
}

// Sample asks the store that has a table. It finds no value with ReadOnly.
func (r *Recorder) Sample(ctx context.Context, s Sample) (all []string, err error) {
	err = r.write(func(b Backdater) error {
		values, err := b.Sample(ctx, s)
		all = append(all, values...)
		return err
	})
	return all, err
}
