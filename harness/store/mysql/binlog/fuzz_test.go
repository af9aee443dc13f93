package binlog

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// FuzzRows gives the decoder a table and its rows. It may refuse them, but must not panic, and must not find more rows
// than there are bytes. The seeds have each type of column with random metadata and values.
func FuzzRows(f *testing.F) {
	random := rand.New(rand.NewPCG(3, 4))
	noise := func(n int) (b []byte) {
		for range n {
			b = append(b, []byte{0, 1, 2, 4, 0xff, byte(random.Uint32())}[random.IntN(6)])
		}
		return b
	}
	id := []byte{1, 0, 0, 0, 0, 0, 0, 0}
	named := slices.Concat(id, []byte("\x01s\x00\x01t\x00"))
	for kind := range 256 {
		for size := range 3 {
			for range 4 {
				table := slices.Concat(named, []byte{1, byte(kind), byte(size)}, noise(size), []byte("\x00\x04\x02\x01c"))
				f.Add(table, byte(23), slices.Concat(id, []byte{1, 1, 0}, noise(random.IntN(40))))
			}
		}
	}
	f.Add(slices.Concat(named, []byte("\x00\x00\x04\x00")), byte(23), slices.Concat(id, []byte{0, 1})) // no columns
	f.Fuzz(func(t *testing.T, table []byte, kind byte, rows []byte) {
		d := decoder{tables: map[uint64]*Table{}, visit: func(e Event) error {
			if e.Table == nil {
				return nil
			}
			got, err := e.Rows()
			if len(got) > len(e.images) {
				t.Errorf("%d bytes give %d rows", len(e.images), len(got))
			}
			return err
		}}
		if d.decode(tableMapEvent, table) == nil {
			_ = d.decode(kind, rows) // an error is a right answer
		}
	})
}
