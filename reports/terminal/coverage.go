package terminal

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

func (p *Printer) Coverage(runs []verdict.Run) {
	for _, line := range model.CoverageOfRuns(runs...) {
		p.coverageLine(line, model.NetworkOfRuns(runs))
	}
}

func (p *Printer) coverageLine(line string, n verdict.Network) {
	for _, part := range wrapCoverage(line, n, p.Width) {
		p.Line(p.styleText(faint, part))
	}
}

// wrapCoverage gives the network's command lines of its own, so that what is copied still runs.
func wrapCoverage(line string, n verdict.Network, width int) []string {
	before, after, found := strings.Cut(line, n.Command)
	if n.Command == "" || !found {
		return wording.Wrap(line, width)
	}
	return slices.Concat(wording.Wrap(before, width), wording.WrapCommand(n.Command, width), wording.Wrap(after, width))
}

// writeCoverage writes the coverage of an exploration.
func writeCoverage(b *sheet, assumed, notChecked []string, network verdict.Network) {
	for _, line := range append(model.Coverage(assumed, notChecked), model.NetworkLines(network)...) {
		fmt.Fprintf(b, "  %s\n", strings.Join(wrapCoverage(line, network, b.columns-4), "\n    "))
	}
}
