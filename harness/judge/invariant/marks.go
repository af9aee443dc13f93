package invariant

import (
	"cmp"
	"iter"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/packed"
)

// mark is one attempt on the time axis.
type mark struct {
	done, took int64
	late       int64 // how long it was sent after it was due
	key        int32 // place in totals.keys; -1 without a key
	endpoint   int32 // place in totals.endpoints; -1 of an operation that was not planned
	status     int16
	replica    int16
	ended      uint8 // place in totals.endings
	bad        bool
	isError    bool // see IsError
	timed      bool // see HasResponseTime
}

// marks are those of all attempts, in the order of the history. The zero value is empty and ready.
type marks struct {
	rows  packed.Rows
	kinds packed.Kinds[mark]
	last  int64 // the latest end
}

func (l *marks) add(m mark) {
	kind := m
	kind.done, kind.took, kind.late, kind.key = 0, 0, 0, 0
	l.rows.Add(m.done, m.took, m.late, int64(m.key), l.kinds.Place(kind))
	l.last = max(l.last, m.done)
}

func (l *marks) all() iter.Seq[mark] {
	return func(yield func(mark) bool) {
		for row := range l.rows.All() {
			m := l.kinds.List[row[4]]
			m.done, m.took, m.late, m.key = row[0], row[1], row[2], int32(row[3])
			if !yield(m) {
				return
			}
		}
	}
}

// group returns the times of n groups. It counts them first, so that they take no more room than they need.
func (l *marks) group(n int, of func(mark) (group int, ns int64, counts bool)) [][]int64 {
	sizes, groups := make([]int, n), make([][]int64, n)
	for m := range l.all() {
		if i, _, counts := of(m); counts {
			sizes[i]++
		}
	}
	for i, size := range sizes {
		groups[i] = make([]int64, 0, size)
	}
	for m := range l.all() {
		if i, ns, counts := of(m); counts {
			groups[i] = append(groups[i], ns)
		}
	}
	return groups
}

// between lists the marks of a replica that ended in (from, until], in that order. Replica 0 stands for all.
func (l *marks) between(replica int, from, until int64) (list []mark) {
	for m := range l.all() {
		if (replica == 0 || int(m.replica) == replica) && from < m.done && m.done <= until {
			list = append(list, m)
		}
	}
	slices.SortFunc(list, func(a, b mark) int { return cmp.Compare(a.done, b.done) })
	return list
}
