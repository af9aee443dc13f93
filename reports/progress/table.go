package progress

import (
	"fmt"
	"io"
	"slices"
	"sync"

	"github.com/vbauerster/mpb/v8"
	"github.com/vbauerster/mpb/v8/decor"

	"github.com/idemstorm/idemstorm/reports/wording"
)

// table has the rows that a terminal redraws above its bar, such as one for each route. It is safe for concurrent use.
type table struct {
	mu      sync.Mutex
	rows    []string
	changed []int // the numbers of the rows, the latest change last
}

// SetRow draws a row of the table, from the next phase on. Rows count from 0.
func (a lineWriter) SetRow(n int, row string) { a.bars.table.set(n, row) }

func (t *table) set(n int, row string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for len(t.rows) <= n {
		t.rows = append(t.rows, "")
	}
	if t.rows[n] != row {
		t.rows[n] = row
		t.changed = append(slices.DeleteFunc(t.changed, func(other int) bool { return other == n }), n)
	}
}

func (t *table) clear() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.rows, t.changed = nil, nil
}

// lines fits the table into a number of lines. If it has more rows, those with the latest changes are shown.
func (t *table) lines(room int) (lines []string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if len(t.changed) <= room {
		return slices.DeleteFunc(slices.Clone(t.rows), func(row string) bool { return row == "" })
	}
	hidden := len(t.changed) - (room - 1)
	for _, n := range slices.Sorted(slices.Values(t.changed[hidden:])) {
		lines = append(lines, t.rows[n])
	}
	return append(lines, fmt.Sprintf("  and %d more", hidden))
}

// above draws the table above a bar. A line that wrapped or left the screen could not be redrawn.
func (t *table) above(height int) mpb.BarOption {
	const otherLines = 6 // the bar, the cursor, and the latest notes
	room := max(height-otherLines, 2)
	var fillers []mpb.BarFiller
	for n := range len(t.lines(room)) {
		fillers = append(fillers, mpb.BarFillerFunc(func(w io.Writer, s decor.Statistics) error {
			lines := t.lines(room)
			if n >= len(lines) {
				return nil
			}
			_, err := fmt.Fprintln(w, wording.Cut(lines[n], s.AvailableWidth-1))
			return err
		}))
	}
	slices.Reverse(fillers) // the first one stands next to the bar
	return mpb.BarTopExtender(fillers...)
}
