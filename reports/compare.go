package reports

import (
	"fmt"
	"io"
	"math"
	"path/filepath"
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/combined"
	"github.com/idemstorm/idemstorm/harness/stats"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

// CompareFile is the page that SaveComparison writes.
const CompareFile = "compare.html"

// comparePage is the model of compare.html.
type comparePage struct {
	pageHead
	Exit                           int
	Word, Glyph, Meaning, Sentence string
	Parts                          []comparePart
	Stages                         combined.Comparison
}

// comparePart is the comparison of one pair of runs, as every format shows it.
type comparePart struct {
	verdict.Comparison
	Sides     []compareSide
	Changed   []verdict.InvariantChange
	Unchanged []verdict.InvariantChange
	Told      []latencyRow // the latencies that differ
	Untold    []latencyRow // those without a clear difference
	Note      string       // what a difference is
}

type compareSide struct {
	Letter, Name string
	Run          verdict.Run
	Lead         lead
}

// latencyRow is one percentile of both runs with the drawing of its ratio.
type latencyRow struct {
	verdict.LatencyChange
	Name, Ratio, Interval string
	Within                string // what is taken for noise
	Plot                  ratioPlot
}

// SaveComparison writes compare.html into dir.
func SaveComparison(dir string, list []verdict.Comparison) error {
	return atomicfile.Write(filepath.Join(dir, CompareFile), func(w io.Writer) error { return WriteComparison(w, list) })
}

// WriteComparison writes the comparisons as one self-contained page.
func WriteComparison(w io.Writer, list []verdict.Comparison) error {
	return writeCompared(w, comparedTests{Runs: list})
}

func writeCompared(w io.Writer, c comparedTests) error {
	list, exit := c.Runs, c.Exit()
	p := comparePage{Exit: exit, Word: compareWords[exit], Glyph: exitGlyphs[exit], Meaning: compareMeanings[exit], Sentence: plural(int64(len(list)), "scenario", "scenarios") + " compared"}
	for _, c := range list {
		p.Parts = append(p.Parts, newComparePart(c))
	}
	if len(list) == 1 {
		p.Sentence = p.Parts[0].Sentence()
	}
	if p.Stages = escapeResult(c.Stages); len(p.Stages) > 0 {
		p.Sentence = countOf(len(p.Stages), "stage", "stages") + " compared"
	}
	p.pageHead = newPageHead(p.Sentence+" – Idemstorm", stylesheet)
	if err := pages().ExecuteTemplate(w, "compare", p); err != nil {
		return fmt.Errorf("write the comparison: %w", err)
	}
	return nil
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
	return verdict.Worst(codes...)
}

var (
	compareWords = map[int]string{
		verdict.ExitHeld: "not worse", verdict.ExitViolated: "worse", verdict.ExitGate: "slower", verdict.ExitInconclusive: "less known",
	}
	compareMeanings = map[int]string{
		verdict.ExitHeld:         "nothing is worse in B, as far as these runs can tell",
		verdict.ExitViolated:     "B violates an invariant that A did not violate",
		verdict.ExitGate:         "a latency is worse in B, outside the noise",
		verdict.ExitInconclusive: "a check that was judged in A could not be judged in B",
	}
)

func newComparePart(c verdict.Comparison) comparePart {
	c.A.Run, c.B.Run = escapeRun(c.A.Run), escapeRun(c.B.Run)
	c.A.Name, c.B.Name, c.Measured = escapeLine(c.A.Name), escapeLine(c.B.Name), escapeLine(c.Measured)
	c.Caveats = slices.Clone(c.Caveats)
	for i, s := range c.Caveats {
		c.Caveats[i] = escapeLine(s)
	}
	p := comparePart{Comparison: c, Sides: []compareSide{{"A", c.A.Name, c.A.Run, newLead(c.A.Run)}, {"B", c.B.Name, c.B.Run, newLead(c.B.Run)}}}
	p.Note = noiseNote(c)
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

func newLatencyRow(l verdict.LatencyChange) latencyRow {
	l.Group = escapeLine(l.Group)
	least, most := 1/(1+l.Noise), 1+l.Noise
	at := func(f float64) pixels {
		x := math.Log(min(ratioReach, max(1.0/ratioReach, f))) / math.Log(ratioReach)
		return pixels(ratioWidth/2 + x*(ratioWidth/2-4))
	}
	return latencyRow{
		LatencyChange: l, Name: l.Group + " " + percentile(l.Q),
		Ratio: times(l.Ratio.Value), Interval: times(l.Ratio.Low) + " to " + times(l.Ratio.High), Within: times(least) + " to " + times(most),
		Plot: ratioPlot{
			Width: ratioWidth, Height: ratioHeight, Middle: at(1), NoiseX: at(least), NoiseW: at(most) - at(least),
			Low: at(l.Ratio.Low), High: at(l.Ratio.High), At: at(l.Ratio.Value),
		},
	}
}

// Before is the percentile in A.
func (l latencyRow) Before() string { return knownQuantile(l.A) }

// After is the percentile in B.
func (l latencyRow) After() string { return knownQuantile(l.B) }

func knownQuantile(q stats.Quantile) string {
	if !q.Known {
		return dash
	}
	return duration(q.Value)
}

// times is a ratio: "1.25×".
func times(f float64) string { return strconv.FormatFloat(f, 'g', 3, 64) + "×" }

// ratioPlot draws a ratio's interval against the noise, on a logarithmic scale from a quarter to four times.
type ratioPlot struct {
	Width, Height, Middle pixels
	NoiseX, NoiseW        pixels
	Low, High, At         pixels
}

const (
	ratioWidth  = 160
	ratioHeight = 22
	ratioReach  = 4
)

// trendClass is the CSS class of a trend: that of a similar status.
func trendClass(t verdict.Trend) string {
	switch t {
	case verdict.Worse:
		return "violated"
	case verdict.Better, verdict.NewlyJudged:
		return "held"
	case verdict.NoLongerJudged:
		return "inconclusive"
	}
	return "notjudged"
}
