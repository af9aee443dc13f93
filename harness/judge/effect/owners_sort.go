package effect

import (
	"hash/maphash"
	"iter"
	"slices"
	"strings"
)

// A run may have a million operations, and nearly all of them do the same. So each gets a shape, which is equal for
// changes that any comparison treats alike. Only one operation of each shape is compared.

// sorting is the first reading of the changes.
type sorting struct {
	*Owners
	now clock

	ownerOf []Owner  // by the place of a change
	shapes  []uint64 // by owner

	strays   map[uint64]*stray  // the transactions without an owner, by their shapes
	leftOver map[*form][]Change // those of them that may be work; nil has what fits no form
	shared   []shared           // those that fit several
}

// stray is a kind of transaction without an owner.
type stray struct {
	quiet *part // nil if it may be work
	count int
}

// shared is a transaction that each of several forms may have made.
type shared struct {
	forms []*form
	tx    []Change
}

func (o *Owners) sort(changes iter.Seq[Change], owners int) *sorting {
	s := &sorting{
		Owners: o, now: newClock(o.model.facts.Started, o.model.facts.Traffic.End),
		shapes: make([]uint64, owners), strays: map[uint64]*stray{}, leftOver: map[*form][]Change{},
	}
	for numbered := range inTransactions(changes) {
		tx, rows := make([]Change, len(numbered)), make([]values, len(numbered))
		for i, c := range numbered {
			tx[i], rows[i] = c.Change, valuesToSearch(c.Change)
		}
		byJob := o.model.meter.batches.isBatch(tx, s.now, func(Change) bool { return false })
		owners := slices.Repeat([]Owner{nobody}, len(tx))
		if !byJob {
			owners = o.ownersOf(tx, rows)
		}
		parts := map[Owner]uint64{}
		var rest []Change
		for i, c := range numbered {
			for len(s.ownerOf) <= c.n {
				s.ownerOf = append(s.ownerOf, nobody)
			}
			s.ownerOf[c.n] = owners[i]
			if parts[owners[i]] += s.shapeOf(c.Change, rows[i]); owners[i] == nobody {
				rest = append(rest, c.Change)
			}
		}
		for owner, shape := range parts {
			if owner != nobody {
				s.shapes[owner] += maphash.Comparable(markSeed, shape)
			}
		}
		if rest != nil {
			s.addStray(rest, parts[nobody])
		}
	}
	return s
}

// shapeOf follows from the words and signs of a new row, and from each word and step of an update.
func (s *sorting) shapeOf(c Change, row values) (shape uint64) {
	type value struct {
		at           path
		place        Place
		word, amount string
	}
	how := accessOf(c)
	if how.quantity == changed {
		for _, w := range s.model.names.writesOf(c, s.now) {
			shape += maphash.Comparable(markSeed, value{place: w.Place, word: w.form, amount: w.amount})
		}
	}
	for at, text := range row {
		if how.quantity != added || at == rowID {
			continue
		}
		v := value{at: at, word: wordIn(text)}
		if strings.HasPrefix(text, "-") || text == "0" {
			v.amount = text[:1]
		}
		shape += maphash.Comparable(markSeed, v)
	}
	for _, f := range s.forms { // a number may be the kind of a row
		if _, hasKinds := f.model.names.kinds[how.table]; hasKinds {
			shape += maphash.String(markSeed, f.model.names.table(c))
		}
	}
	return maphash.Comparable(markSeed, struct {
		access
		shape uint64
	}{how, shape})
}

// addStray keeps a transaction without an owner, unless it is no work, as the audit row of a replay or a heartbeat.
func (s *sorting) addStray(tx []Change, shape uint64) {
	kind := s.strays[shape]
	if kind == nil {
		kind = &stray{quiet: s.asQuiet(tx)}
		s.strays[shape] = kind
	}
	if kind.count++; kind.quiet != nil {
		return
	}
	switch forms := s.formsOf(tx); len(forms) {
	case 0:
		s.leftOver[nil] = append(s.leftOver[nil], tx...)
	case 1:
		s.leftOver[forms[0]] = append(s.leftOver[forms[0]], tx...)
	default:
		s.shared = append(s.shared, shared{forms, tx})
	}
}

// asQuiet is nil unless a rule sets each change aside, and the transaction makes no step of an execution.
func (s *sorting) asQuiet(tx []Change) (quiet *part) {
	for _, f := range s.forms {
		if _, most := f.countExecutions(tx, false); most > 0 {
			return nil
		}
		p := f.compare(s.model.facts.Traffic, tx, Expected{})
		isCounted := func(entry posting) bool {
			return entry.rule == nil && !f.model.rules.exempt(entry.aspect) && !slices.Contains(f.model.baseline.repeated, entry.Table)
		}
		if quiet == nil && p.isClean() && !slices.ContainsFunc(p.got.sortedPostings(), isCounted) {
			quiet = p
		}
	}
	return quiet
}

// formsOf finds those whose controls have such writes.
func (s *sorting) formsOf(tx []Change) (found []*form) {
	for _, f := range s.forms {
		isForeign := func(c Change) bool {
			how, content := accessOf(c), contentOf(c)
			_, writes := f.contents[how]
			return !writes || slices.ContainsFunc(s.forms, func(other *form) bool {
				telling, _ := f.apartFrom(other, how)
				return !holdsAll(content, telling)
			})
		}
		if !slices.ContainsFunc(tx, isForeign) {
			found = append(found, f)
		}
	}
	return found
}

// collect reads the changes again, for some owners.
func (s *sorting) collect(changes iter.Seq[Change], wanted map[Owner][]Change) {
	if len(wanted) == 0 {
		return
	}
	n, last := 0, 0
	for i, owner := range s.ownerOf {
		if _, wants := wanted[owner]; wants {
			last = i
		}
	}
	for c := range changes {
		if n > last || n >= len(s.ownerOf) {
			return
		}
		if own, wants := wanted[s.ownerOf[n]]; wants {
			wanted[s.ownerOf[n]] = append(own, c)
		}
		n++
	}
}
