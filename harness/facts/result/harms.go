package result

import (
	"slices"
	"strings"
)

// This file names harms. Target files keep these names under accept, so their wording is a format and must not change.
// A name holds no id, key or figure of a single run.

// Doubled names more work than that of one execution in a table, a column, a queue or a call.
func Doubled(place string) string { return "doubled " + place }

// DoubledOnRetry is Doubled without a race or a fault. An accepted race must not cover it.
func DoubledOnRetry(place string) string { return Doubled(place) + " on a retry" }

// Lost names less work than that of one execution.
func Lost(place string) string { return "lost " + place }

// Wrong names data that no serial order leaves.
func Wrong(place string) string { return "wrong " + place }

// Failing names one of several ways in which a check can fail.
func Failing(check, way string) string { return check + " (" + way + ")" }

const nameSeparator = "; "

// JoinNames is the union of names or sets of them, as one text. A list would make violations incomparable.
func JoinNames(sets ...string) string {
	return strings.Join(SplitNames(strings.Join(sets, nameSeparator)), nameSeparator)
}

// SplitNames lists the names of a set in order.
func SplitNames(set string) []string {
	names := slices.DeleteFunc(strings.Split(set, nameSeparator), func(name string) bool { return name == "" })
	slices.Sort(names)
	return slices.Compact(names)
}

// HarmsOf lists the harms of a violation. A check that can fail in only one way gives its own name.
func HarmsOf(v Violation) []string {
	if v.Harms == "" {
		return []string{v.Invariant}
	}
	return SplitNames(v.Harms)
}

// SameHarms reports whether two violations fail one check with the same harms.
func SameHarms(a, b Violation) bool {
	return a.Invariant == b.Invariant && a.Harms == b.Harms && a.Pair == b.Pair && a.OfAnswer == b.OfAnswer
}
