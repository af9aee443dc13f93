package effect

import (
	"hash/maphash"
	"iter"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// Owner is an operation of a run, with all its attempts. The caller numbers them from 0.
type Owner int32

const (
	nobody Owner = -1 - iota
	several
)

// Owners gives each change of a run to the operation that has caused it. It keeps a few bytes for each of them, so the
// changes need not fit into memory. Note all requests, then all successes, and then call Judge.
type Owners struct {
	model  *Model
	forms  []*form
	links  map[access][]link
	echoes map[*form][]echo

	marks  map[source]*markSet
	unsure map[Owner]bool // a mark of theirs stands in a row that they do not own
	mixUps map[Owner]MixUp
}

// MixUp is a distinctive value of one request in the work or the answer of another.
type MixUp struct {
	Of    Owner
	Value string
	Place Place    // zero for an answer
	Row   *Example // nil for an answer
}

// markSet has the owner of each value of a source.
type markSet struct {
	owners  map[uint64]Owner
	lengths []int // of the distinctive values
	shared  bool  // several operations have one value
}

var markSeed = maphash.MakeSeed()

func (s *markSet) add(value string, owner Owner) {
	if s == nil || value == "" {
		return
	}
	sum := maphash.String(markSeed, value)
	if known, found := s.owners[sum]; found && known != owner {
		owner, s.shared = several, true
	}
	s.owners[sum] = owner
	const mostLengths = 8
	if n := len(value); n >= distinctive && len(s.lengths) < mostLengths && !slices.Contains(s.lengths, n) {
		s.lengths = append(s.lengths, n)
	}
}

func (s *markSet) ownerOf(value string) Owner {
	if owner, found := s.owners[maphash.String(markSeed, value)]; found {
		return owner
	}
	return nobody
}

// ownerIn is ownerOf for a text around the mark.
func (s *markSet) ownerIn(text string) Owner {
	owner := nobody
	for _, word := range wordsOf(text) {
		owner = owner.and(s.ownerOf(word))
	}
	for _, n := range s.lengths {
		for i := 0; owner == nobody && i+n <= len(text); i++ {
			owner = s.ownerOf(text[i : i+n])
		}
	}
	return owner
}

// and is the owner by two marks.
func (o Owner) and(other Owner) Owner {
	switch {
	case o == nobody:
		return other
	case other == nobody, other == o:
		return o
	}
	return several
}

// NewOwners returns nil if the controls or the changes of the traffic are missing.
func NewOwners(m *Model) *Owners {
	if m.facts.Traffic == nil || len(m.facts.Deliveries) > 0 || len(m.forms()) == 0 {
		return nil
	}
	o := &Owners{
		model: m, forms: m.forms(), links: map[access][]link{}, echoes: map[*form][]echo{}, marks: map[source]*markSet{},
		unsure: map[Owner]bool{}, mixUps: map[Owner]MixUp{},
	}
	for _, f := range o.forms {
		o.echoes[f] = f.learnEchoes()
		for _, e := range o.echoes[f] {
			o.marks[e.source] = &markSet{owners: map[uint64]Owner{}}
		}
		for _, l := range f.learnLinks(o.forms) {
			for i, s := range f.steps {
				f.steps[i].marked = s.marked || l.origin != fromRow && l.access == access{s.Table, s.quantity}
			}
			o.links[l.access] = append(o.links[l.access], l)
			o.marks[l.source] = &markSet{owners: map[uint64]Owner{}}
		}
	}
	return o
}

// Form is one request to one route, as the controls have sent it. It counts from 1, and 0 is any other request.
type Form int16

// NoteRequest adds the marks of a request.
func (o *Owners) NoteRequest(owner Owner, route, key, path string, body []byte) Form {
	fields := fieldsOf(key, path, string(body))
	o.marks[source{origin: fromKey}].add(key, owner)
	for name, value := range fields {
		o.marks[source{origin: fromRequest, name: name}].add(value, owner)
	}
	return Form(1 + slices.IndexFunc(o.forms, func(f *form) bool {
		return f.ID == route && (f.seesPath && f.asks(fields) || !f.seesPath && f.asks(fieldsOf(key, "", string(body))))
	}))
}

// NoteSuccess adds the marks of an answer.
func (o *Owners) NoteSuccess(owner Owner, route string, of Form, body []byte) {
	for s, marks := range o.marks {
		if s.origin == fromAnswer && s.route == route {
			marks.add(memberOf(body, s.name), owner)
		}
	}
	if of == 0 {
		return
	}
	for _, e := range o.echoes[o.forms[of-1]] {
		value := memberOf(body, e.member)
		if other := o.marks[e.source].ownerOf(value); other >= 0 && other != owner {
			o.mixUps[owner] = MixUp{Of: other, Value: string([]byte(value))} // the caller uses the body again
		}
	}
}

func memberOf(answer []byte, member string) string {
	if member == "" {
		return delta.Read(answer).String()
	}
	return delta.At(answer, member).String()
}

// hit is a mark in a change.
type hit struct {
	*link
	owner Owner
	value string
}

// hitsIn finds the marks in a change. A member that two operations were told is no id, but may be a count.
func (o *Owners) hitsIn(c Change, row values) (hits []hit) {
	links := o.links[accessOf(c)]
	var content values
	var missed []*link
	for i := range links {
		l, marks := &links[i], o.marks[links[i].source]
		if len(l.when) > 0 && content == nil {
			content = contentOf(c)
		}
		text, filled := row[l.at]
		isLeft := l.written && delta.At(c.Old, l.at.String()).String() == text // by an earlier operation
		if !filled || isLeft || l.origin == fromAnswer && marks.shared || !holdsAll(content, l.when) {
			continue
		}
		owner := marks.ownerOf(text)
		if l.inText {
			owner = marks.ownerIn(text)
		}
		if owner >= 0 {
			hits = append(hits, hit{l, owner, text})
		} else if l.origin == fromAnswer {
			missed = append(missed, l)
		}
	}
	return slices.DeleteFunc(hits, func(h hit) bool { // members that were equal in the controls must still agree
		disagrees := h.origin == fromAnswer && slices.ContainsFunc(missed, func(l *link) bool { return l.route == h.route && l.at == h.at })
		if disagrees {
			o.unsure[h.owner] = true
		}
		return disagrees
	})
}

// ownersOf finds the owner of each change of a transaction. That is the same for all, unless it serves several
// operations, as the batch of a worker does.
func (o *Owners) ownersOf(tx []Change, rows []values) []Owner {
	owners, all := make([]Owner, len(tx)), nobody
	hits := make([][]hit, len(tx))
	for i, c := range tx {
		owners[i], hits[i] = nobody, o.hitsIn(c, rows[i])
		for _, h := range hits[i] {
			owners[i] = owners[i].and(h.owner)
		}
		all = all.and(owners[i])
	}
	if all == several && o.isOfOneExecution(tx) {
		all = o.settleMixUp(tx, hits)
	}
	for i, c := range tx {
		if all != several {
			owners[i] = all
		}
		for _, h := range hits[i] {
			if h.owner != owners[i] {
				o.unsure[h.owner] = true
			}
		}
		if owners[i] = max(nobody, owners[i]); c.Old == nil && owners[i] >= 0 {
			o.marks[source{origin: fromRow, name: c.TableName()}].add(idOf(c), owners[i])
		}
	}
	return owners
}

// isOfOneExecution reports whether a transaction writes no table more often than a control does.
func (o *Owners) isOfOneExecution(tx []Change) bool {
	return slices.ContainsFunc(o.forms, func(f *form) bool {
		left := map[access]int{}
		for _, c := range f.fresh[0].Changes {
			left[accessOf(c)]++
		}
		return !slices.ContainsFunc(tx, func(c Change) bool {
			left[accessOf(c)]--
			return left[accessOf(c)] < 0
		})
	})
}

// settleMixUp finds the owner of one execution that has the marks of several. Its key and its answer outweigh a value
// of another request in a new row. Any other contradiction leaves it without an owner.
func (o *Owners) settleMixUp(tx []Change, hits [][]hit) Owner {
	isCopied := func(h hit) bool {
		return h.origin == fromRequest && h.quantity == added && len(h.value) >= distinctive
	}
	owner := nobody
	for _, h := range slices.Concat(hits...) {
		if !isCopied(h) {
			owner = owner.and(h.owner)
		}
	}
	if owner < 0 {
		return nobody
	}
	for i, c := range tx {
		for _, h := range hits[i] {
			if h.owner != owner && o.mixUps[owner].Row == nil {
				names := o.model.names
				row := names.exampleOf(c)
				o.mixUps[owner] = MixUp{Of: h.owner, Value: h.value, Place: names.place(c.Store, row.Table, h.at), Row: &row}
			}
		}
	}
	return owner
}

// lookAhead is how many changes are grouped at a time. Stores list those of concurrent transactions in turns.
const lookAhead = 1 << 12

// numbered is a change with its place in the traffic.
type numbered struct {
	Change
	n int
}

// inTransactions yields the changes of each transaction together, in the order of their last changes.
func inTransactions(changes iter.Seq[Change]) iter.Seq[[]numbered] {
	return func(yield func([]numbered) bool) {
		open, n := map[string][]numbered{}, 0
		flush := func(before int) bool {
			var ended [][]numbered
			for name, tx := range open {
				if tx[len(tx)-1].n < before {
					ended = append(ended, tx)
					delete(open, name)
				}
			}
			slices.SortFunc(ended, func(a, b []numbered) int { return a[len(a)-1].n - b[len(b)-1].n })
			return !slices.ContainsFunc(ended, func(tx []numbered) bool { return !yield(tx) })
		}
		for c := range changes {
			name := c.transaction(n)
			open[name] = append(open[name], numbered{c, n})
			if n++; n%lookAhead == 0 && !flush(n-lookAhead) {
				return
			}
		}
		flush(n)
	}
}
