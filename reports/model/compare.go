package model

import (
	"fmt"
	"math"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Pixels is a coordinate of a drawing, in CSS pixels; it prints to a tenth.
type Pixels float64

// String is how templates write it.
func (p Pixels) String() string { return strconv.FormatFloat(float64(p), 'f', 1, 64) }

// ComparePart is the comparison of one pair of runs, as every format shows it.
type ComparePart struct {
	verdict.Comparison
	Sides     []compareSide
	Changed   []verdict.InvariantChange
	Unchanged []verdict.InvariantChange
	Told      []LatencyRow // the latencies that differ
	Untold    []LatencyRow // those without a clear difference
	Gates     []RegressionRow
	Note      string // what a difference is
}

type compareSide struct {
	Letter, Name string
	Run          verdict.Run
	Lead         Lead
}

// Folder is Name for a page, which shows no path of the machine.
func (s compareSide) Folder() string {
	if !filepath.IsAbs(s.Name) {
		return s.Name
	}
	return filepath.Join("…", filepath.Base(filepath.Dir(s.Name)), filepath.Base(s.Name))
}

// LatencyRow is one percentile of both runs with the drawing of its ratio.
type LatencyRow struct {
	verdict.LatencyChange
	Name, Ratio, Interval string
	Within                string // what is taken for noise
	Plot                  ratioPlot
}

// CompareExit is the worst exit code, in the order of verdict.Exit. Without any comparison it is inconclusive.
func CompareExit(list []verdict.Comparison) int {
	if len(list) == 0 {
		return verdict.ExitInconclusive
	}
	var codes []int
	for _, c := range list {
		codes = append(codes, c.Exit())
	}
	return worstExit(codes)
}

// worstExit puts a failed gate before an open check, which CI may tolerate.
func worstExit(codes []int) int {
	if slices.Contains(codes, verdict.ExitGate) && !slices.Contains(codes, verdict.ExitViolated) {
		return verdict.ExitGate
	}
	return verdict.Worst(codes...)
}

// RegressionRow is one gate of a comparison.
type RegressionRow struct {
	Status                             result.Status
	Name, Limit, Change, Interval, Why string
}

func regressionRows(c verdict.Comparison) (rows []RegressionRow) {
	change := func(ratio float64) string { return fmt.Sprintf("%+.0f %%", 100*(ratio-1)) }
	for _, r := range c.Regressions {
		row := RegressionRow{Status: r.Status, Name: EscapeLine(r.Name), Limit: percent(r.Limit), Change: wording.Dash, Interval: wording.Dash, Why: r.Why}
		if r.Ratio.Value != 0 {
			row.Change = change(r.Ratio.Value)
		}
		if r.Ratio.High != 0 {
			row.Interval = change(r.Ratio.Low) + " to " + change(r.Ratio.High)
		}
		rows = append(rows, row)
	}
	return rows
}

var (
	CompareWords = map[int]string{
		verdict.ExitHeld: "not worse", verdict.ExitViolated: "worse", verdict.ExitGate: "slower", verdict.ExitInconclusive: "less known",
	}
	CompareMeanings = map[int]string{
		verdict.ExitHeld:         "nothing is worse in B, as far as these runs can tell",
		verdict.ExitViolated:     "B violates an invariant that A did not violate",
		verdict.ExitGate:         "B is slower, outside the noise",
		verdict.ExitInconclusive: "a check or a gate could not be judged in B, or B is not a whole run",
	}
)

func NewComparePart(c verdict.Comparison) ComparePart {
	c.A.Run, c.B.Run = EscapeRun(c.A.Run), EscapeRun(c.B.Run)
	c.A.Name, c.B.Name, c.Measured = EscapeLine(c.A.Name), EscapeLine(c.B.Name), EscapeLine(c.Measured)
	c.Caveats = slices.Clone(c.Caveats)
	for i, s := range c.Caveats {
		c.Caveats[i] = EscapeLine(s)
	}
	p := ComparePart{Comparison: c, Sides: []compareSide{{"A", c.A.Name, c.A.Run, NewLead(c.A.Run)}, {"B", c.B.Name, c.B.Run, NewLead(c.B.Run)}}}
	p.Note, p.Gates = NoiseNote(c), regressionRows(c)
	for _, i := range c.Invariants {
		if i.Trend == verdict.Same {
			p.Unchanged = append(p.Unchanged, i)
		} else {
			p.Changed = append(p.Changed, i)
		}
	}
	for _, l := range c.Latencies {
		if l.Trend == verdict.CannotTell {
			p.Untold = append(p.Untold, newLatencyRow(l))
		} else {
			p.Told = append(p.Told, newLatencyRow(l))
		}
	}
	return p
}

func newLatencyRow(l verdict.LatencyChange) LatencyRow {
	l.Group = EscapeLine(l.Group)
	least, most := 1/(1+l.Noise), 1+l.Noise
	at := func(f float64) Pixels {
		x := math.Log(min(ratioReach, max(1.0/ratioReach, f))) / math.Log(ratioReach)
		return Pixels(ratioWidth/2 + x*(ratioWidth/2-4))
	}
	return LatencyRow{
		LatencyChange: l, Name: l.Group + " " + wording.Percentile(l.Q),
		Ratio: times(l.Ratio.Value), Interval: times(l.Ratio.Low) + " to " + times(l.Ratio.High), Within: times(least) + " to " + times(most),
		Plot: ratioPlot{
			Width: ratioWidth, Height: ratioHeight, Middle: at(1), NoiseX: at(least), NoiseW: at(most) - at(least),
			Low: at(l.Ratio.Low), High: at(l.Ratio.High), At: at(l.Ratio.Value),
		},
	}
}

// Before is the percentile in A.
func (l LatencyRow) Before() string { return knownQuantile(l.A) }

// After is the percentile in B.
func (l LatencyRow) After() string { return knownQuantile(l.B) }

func knownQuantile(q stats.Quantile) string {
	if !q.Known {
		return wording.Dash
	}
	return wording.Duration(q.Value)
}

// times is a ratio: "1.25×".
func times(f float64) string { return strconv.FormatFloat(f, 'g', 3, 64) + "×" }

// ratioPlot draws a ratio's interval against the noise, on a logarithmic scale from a quarter to four times.
type ratioPlot struct {
	Width, Height, Middle Pixels
	NoiseX, NoiseW        Pixels
	Low, High, At         Pixels
}

const (
	ratioWidth  = 160
	ratioHeight = 22
	ratioReach  = 4
)

// ComparedTests is a comparison of two tests as all formats show it.
type ComparedTests struct {
	Stages combined.Comparison // nil for directories that hold only runs
	Runs   []verdict.Comparison
}

// Exit is the worst exit code of the parts.
func (c ComparedTests) Exit() int {
	if len(c.Stages) == 0 {
		return CompareExit(c.Runs)
	}
	codes := []int{c.Stages.Exit()}
	for _, run := range c.Runs {
		codes = append(codes, run.Exit())
	}
	return worstExit(codes)
}

// NoiseNote says what a difference is.
func NoiseNote(c verdict.Comparison) string {
	note := "A response time differs where the whole 99 % bootstrap interval of its ratio lies outside the noise. "
	if c.Measured != "" {
		note += "The noise is the difference between A and " + c.Measured + ", another run of the same server, and at least " + times(1+c.Noise) + "."
	} else {
		note += "The noise is assumed, not measured: " + times(1/(1+c.Noise)) + " to " + times(1+c.Noise) + ". Runs of one server can differ by more; --same DIR measures it with another run of A's server."
	}
	if c.TooFewSamples > 0 {
		note += " " + wording.Plural(int64(c.TooFewSamples), "percentile has", "percentiles have") + " too few samples to be compared."
	}
	return note
}

var TrendGlyphs = map[verdict.Trend]string{
	verdict.CannotTell: "?", verdict.Same: "=", verdict.Better: "✓", verdict.Worse: "✗", verdict.NoLongerJudged: "?", verdict.NewlyJudged: "✓",
}
