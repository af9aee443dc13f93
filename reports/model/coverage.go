package model

import (
	"fmt"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

// Coverage lists what a result has assumed, and what it has not checked.
func Coverage(assumed, notChecked []string) (lines []string) {
	for _, text := range assumed {
		lines = append(lines, "Assumed: "+text)
	}
	for _, text := range notChecked {
		lines = append(lines, "Not checked: "+text)
	}
	return lines
}

// NetworkLines is Isolation without what holds for nearly each test: a whole seal, and a copy of all files.
func NetworkLines(n verdict.Network) []string {
	if !n.Sealed { // then it is news that the files are protected
		return Isolation(n)
	}
	usual := Isolation(verdict.Network{Sealed: true, View: true})
	return slices.DeleteFunc(Isolation(n), func(line string) bool { return slices.Contains(usual, line) })
}

// Isolation says whether the service was sealed and its files were protected, if the result knows that.
func Isolation(n verdict.Network) (lines []string) {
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

// CoverageOfRuns is coverage for several runs. Each line stands once.
func CoverageOfRuns(runs ...verdict.Run) []string {
	var assumed, notChecked []string
	for _, r := range runs {
		assumed = schedule.AddNew(assumed, r.Verdict.Assumed...)
		notChecked = schedule.AddNew(notChecked, r.Verdict.NotChecked...)
	}
	return append(Coverage(assumed, notChecked), NetworkLines(NetworkOfRuns(runs))...)
}

func NetworkOfRuns(runs []verdict.Run) (network verdict.Network) {
	for _, r := range runs {
		network = r.Network.Or(network)
	}
	return network
}
