// Package pile holds many values whose number is not known in advance.
//
// Readers of long files use it. A slice that grows by append copies its values many times, and may use twice the memory that it needs. A pile does
// neither.
package pile

import "slices"

// Of holds values in blocks. The zero value is empty and ready to use.
type Of[T any] struct{ blocks [][]T }

// Block is the number of values in a block.
const Block = 4096

// Add appends a value.
func (p *Of[T]) Add(v T) { *p.Next() = v }

// Next appends a zero value and returns a pointer to it. The pointer is valid until the next call; from the second block on, for ever.
func (p *Of[T]) Next() *T {
	last := len(p.blocks) - 1
	switch {
	case last < 0:
		p.blocks, last = append(p.blocks, nil), 0
	case len(p.blocks[last]) == Block:
		p.blocks = append(p.blocks, make([]T, 0, Block))
		last++
	}
	p.blocks[last] = append(p.blocks[last], *new(T))
	return &p.blocks[last][len(p.blocks[last])-1]
}

// Len is the number of values.
func (p *Of[T]) Len() int {
	last := len(p.blocks) - 1
	if last < 0 {
		return 0
	}
	return last*Block + len(p.blocks[last])
}

// At returns a pointer to value i, from 0.
func (p *Of[T]) At(i int) *T { return &p.blocks[i/Block][i%Block] }

// Sort is a stable sort. It copies nothing if the values are in order.
func (p *Of[T]) Sort(compare func(a, b T) int) {
	for i := 1; i < p.Len(); i++ {
		if compare(*p.At(i - 1), *p.At(i)) > 0 {
			all := slices.Concat(p.blocks...)
			slices.SortStableFunc(all, compare)
			p.blocks = slices.Collect(slices.Chunk(all, Block))
			return
		}
	}
}

// TakeAll returns all values as one slice, which is never nil, and empties the pile.
func (p *Of[T]) TakeAll() []T {
	all := make([]T, 0, p.Len())
	for i := range p.blocks {
		all = append(all, p.blocks[i]...)
		p.blocks[i] = nil // free the memory early
	}
	p.blocks = nil
	return all
}
