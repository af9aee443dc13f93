package reports

import (
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestAListingKeepsToItsWidthAndLosesNoWord(t *testing.T) {
	entries := []terminal.Listed{
		{Cells: []string{"duplicate-key-race", "quick,race,full"}, Text: strings.Repeat("some words of a summary ", 8)},
		{Cells: []string{"é", ""}, Text: "short"},
		{Cells: []string{"none", "x"}, Text: ""},
	}
	for _, width := range []int{40, 60, 100, 160} {
		var b strings.Builder
		if err := terminal.WriteList(&b, terminal.Terminal{Width: width}, entries); err != nil {
			t.Fatal(err)
		}
		for line := range strings.Lines(b.String()) {
			if n := utf8.RuneCountInString(strings.TrimSuffix(line, "\n")); n > width {
				t.Errorf("%d columns of %d: %q", n, width, line)
			}
		}
		if n := strings.Count(strings.Join(strings.Fields(b.String()), " "), "some words of a summary"); n != 8 {
			t.Errorf("at %d columns %d of 8 are left", width, n)
		}
	}
	var b strings.Builder
	if err := terminal.WriteList(&b, terminal.Terminal{}, entries); err != nil || strings.Count(b.String(), "\n") != 3 {
		t.Errorf("without a width there are other than 3 lines (%v):\n%s", err, b.String())
	}
}
