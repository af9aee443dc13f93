package history

import "iter"

const (
	batchSize  = 256     // values
	batchBytes = 1 << 20 // of bodies, after which a batch takes no further value
	batchDepth = 4       // batches in all
)

// batch holds some decoded values of a file. They use the memory of its arena, so they are valid until the batch is filled again.
type batch[T any] struct {
	values []T
	arena  arena
	err    error // what ended the file after these values
}

// batchDecoder decodes a file in its own goroutine while earlier values are used. Each takes about half of the time of a judgement.
type batchDecoder[T any] struct {
	path, kind string
	decode     func(*decoder) (T, error)

	full, free chan *batch[T]
	stop       chan struct{}
}

// scanValues is decoded, but reuses memory: a value is valid only until the next iteration.
func scanValues[T any](path, kind string, decode func(*decoder) (T, error)) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		b := &batchDecoder[T]{
			path: path, kind: kind, decode: decode,
			full: make(chan *batch[T], batchDepth), free: make(chan *batch[T], batchDepth), stop: make(chan struct{}),
		}
		for range cap(b.free) {
			b.free <- &batch[T]{values: make([]T, 0, batchSize)}
		}
		go b.run()
		defer b.close()
		for one := range b.full {
			for i := range one.values {
				if !yield(one.values[i], nil) {
					return
				}
			}
			if one.err != nil {
				var none T
				yield(none, one.err)
				return
			}
			b.free <- one
		}
	}
}

func (b *batchDecoder[T]) run() {
	defer close(b.full)
	one := b.empty() // never nil: the reader cannot stop before it has a value
	for v, err := range decodeWith(b.path, b.kind, b.decode, func() *arena { return &one.arena }) {
		if err != nil {
			one.err = err
			break
		}
		if one.values = append(one.values, v); len(one.values) < batchSize && len(one.arena.bytes) < batchBytes {
			continue
		}
		b.full <- one // never blocks: it has room for all batches
		if one = b.empty(); one == nil {
			return
		}
	}
	b.full <- one
}

// empty returns a batch to fill, or nil if the reader has stopped.
func (b *batchDecoder[T]) empty() *batch[T] {
	select {
	case one := <-b.free:
		one.values, one.err = one.values[:0], nil
		a := &one.arena
		a.attempts, a.bytes, a.texts = a.attempts[:0], a.bytes[:0], a.texts[:0]
		return one
	case <-b.stop:
		return nil
	}
}

// close ends the goroutine and waits for it.
func (b *batchDecoder[T]) close() {
	close(b.stop)
	for range b.full {
	}
}
