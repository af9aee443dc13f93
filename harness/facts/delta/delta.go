// Package delta reads rows, and says how two states of a row differ. It is pure.
//
// A row is a JSON object with a member for each column. The package hides how a service spells its data. All four rows
// have the number 7 at the path "item.stock":
//
//	{"item": {"stock": 7}}      a JSON column
//	{"item": {"stock": "7"}}    a number in a text
//	{"item": "{\"stock\": 7}"}  JSON in a text column
//	{"item.stock": 7}           a store that lists each member as a column
//
// Of compares two states of a row, and Flatten lists the values of one state. Parse, Number and Time read one value.
// Code that must keep the spelling, such as an edit of a row, uses Node.
package delta

import (
	"maps"
	"math/big"
	"slices"
)

// Delta is one value that differs between two states of a row, such as item.stock from "9" to "7".
type Delta struct {
	Path     Path
	Old, New string // Null if that state has no such value
}

// Of lists the values that differ between two states of a row, sorted by path. Either state may be nil: for a new row,
// each Old is Null. An array that has gained or lost elements has one Delta for its length, and none for those elements.
func Of(old, now []byte) []Delta { return Between(Flatten(old), Flatten(now)) }

// Between is Of for rows that are already flattened.
func Between(old, now Row) []Delta {
	found := map[Path]Delta{}
	for _, row := range []Row{old, now} {
		for at := range row {
			if old.Text(at) != now.Text(at) {
				found[at] = Delta{at, old.Text(at), now.Text(at)}
			}
		}
	}
	realignArrays(found, old, now)
	return slices.SortedFunc(maps.Values(found), func(a, b Delta) int { return a.Path.compare(b.Path) })
}

// Difference is exactly New minus Old, such as -0.1 from "0.3" to "0.2". It is nil unless both are numbers.
func (d Delta) Difference() *big.Rat {
	old, now := Parse(d.Old), Parse(d.New)
	if !old.IsNumber() || !now.IsNumber() {
		return nil
	}
	return new(big.Rat).Sub(now.N, old.N)
}

// ChangedColumns lists the columns in which two states of a row differ, sorted. Unlike Of, it also sees a change from
// NULL to an object without values, such as {}.
func ChangedColumns(old, now []byte) (columns []string) {
	for _, d := range Of(old, now) {
		columns = append(columns, d.Path.Column)
	}
	before, after := Columns(old), Columns(now)
	for _, row := range []map[string]Node{before, after} {
		for column := range row {
			if before[column].IsNull() != after[column].IsNull() {
				columns = append(columns, column)
			}
		}
	}
	slices.Sort(columns)
	return slices.Compact(columns)
}
