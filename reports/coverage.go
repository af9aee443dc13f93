package reports

import (
	"bytes"
	"fmt"
	"slices"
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

// networkLines says whether the service was sealed, if the result knows that.
func networkLines(n verdict.Network) (lines []string) {
	if line := n.String(); line != "" {
		lines = append(lines, line)
	}
	if n.View && len(n.Writable) > 0 {
		lines = append(lines, "Files: protected, except for "+strings.Join(n.Writable, ", "))
	} else if n.View {
		lines = append(lines, "Files: protected; the service wrote to a copy")
	} else if n.NoView != "" {
		lines = append(lines, "Files: not protected, because "+n.NoView)
	}
	const mostNamed = 10
	if more := len(n.Changed) - mostNamed; more > 0 {
		lines = append(lines, fmt.Sprintf("Changed files: %s, and %d more", strings.Join(n.Changed[:mostNamed], ", "), more))
	} else if len(n.Changed) > 0 {
		lines = append(lines, "Changed files: "+strings.Join(n.Changed, ", "))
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
	return append(coverage(assumed, notChecked), networkLines(networkOfRuns(runs))...)
}

func networkOfRuns(runs []verdict.Run) (network verdict.Network) {
	for _, r := range runs {
		network = r.Network.Or(network)
	}
	return network
}

func (p *printer) coverage(runs []verdict.Run) {
	for _, line := range coverageOfRuns(runs...) {
		p.coverageLine(line, networkOfRuns(runs))
	}
}

func (p *printer) coverageLine(line string, n verdict.Network) {
	for _, part := range wrapCoverage(line, n, p.width) {
		p.line(p.styleText(faint, part))
	}
}

// wrapCoverage gives the network's command lines of its own, so that what is copied still runs.
func wrapCoverage(line string, n verdict.Network, width int) []string {
	before, after, found := strings.Cut(line, n.Command)
	if n.Command == "" || !found {
		return wrap(line, width)
	}
	return slices.Concat(wrap(before, width), wrapCommand(n.Command, width), wrap(after, width))
}

// writeCoverage writes the coverage of an exploration.
func writeCoverage(b *bytes.Buffer, assumed, notChecked []string, network verdict.Network) {
	for _, line := range append(coverage(assumed, notChecked), networkLines(network)...) {
		fmt.Fprintf(b, "  %s\n", strings.Join(wrapCoverage(line, network, columns-4), "\n    "))
	}
}
