package trials

import (
	"cmp"
	_ "embed"
	"io"
	"slices"
	"strings"
	"text/template"
	"time"
)

//go:embed short_record.md
var shortRecordText string

// group sums up the lines of a record. Its median is that of their medians.
type group struct {
	RecordLine
	Variants, Searches, Found int

	medians []time.Duration
}

func (g *group) add(line RecordLine) {
	g.Variants, g.Runs, g.Caught = g.Variants+1, g.Runs+line.Runs, g.Caught+line.Caught
	if line.Caught > 0 {
		g.medians = append(g.medians, line.Median)
		g.Median, g.Longest = median(g.medians), max(g.Longest, line.Longest)
	}
	if line.Found != nil {
		g.Searches, g.Found = g.Searches+line.Found.Runs, g.Found+line.Found.Caught
	}
}

// WriteShort writes the record in Markdown, with one row for each invariant.
func (r Record) WriteShort(w io.Writer) error {
	var groups []*group
	var missed []string
	all := &group{}
	all.Name = "all"
	for _, line := range r.Lines {
		at := slices.IndexFunc(groups, func(g *group) bool { return g.Name == line.Invariant })
		if at < 0 {
			at, groups = len(groups), append(groups, &group{})
			groups[at].Name = line.Invariant
		}
		groups[at].add(line)
		all.add(line)
		if line.Caught < line.Runs || line.Found != nil && line.Found.Caught < line.Found.Runs {
			missed = append(missed, line.Name)
		}
	}
	slices.SortStableFunc(groups, func(a, b *group) int { return cmp.Compare(b.Variants, a.Variants) })
	page, err := template.New("short").Parse(shortRecordText)
	if err != nil {
		return err
	}
	return page.Execute(w, struct {
		Record
		Groups []*group
		Missed string
	}{r, append(groups, all), strings.Join(missed, ", ")})
}
