package trials

import (
	"cmp"
	"context"
	_ "embed"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/template"
	"time"
)

//go:embed record.md
var recordText string

// recordPage is the template of the track record, in Markdown.
var recordPage = template.Must(template.New("record").Parse(recordText))

// Searches is the number of searches by the explorer for each variant. The record shows their median time.
const Searches = 5

// Variant is a broken variant of a target, as the track record describes it.
type Variant struct {
	Name      string
	Class     string  // the fault class in a few words
	Story     string  // how people come to write it
	Seen      string  // a public example
	Invariant string  // that it violates
	Scenario  string  // that must detect it
	Search    *Search // nil if exploration cannot find the bug
}

// Record is the track record: how fast and how often each variant was detected.
type Record struct {
	Runs     int    // of each variant
	Seed     uint64 // of the first run
	Searches int
	Lines    []RecordLine
}

// RecordLine is one variant's line of the track record.
type RecordLine struct {
	Variant
	Runs, Caught int
	Median       time.Duration // until the violation
	Longest      time.Duration
	Operations   int64 // median, until the first violation; 0 if only the rows show it
	Luck         Luck
	Found        *SearchResult // nil if exploration cannot find the bug
}

// Measure returns the lines of the variants whose trials are in the journal. It measures the luck rates and the searches that are missing there, and
// calls measured with each of them.
func (r *Runner) Measure(ctx context.Context, journal *Journal, variants []Variant, trials []Trial, measured func(Entry)) (lines []RecordLine, err error) {
	for _, v := range variants {
		entries := journal.of(v.Name, trials)
		if len(entries) == 0 {
			continue
		}
		line := RecordLine{Variant: v, Runs: len(entries)}
		var times []time.Duration
		var operations []int64
		for _, e := range entries {
			if e.Caught {
				line.Caught++
				line.Longest = max(line.Longest, e.Detection)
				times = append(times, e.Detection)
				operations = append(operations, e.Operations)
			}
		}
		line.Median, line.Operations = median(times), median(operations)

		searches := 1
		if !r.Short {
			luck, err := journal.measure(v.Name, func(e Entry) bool { return e.Luck != nil }, measured, func() (Entry, error) {
				luck, err := r.Luck(ctx, trials[0].Target, v.Name, trials[0].Seed)
				return Entry{Luck: &luck}, err
			})
			if err != nil {
				return nil, fmt.Errorf("luck of %s: %w", v.Name, err)
			}
			line.Luck, searches = *luck.Luck, Searches
		}
		if v.Search != nil {
			suffices := func(e Entry) bool { return e.Search != nil && e.Search.Runs >= searches }
			search, err := journal.measure(v.Name, suffices, measured, func() (Entry, error) {
				found, err := v.Search.Run(ctx, searches)
				return Entry{Search: &found}, err
			})
			if err != nil {
				return nil, fmt.Errorf("explore %s: %w", v.Name, err)
			}
			line.Found = search.Search
			line.Found.Search = *v.Search // the journal does not keep it
		}
		lines = append(lines, line)
	}
	return lines, nil
}

func median[T cmp.Ordered](values []T) (m T) {
	if len(values) == 0 {
		return m
	}
	slices.Sort(values)
	return values[len(values)/2]
}

// Write writes the record in Markdown.
func (r Record) Write(w io.Writer) error { return recordPage.Execute(w, r) }

// Time shows the median and the longest time until the violation.
func (r RecordLine) Time() string {
	return fmt.Sprintf("%.1f s (%.1f s)", r.Median.Seconds(), r.Longest.Seconds())
}

// LuckText shows how often two uncontrolled requests find the bug.
func (r RecordLine) LuckText() string {
	if r.Luck.Hits == 0 {
		return "none"
	}
	return fmt.Sprintf("%.1f %%", 100*float64(r.Luck.Hits)/float64(max(1, r.Luck.Pairs)))
}

// Explorer shows how long the explorer searched, and which schedule or crash point showed the bug.
func (r RecordLine) Explorer() string {
	switch {
	case r.Found == nil:
		return "–"
	case r.Found.Caught < r.Found.Runs:
		return fmt.Sprintf("%d of %d", r.Found.Caught, r.Found.Runs)
	}
	return fmt.Sprintf("%.1f s (%s %d)", r.Found.Median.Seconds(), r.Found.Unit(), r.Found.First)
}

// Example is the public example, without the character that separates the cells of a table.
func (r RecordLine) Example() string { return strings.ReplaceAll(r.Seen, "|", "/") }
