package model

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Baseline is how the runs of a command differ from earlier runs.
type Baseline struct {
	Dir     string               // of the earlier runs
	Runs    []verdict.Comparison // A is the earlier run
	Missing []string             // scenarios without an earlier run
}

// Of is the part about one scenario; nil if there is none.
func (b *Baseline) Of(scenario string) *Baseline {
	if b == nil {
		return nil
	}
	i := slices.IndexFunc(b.Runs, func(c verdict.Comparison) bool { return c.B.Run.Scenario == scenario })
	if i < 0 {
		return nil
	}
	return &Baseline{Dir: b.Dir, Runs: b.Runs[i : i+1]}
}

// BaselineTable is a Baseline as every format shows it.
type BaselineTable struct {
	Title string
	Rows  []Difference
	Notes []string
}

// Difference is one invariant or percentile of one scenario, before and now.
type Difference struct {
	Trend                              verdict.Trend
	Scenario, What, Before, Now, Ratio string
}

// Change is the trend with its glyph.
func (d Difference) Change() string {
	if d.Trend == verdict.CannotTell {
		return "≈ noise"
	}
	return TrendGlyphs[d.Trend] + " " + d.Trend.String()
}

// NewBaselineTable lists each invariant and latency that differs. The latencies of all requests are listed even if they
// are within the noise.
func NewBaselineTable(b Baseline) BaselineTable {
	t := BaselineTable{Title: "Compared with the baseline " + EscapeLine(b.Dir)}
	for _, c := range b.Runs {
		part := NewComparePart(c)
		scenario := part.B.Run.Scenario
		for _, i := range part.Changed {
			before, now := wording.StatusWords[i.A.Status], wording.StatusWords[i.B.Status]
			t.Rows = append(t.Rows, Difference{i.Trend, scenario, EscapeLine(i.Invariant), before, now, ""})
		}
		for _, l := range slices.Concat(part.Told, part.Untold) {
			if l.Trend != verdict.CannotTell || l.Group == stats.All {
				t.Rows = append(t.Rows, Difference{l.Trend, scenario, l.Name, l.Before(), l.After(), l.Ratio})
			}
		}
		if before, now := ErrorCount(c.A.Run), ErrorCount(c.B.Run); before != now {
			t.Notes = append(t.Notes, fmt.Sprintf("%s: errors: %s of %s in the baseline, %s of %s now.", scenario,
				before, wording.Count(c.A.Run.Counts.Attempts), now, wording.Count(c.B.Run.Counts.Attempts)))
		}
		if len(c.Latencies) == 0 {
			t.Notes = append(t.Notes, scenario+": no latency could be compared.")
		}
		if part.A.Run.Subject != part.B.Run.Subject {
			t.Notes = append(t.Notes, fmt.Sprintf("%s: the baseline ran on %s.", scenario, part.A.Run.Subject))
		}
	}
	for _, scenario := range b.Missing {
		t.Notes = append(t.Notes, EscapeLine(scenario)+": the baseline has no such run.")
	}
	if len(b.Runs) > 0 {
		noise := times(1 + b.Runs[0].Noise)
		t.Notes = append(t.Notes, "A latency is better or worse only if it surely differs by more than "+noise+". The differences do not change the exit code.")
	}
	return t
}
