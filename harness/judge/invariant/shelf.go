package invariant

import (
	"cmp"
	"iter"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/packed"
)

// mostLooseOps is how many operations a key has before it gets a shelf.
const mostLooseOps = 64

// shelf holds the attempts of a key that is repeated very often, and most of its operations, in a few bytes each. They are
// unpacked while a rule looks at the key. So rules see the same facts for all keys, and only a few keys take room at a time.
type shelf struct {
	scope  *scope
	number int32 // place in index.shelves, from 1

	ids   packed.Rows // of each operation: its id, which ascends, and its place
	sent  packed.Rows // of each attempt: its operation, its times and its kind
	kinds packed.Kinds[attempt]

	operations packed.Unpacked[operation]
	allOps     packed.Unpacked[*operation]
	attempts   packed.Unpacked[attempt]
}

// shelve reports whether it has taken an operation. It takes the plain repetitions of a key that has many, while ids are dense.
func (ix *index) shelve(op *operation, most int) bool {
	if op.id != int64(ix.shelved.Len())+1 {
		return false
	}
	sc := op.scope
	if sc.planned <= most || op.request != sc.request || op.once || op.special != nil {
		ix.shelved.Add(0)
		return false
	}
	if sc.shelf == nil {
		sc.shelf = &shelf{scope: sc, number: int32(len(ix.shelves) + 1)}
		ix.shelves = append(ix.shelves, sc.shelf)
	}
	ix.shelved.Add(sc.shelf.number)
	sc.shelf.ids.Add(op.id, int64(op.place))
	return true
}

// shelfOf is nil for an operation that is on none.
func (ix *index) shelfOf(id int64) *shelf {
	if id < 1 || id > int64(ix.shelved.Len()) {
		return nil
	}
	if number := *ix.shelved.At(int(id - 1)); number > 0 {
		return ix.shelves[number-1]
	}
	return nil
}

// add takes an attempt, however it has ended.
func (s *scope) add(a attempt) {
	switch {
	case s.shelf != nil:
		kind := a
		kind.op, kind.sent, kind.whole, kind.done = nil, 0, 0, 0
		s.shelf.sent.Add(a.op.id, a.sent, a.whole-a.sent, a.done-a.sent, s.shelf.kinds.Place(kind))
	case a.out == cutShort:
		s.edit().cut = append(s.cut, a)
	case a.out != unsent:
		s.loose = append(s.loose, a)
	}
}

// ops are the operations, in the order of the plan.
func (s *scope) ops() []*operation {
	if s.shelf == nil {
		return s.looseOps
	}
	return s.shelf.allOps.Get(s.shelf.listOps)
}

// attempts are in the order of sending. Unsent and cut ones are left out. Call keep before you change one.
func (s *scope) attempts() []attempt {
	if s.shelf == nil || s.kept {
		return s.loose
	}
	return s.shelf.attempts.Get(s.shelf.unpackAttempts)
}

// keep leaves the attempts unpacked for good.
func (s *scope) keep() {
	s.loose = s.attempts()
	s.kept = true
}

// close follows the last attempt.
func (sh *shelf) close() {
	if !slices.ContainsFunc(sh.kinds.List, func(a attempt) bool { return a.out == cutShort }) {
		return
	}
	for a := range sh.all() {
		if a.out == cutShort {
			sh.scope.edit().cut = append(sh.scope.cut, a)
		}
	}
}

func (sh *shelf) operation(id int64) *operation {
	return findOperation(sh.operations.Get(sh.unpackOperations), id)
}

// findOperation is nil if the list lacks the id.
func findOperation(list []operation, id int64) *operation {
	if i, found := slices.BinarySearchFunc(list, id, func(op operation, id int64) int { return cmp.Compare(op.id, id) }); found {
		return &list[i]
	}
	return nil
}

func (sh *shelf) unpackOperations() []operation {
	list := make([]operation, 0, sh.ids.Len())
	for row := range sh.ids.All() {
		list = append(list, operation{id: row[0], place: int32(row[1]), scope: sh.scope, request: sh.scope.request, firstSent: forever})
	}
	for row := range sh.sent.All() {
		if op := findOperation(list, row[0]); op != nil {
			op.firstSent = min(op.firstSent, row[1])
		}
	}
	return list
}

func (sh *shelf) listOps() []*operation {
	list := make([]*operation, sh.scope.planned)
	for _, op := range sh.scope.looseOps {
		list[op.place] = op
	}
	own := sh.operations.Get(sh.unpackOperations)
	for i := range own {
		list[own[i].place] = &own[i]
	}
	return list
}

func (sh *shelf) unpackAttempts() []attempt {
	list := make([]attempt, 0, sh.sent.Len())
	for a := range sh.all() {
		if a.out != unsent && a.out != cutShort {
			list = append(list, a)
		}
	}
	sortBySent(list)
	return list
}

// all yields the attempts as they were added.
func (sh *shelf) all() iter.Seq[attempt] {
	return func(yield func(attempt) bool) {
		own, loose := sh.operations.Get(sh.unpackOperations), sh.scope.looseOps
		for row := range sh.sent.All() {
			a := sh.kinds.List[row[4]]
			a.sent, a.whole, a.done = row[1], row[1]+row[2], row[1]+row[3]
			if a.op = findOperation(own, row[0]); a.op == nil {
				i, _ := slices.BinarySearchFunc(loose, row[0], func(op *operation, id int64) int { return cmp.Compare(op.id, id) })
				a.op = loose[i]
			}
			if !yield(a) {
				return
			}
		}
	}
}
