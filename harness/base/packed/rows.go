// Package packed holds long lists of similar values in a few bytes each.
package packed

import (
	"encoding/binary"
	"iter"
)

// Rows are rows of numbers, all of one length. Each number is stored as its difference from the one above it. The zero
// value is empty and ready to use.
type Rows struct {
	data []byte
	last []int64
	n    int
}

// Add appends a row.
func (r *Rows) Add(row ...int64) {
	if r.last == nil {
		r.last = make([]int64, len(row))
	}
	for i, v := range row {
		r.data = binary.AppendVarint(r.data, v-r.last[i])
	}
	copy(r.last, row)
	r.n++
}

// Len is the number of rows.
func (r *Rows) Len() int { return r.n }

// All yields the rows in order. Each is valid until the next.
func (r *Rows) All() iter.Seq[[]int64] {
	return func(yield func([]int64) bool) {
		row, data := make([]int64, len(r.last)), r.data
		for range r.n {
			for i := range row {
				difference, size := binary.Varint(data)
				row[i] += difference
				data = data[size:]
			}
			if !yield(row) {
				return
			}
		}
	}
}

// Kinds numbers the different values of what many rows have in common. The zero value is empty and ready to use.
type Kinds[T comparable] struct {
	List   []T
	places map[T]int64
}

// Place is that of a value in List, to which it adds a new one.
func (k *Kinds[T]) Place(v T) int64 {
	place, known := k.places[v]
	if known {
		return place
	}
	if k.places == nil {
		k.places = map[T]int64{}
	}
	place = int64(len(k.List))
	k.places[v] = place
	k.List = append(k.List, v)
	return place
}
