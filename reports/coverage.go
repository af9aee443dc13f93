package reports

import (
	"bytes"
	"fmt"
	"strings"

	"github.com/idemstorm/idemstorm/harness/schedule"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// coverage lists what a result has assumed, and what it has not checked.
func coverage(assumed, notChecked []string) (lines []string) {
	for _, text := range assumed {
		lines = append(lines, "Assumed: "+text)
	}
	for _, text := range notChecked {
		lines = append(lines, "Not checked: "+text)
	}
	return lines
}

// coverageOfRuns is coverage for several runs. Each line stands once.
func coverageOfRuns(runs ...verdict.Run) []string {
	var assumed, notChecked []string
	for _, r := range runs {
		assumed = schedule.AddNew(assumed, r.Verdict.Assumed...)
		notChecked = schedule.AddNew(notChecked, r.Verdict.NotChecked...)
	}
	return coverage(assumed, notChecked)
}

func (p *printer) coverage(runs []verdict.Run) {
	for _, line := range coverageOfRuns(runs...) {
		p.paragraph(faint, "", line)
	}
}

// writeCoverage writes the coverage of an exploration.
func writeCoverage(b *bytes.Buffer, assumed, notChecked []string) {
	for _, line := range coverage(assumed, notChecked) {
		fmt.Fprintf(b, "  %s\n", strings.Join(wrap(line, columns-4), "\n    "))
	}
}
