package cause

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// This file says which read has decided a race: its result differs when the requests run one after the other.

// inTurn is what became of a read when its request ran after the other one.
type inTurn struct {
	compared   bool   // false in a schedule of an earlier release, or if that order was not played
	nth        int    // among the accesses of its request
	differs    bool   // the read has another result there
	otherRows  bool   // it finds another number of rows
	values     values // those that differ, as they were in the race
	skipsWrite bool   // the request leaves out a write there
}

// addInTurn gives each read the result of that comparison.
func (p played) addInTurn() {
	for _, turn := range p.InTurn {
		for nth, a := range p.where(func(a *access) bool { return a.Actor == turn.Actor }) {
			a.inTurn = inTurn{compared: true, nth: nth, skipsWrite: turn.SkipsWrite}
			for _, read := range turn.Reads {
				if read.Step == a.number {
					a.inTurn.differs, a.inTurn.otherRows, a.inTurn.values = true, read.OtherRows, valuesOf(read.Values)
				}
			}
		}
	}
}

// mayHaveDecided is false if a read is known to have the same result in turn, or not to be sent then. Only SQL shows
// the values that a read has found.
func (a *access) mayHaveDecided() bool {
	return !a.inTurn.compared || a.inTurn.differs || !a.isSQL() && !a.none
}

// stopsRequest reports whether a read differs in turn, and its request then leaves out a write.
func (a *access) stopsRequest() bool { return a.inTurn.differs && a.inTurn.skipsWrite }

// rankInTurn orders reads that differ in turn. Of those before a write that is left out, a missing row or a word such
// as "open" is likelier to be the check than a number or a time, and the last one is likelier than an earlier one.
func (a *access) rankInTurn() []int {
	if !a.stopsRequest() {
		return []int{1, unless(a.inTurn.differs)}
	}
	isWord := func(v value) bool { return !v.isNumber() }
	isState := a.inTurn.otherRows || slices.ContainsFunc(a.inTurn.values, isWord)
	return []int{0, unless(isState), unless(isState || len(a.inTurn.values) > 0), -a.inTurn.nth}
}

// addsInPlace reports whether a write changes a column that differs in turn by its own value, as SET n = n + 1 does.
// Such a write loses no update.
func addsInPlace(write, read *access) bool {
	sql := strings.ToLower(noise.ReplaceAllString(write.SQL, ""))
	return slices.ContainsFunc(read.inTurn.values, func(v value) bool {
		column := regexp.QuoteMeta(strings.ToLower(strings.ToValidUTF8(v.column, "")))
		return regexp.MustCompile(`\b` + column + `\s*=\s*(coalesce)?\(*(\w+\.)?` + column + `\b`).MatchString(sql)
	})
}

func (v value) isNumber() bool {
	_, err := strconv.ParseFloat(v.text, 64)
	return err == nil
}
