package effect

import (
	"maps"
	"math/big"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/delta"
)

// overwrite is a place, apart from whether numbers or texts are written there.
type overwrite struct {
	Place
	number bool
}

func overwriteOf(a aspect) overwrite { return overwrite{a.Place, a.quantity.isSum()} }

// learnOverwrites finds the places into which each attempt blindly writes a value of its own, such as its trace id.
func (rs *ruleSet) learnOverwrites() {
	for _, a := range aspectsOf(rs.controls.agains...) {
		if again := talliesOf(rs.controls.agains, a); again.some((*tally).nonzero) && again.some((*tally).exists) &&
			rs.isBlindOverwrite(a) {
			rs.overwrites[overwriteOf(a)] = byOverwrite
		}
	}
}

func (rs *ruleSet) isBlindOverwrite(a aspect) bool {
	var writes []delta.Delta
	for _, w := range rs.controls.agains {
		first := rs.controls.firstOf(w)
		for r, c := range w.cellsAt(a.Place) {
			if first != nil && !first.wrote(r) && a.quantity == changed { // it takes another row
				return false
			}
			writes = append(writes, delta.Delta{Old: c.first, New: c.last})
		}
	}
	if rs.answers.isTold(a.Place) || !rs.overwritten[a.Place] && rs.isHeldElsewhere(a.Place) {
		return false
	}
	switch again := talliesOf(rs.controls.agains, a); a.quantity {
	case amount, shift: // it is set, as a duration is, if it goes up and down
		toggles := !slices.ContainsFunc(writes, func(u delta.Delta) bool { return u.Old+u.New != "01" && u.Old+u.New != "10" })
		turns := again.some(func(t *tally) bool { return t.net.Sign() > 0 }) && again.some(func(t *tally) bool { return t.net.Sign() < 0 })
		return turns && !toggles
	case changed:
		return areGenerated(writes) && !rs.secrets.mayHoldSecret(a.Place)
	}
	return false
}

// areGenerated reports whether updates write values that are made for each attempt. A state comes again, a word has no
// digit, and the next number of a series follows from the old one.
func areGenerated(writes []delta.Delta) bool {
	seen := map[string]bool{}
	for _, u := range writes {
		if seen[u.New] {
			return false
		}
		seen[u.New] = true
	}
	return slices.ContainsFunc(slices.Collect(maps.Keys(seen)), hasDigit) &&
		slices.ContainsFunc(writes, func(u delta.Delta) bool { return !isNextInSeries(u) })
}

var lastNumber = regexp.MustCompile(`^(.*?)(\d+)(\D*)$`)

func isNextInSeries(u delta.Delta) bool {
	before, after := lastNumbers(u)
	return before != nil && after.Sub(after, before).Cmp(one) == 0
}

// lastNumbers returns the last numbers of two texts that differ in nothing else; otherwise nil.
func lastNumbers(u delta.Delta) (before, after *big.Rat) {
	if was, is := delta.Parse(u.Old), delta.Parse(u.New); was.IsNumber() && is.IsNumber() {
		return was.N, is.N
	}
	was, is := lastNumber.FindStringSubmatch(u.Old), lastNumber.FindStringSubmatch(u.New)
	if was == nil || is == nil || was[1] != is[1] || was[3] != is[3] {
		return nil, nil
	}
	before, _ = new(big.Rat).SetString(was[2])
	after, _ = new(big.Rat).SetString(is[2])
	return before, after
}

// isHeldElsewhere reports whether each execution also writes its value at a place to another table, a call or a message.
func (rs *ruleSet) isHeldElsewhere(p Place) bool {
	return rs.controls.eachOwnValue(p, func(w *measured, value string) bool {
		return delta.Parse(value).N == nil && slices.ContainsFunc(w.rows, func(r *row) bool {
			return r.table != p.Table && r.isNew() && !rs.exempt(rowsOf(r.table, added)) && r.document().mentions(value)
		})
	})
}
