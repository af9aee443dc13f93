package model

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/evidence"
	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// rowPair is one or two rows of a table side by side: a line for each column, with its name first.
type rowPair struct {
	Table string
	Lines [][]string // those that tell most
	More  [][]string

	hasIDs  bool     // they are the first line
	updates []string // one line for each row that was updated
}

// The numbers of columns that a page shows unfolded, and that the terminal shows.
const PairLines, terminalLines = 6, 4

// NewRowPair takes the first two rows of the first table; nil if there are none.
func NewRowPair(w *schedule.Witness) *rowPair {
	if w == nil || len(w.Rows) == 0 {
		return nil
	}
	t := rowTables(w.Rows)[0]
	pair, rows := &rowPair{Table: t.Name}, t.Rows[:min(len(t.Rows), 2)]
	pair.updates = updatesOf(w.Rows, t.Name)
	for i, name := range t.Columns {
		line := []string{name}
		for _, row := range rows {
			line = append(line, wording.Cut(schedule.OneLine(row[i]), 120))
		}
		if slices.ContainsFunc(line[1:], func(value string) bool { return value != "" }) {
			pair.Lines = append(pair.Lines, line)
		}
	}
	if len(pair.Lines) == 0 {
		return nil
	}
	pair.hasIDs = pair.Lines[0][0] == t.Columns[0]
	if len(pair.Lines) > terminalLines {
		sortByTelling(pair.Lines)
	}
	if len(pair.Lines) > PairLines+1 {
		pair.Lines, pair.More = pair.Lines[:PairLines], pair.Lines[PairLines:]
	}
	return pair
}

// sortByTelling keeps the id first. Then come the values that both rows have, the longest first: a title or a key says
// which operation was doubled, and a flag does not. A time of the test says little either.
func sortByTelling(lines [][]string) {
	weight := func(line []string) int {
		if _, isTime, _ := evidence.AmountOrTime(line[1]); isTime || line[1] != line[len(line)-1] {
			return 0
		}
		return len(line[1])
	}
	slices.SortStableFunc(lines[1:], func(a, b []string) int { return weight(b) - weight(a) })
}

// Brief keeps the first two columns.
func (r *rowPair) Brief() *rowPair {
	if r == nil {
		return nil
	}
	brief := *r
	brief.Lines = r.Lines[:min(len(r.Lines), 2)]
	return &brief
}

// FirstLines are the table and its first columns, for the terminal.
func (r *rowPair) FirstLines(width int) (out []string) {
	if r == nil {
		return nil
	}
	shown := r.Lines[:min(len(r.Lines), terminalLines)]
	names, first := 0, 0
	for _, line := range shown {
		names, first = max(names, ansi.StringWidth(line[0])), max(first, ansi.StringWidth(line[1]))
	}
	names = min(names, 24)
	room := max((width-names)/(len(shown[0])-1)-3, 8)
	out = []string{"in " + r.Table}
	for _, line := range shown {
		text := fmt.Sprintf("%-*s   %-*s", names, wording.Cut(line[0], names), min(first, room), wording.Cut(line[1], room))
		if len(line) > 2 {
			text += " | " + wording.Cut(line[2], room)
		}
		out = append(out, text)
	}
	return out
}

// arrow stands between the old and the new value of a column that was updated.
const arrow = " → "

// updatesOf follows each column through the updates of its row: "wallets 1: cents 0 → 50 → 100".
func updatesOf(rows []history.Row, table string) (lines []string) {
	var ids []string
	values := map[string]map[string]string{}
	for _, r := range rows {
		for column, change := range r.Fields {
			was, is, updated := strings.Cut(change, arrow)
			if !updated || tableOf(r) != table {
				continue
			}
			was, is = wording.Cut(was, longestValue), wording.Cut(is, longestValue)
			if values[r.ID] == nil {
				ids, values[r.ID] = append(ids, r.ID), map[string]string{}
			}
			sofar := values[r.ID][column]
			if !strings.HasSuffix(sofar, arrow+was) {
				sofar = wording.Sentence(", ", sofar, was)
			}
			values[r.ID][column] = sofar + arrow + is
		}
	}
	for _, id := range ids {
		var columns []string
		for _, column := range slices.Sorted(maps.Keys(values[id])) {
			columns = append(columns, column+" "+values[id][column])
		}
		lines = append(lines, wording.Sentence(" ", table, strings.Trim(id, `"`))+": "+strings.Join(columns, "; "))
	}
	return lines
}

// longestValue bounds a value in a sentence. A UUID fits.
const longestValue = 36

func (r *rowPair) hasUpdates() bool { return r != nil && len(r.updates) > 0 }

// InWords says how the rows were updated, or else names them with the first values that they share. r may be nil.
func (r *rowPair) InWords() string {
	if r == nil {
		return ""
	}
	if r.hasUpdates() {
		return strings.Join(r.updates, ". ")
	}
	name, lines := "", r.Lines
	if r.hasIDs {
		name, lines = r.Table+" "+strings.Join(slices.Compact(slices.Clone(lines[0][1:])), " and "), lines[1:]
	}
	var shared []string
	for _, line := range lines {
		if line[1] == line[len(line)-1] && len(shared) < terminalLines-1 {
			shared = append(shared, line[0]+" "+wording.Cut(line[1], longestValue))
		}
	}
	if len(shared) == 0 {
		return name
	}
	with := "with "
	if len(lines[0]) > 2 {
		with = "both with "
	}
	return wording.Sentence(", ", name, with+strings.Join(shared, ", "))
}
