package reset

import (
	"context"
	"maps"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
	"github.com/idemstorm/idemstorm/harness/judge/serial"
	"github.com/idemstorm/idemstorm/harness/store"
)

// drawn returns the numbers that the sequences of the pinned stores have given out since the last call.
func (p *Pins) drawn(ctx context.Context) (drawn []serial.Drawn, _ error) {
	now, err := p.pin.Sequences(ctx)
	if err != nil {
		return nil, err
	}
	for _, name := range slices.Sorted(maps.Keys(now)) {
		was, is := p.sequences[name].Last, now[name].Last
		if is > was {
			drawn = append(drawn, serial.Drawn{Sequence: name, Columns: now[name].Columns, First: was + 1, Last: is})
		}
	}
	p.sequences = now
	if len(p.bed.Attached().Unordered()) > 0 { // such a store has no sequences
		drawn = append(drawn, newIDs(p.pin.Undone(), drawn)...)
	}
	return drawn, nil
}

// newIDs lists the numbers of new rows that no sequence has given out. A rewind may make them free again.
func newIDs(rows []store.RowChange, known []serial.Drawn) (drawn []serial.Drawn) {
	added := map[string]map[int64]int{} // an update is an added and a removed row
	for _, row := range rows {
		if len(row.Key) != 1 {
			continue
		}
		column := row.Table + "." + row.Key[0]
		id, err := strconv.ParseInt(delta.At(row.Row, row.Key[0]).JSON(), 10, 64)
		if err != nil || slices.ContainsFunc(known, func(d serial.Drawn) bool { return slices.Contains(d.Columns, column) }) {
			continue
		}
		if added[column] == nil {
			added[column] = map[int64]int{}
		}
		if row.Added {
			added[column][id]++
		} else {
			added[column][id]--
		}
	}
	for _, column := range slices.Sorted(maps.Keys(added)) {
		maps.DeleteFunc(added[column], func(_ int64, n int) bool { return n <= 0 })
		if ids := slices.Sorted(maps.Keys(added[column])); len(ids) > 0 {
			drawn = append(drawn, serial.Drawn{Sequence: column, Columns: []string{column}, First: ids[0], Last: ids[len(ids)-1], Reused: true})
		}
	}
	return drawn
}
