package binlog

import (
	"math/rand/v2"
	"slices"
	"testing"
)

// The values of real servers are tested in harness/store/capture.

func TestDamagedEventsGiveErrorsAndNoPanic(t *testing.T) {
	id := []byte{1, 0, 0, 0, 0, 0, 0, 0}
	table := slices.Concat(id, []byte("\x01s\x00\x01t\x00"),
		[]byte{4, typeJSON, typeDecimal, typeTime2, typeString, 6, 1, 4, 2, 2, typeEnum, 1, 0},
		[]byte("\x04\x08\x01j\x01d\x01t\x01e\x06\x03\x01\x01x"))
	rows := slices.Concat(id, []byte{4, 0xf, 0}, []byte{8, jsonSmallArray, 1, 0, 7, 0, jsonInt16, 5, 0},
		[]byte{0x81, 50}, []byte{0x7f, 0xff, 0xff, 0xff}, []byte{1})
	decode := func(table, rows []byte) (got [][]any, err error) {
		d := decoder{tables: map[uint64]*Table{}, visit: func(e Event) (err error) {
			got, err = e.Rows()
			return err
		}}
		if err = d.decode(tableMapEvent, table); err == nil {
			err = d.decode(23, rows)
		}
		return got, err
	}
	if got, err := decode(table, rows); err != nil || len(got) != 1 || got[0][2] != "-00:00:00.01" {
		t.Fatalf("the whole events give %v, %v", got, err)
	}
	for cut := 1; cut < 15; cut++ {
		if got, err := decode(table, rows[:len(rows)-cut]); err == nil {
			t.Errorf("without its last %d bytes, the row is %v", cut, got)
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		events := [][]byte{slices.Clone(table), slices.Clone(rows)}
		for range 3 {
			event := events[random.IntN(2)]
			event[random.IntN(len(event))] = byte(random.Uint32())
		}
		_, _ = decode(events[0], events[1])
	}
}
