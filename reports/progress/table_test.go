package progress

import (
	"io"
	"slices"
	"strings"
	"testing"
)

func TestATerminalRedrawsItsTableAboveTheBar(t *testing.T) {
	var screen buffer
	p := New(&screen, Options{Terminal: true, OneBar: true})
	defer p.Done()
	rows := p.LineWriter(io.Discard, true).(lineWriter)
	rows.SetRow(0, "POST /a waiting")
	rows.SetRow(1, "POST /b waiting")
	p.Phase("routes", 2)
	screen.await(t, "POST /a waiting\nPOST /b waiting\nroutes")
	rows.SetRow(0, "POST /a failed "+strings.Repeat("x", 200))
	screen.await(t, "x…\nPOST /b waiting\nroutes")
}

func TestATableThatIsHigherThanTheScreenShowsItsLatestChanges(t *testing.T) {
	var rows table
	for n, row := range []string{"a", "b", "c", "d", "e"} {
		rows.set(n, row)
	}
	rows.set(3, "d failed")
	rows.set(1, "b passed")
	rows.set(0, "a")
	if got, want := rows.lines(3), []string{"b passed", "d failed", "  and 3 more"}; !slices.Equal(got, want) {
		t.Errorf("%q, want %q", got, want)
	}
}
