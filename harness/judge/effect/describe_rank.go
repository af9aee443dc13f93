package effect

import (
	"slices"
	"strings"
)

// This file orders differences by the repair that they need, so that a log never leads a finding. No verdict depends
// on it.

// rankOfTimestamp comes after all other ranks: a wrong updated_at only shows that another value was overwritten.
const rankOfTimestamp = 13

// rank puts first what hurts most: the main effect, a wrong state, calls, amounts, messages, and last other rows.
// read are the tables that the service is known to read.
func (ds *describer) rank(list []Difference, read []string) {
	for i, d := range list {
		rows := d.Column == "" && !ds.answers.keepsAnswers(d.Table)
		// If the answer names no row, all new rows are marked as Main, and those of a log too.
		main := d.Main && (d.Column != "" || ds.work.isMain(d.Place))
		isRead, isAsked := rows && !d.Claim && IsAmong(d.Owner(), read), rows && !d.Claim && d.Asked
		list[i].Rank = slices.Index([]bool{
			main && rows, main, d.IsWrongState(), d.Main && isRead, d.Main && isAsked,
			rows && d.Store == Calls, d.Sum && (!d.ByOne || d.Taken), rows && d.Carries, rows && d.Store == Messages,
			d.Usual && (isRead || isAsked), rows && d.Usual, rows, true,
		}, true)
		if d.Sum && !d.Usual && ds.timestamps.isTimestamp(d.Place) {
			list[i].Rank = rankOfTimestamp
		}
	}
	slices.SortStableFunc(list, func(a, b Difference) int { return a.Rank - b.Rank })
}

// IsWrongState reports whether an older row has another value than the one that each execution gives it.
func (d Difference) IsWrongState() bool {
	return d.During == Tested && d.Existing && !d.Sum && d.Headline != ""
}

// IsAmong reports whether a list names a table, with or without its schema.
func IsAmong(table string, tables []string) bool {
	return slices.ContainsFunc(tables, func(name string) bool { return strings.HasSuffix("."+name, "."+table) })
}
