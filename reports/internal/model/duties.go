package model

import (
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/combined"
)

// dutyLines has one line for the duties that are done, and one for each that was left out. An open one has its question.
func dutyLines(v combined.Verdict) (lines []string) {
	var done []string
	for _, d := range v.Duties {
		switch d.Status {
		case "done":
			done = append(done, d.Text)
		case "declined", "out-of-reach":
			lines = append(lines, "Not tried: "+d.Text+", since "+d.Why+".")
		}
	}
	if len(done) > 0 {
		lines = slices.Insert(lines, 0, "Tried: "+strings.Join(done, "; ")+".")
	}
	return lines
}
