package effect

import (
	"iter"
	"math/big"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// An unusual step of a sum may follow from a rule, such as a discount, and only a serial control shows that. But a lost
// update has a sign of its own: it takes the usual step from a value that its row had earlier.
//
//	100 → 90 → 80 → 90    the last request has read 100

// isStale reports whether some changes have unusual steps at a place, and each of them is such a write.
func (f *form) isStale(s step, changes []Change, all iter.Seq[Change]) bool {
	if s.quantity != changed || len(s.usual) != 1 {
		return false
	}
	at := s.usual.Paths()[0]
	usual, isSum := new(big.Rat).SetString(s.usual[at])
	number := func(row []byte) *big.Rat { return delta.Parse(delta.Flatten(row).Text(at)).N }
	type version struct{ row, value string }
	read := map[version]bool{} // what each odd write must have read
	for _, i := range f.find(s, changes) {
		c := changes[i]
		if !isSum || c.Tx == "" || number(c.New) == nil {
			return false
		}
		if !holdsAll(f.contentAt(s, c), s.usual) {
			read[version{c.Row, new(big.Rat).Sub(number(c.New), usual).RatString()}] = false
		}
	}
	missing := len(read)
	for c := range all {
		if missing == 0 {
			break
		}
		if f.find(s, []Change{c}) == nil || number(c.Old) == nil {
			continue
		}
		was := version{c.Row, number(c.Old).RatString()}
		if found, wanted := read[was]; wanted && !found {
			read[was] = true
			missing--
		}
	}
	return len(read) > 0 && missing == 0
}

// judgeStale convicts the suspects of a form that have overwritten the steps of others.
func (j *judging) judgeStale(f *form, all iter.Seq[Change]) {
	parts := slices.DeleteFunc(slices.Clone(j.suspected), func(p suspect) bool { return p.form != f })
	var changes []Change
	for _, p := range parts {
		changes = append(changes, p.changes...)
	}
	for _, s := range f.steps {
		isAt := func(d Difference) bool { return d.Place == s.Place && d.Class == Effect }
		at := slices.IndexFunc(parts, func(p suspect) bool { return slices.ContainsFunc(p.result.Differences, isAt) })
		if at < 0 || !f.isStale(s, changes, all) {
			continue
		}
		p := parts[at]
		d := p.result.Differences[slices.IndexFunc(p.result.Differences, isAt)]
		d.Sentence = s.Place.String() + " was read, changed and written back, although another " + p.declared.Words().Request +
			" had changed it meanwhile."
		d.More, d.Example, d.Headline = false, nil, ""
		j.convict(p.part, []Difference{d}, p.owners...)
	}
}
