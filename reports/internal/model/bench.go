package model

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/verdict"
	"github.com/idemstorm/idemstorm/reports/internal/wording"
)

var GateWords = map[verdict.Status]string{verdict.Held: "✓ met", verdict.Violated: "✗ failed", verdict.Inconclusive: "? inconclusive"}

// BenchSetting is one setting of a benchmark as every format shows it.
type BenchSetting struct {
	bench.Setting
	Lead  string // the percentile that is compared: the farthest that every strategy has the samples for in every run
	Noise string
	Rows  []BenchRow
}

// BenchRow is one series in a setting, in text.
type BenchRow struct {
	Series string
	Cell   bench.Cell
	Keys   string
	KeysBy string // against the reference
	Floor  string // keys over pgbench's transactions
	Times  map[string]string
	Lead   string            // the winners' leading percentile
	LeadBy string            // against the reference
	Asked  map[string]string // per request
	Trips  string
	Failed string

	Verdicts []bench.Verdict // of KeysBy and LeadBy
}

// BenchSettings formats a result. Series that were not measured in a setting are left out.
func BenchSettings(r bench.Result) (out []BenchSetting) {
	for _, setting := range r.Grid.Settings() {
		lead, name := leadMetric(r, setting)
		noise := fmt.Sprintf("noise floor, the reference against itself: keys/s %s, winner %s %s",
			NoiseText(r.Noise(setting, bench.Throughput)), name, NoiseText(r.Noise(setting, lead)))
		view := BenchSetting{Setting: setting, Lead: name, Noise: noise}
		for _, series := range r.Grid.Series() {
			c := bench.Cell{Series: series, Setting: setting}
			if series == bench.Floor || series == bench.Unprotected {
				c.Duplicates = 1
			}
			if len(r.Find(c)) > 0 {
				view.Rows = append(view.Rows, newBenchRow(r, setting, c, lead))
			}
		}
		if len(view.Rows) > 0 {
			out = append(out, view)
		}
	}
	return out
}

// Title names a setting for people.
func (s BenchSetting) Title() string {
	return fmt.Sprintf("%s, %s a key, handler %v, synchronous_commit %s",
		wording.Plural(int64(s.Clients), "client", "clients"), wording.Plural(int64(s.Duplicates), "request", "requests at one instant"), s.Handler, s.SyncCommit)
}

// leadMetric is the percentile of the winners' latency by which the strategies of a setting are compared.
func leadMetric(r bench.Result, s bench.Setting) (m bench.Metric, name string) {
	for _, name = range []string{"p99", "p90", "p50"} {
		m, _ = bench.FindMetric("winner-" + name + "-ns")
		lacks := func(series string) bool {
			c := bench.Cell{Series: series, Setting: s}
			f := r.Figure(c, m)
			return len(r.Find(c)) > 0 && (f.Pooled || f.Runs == 0)
		}
		if !slices.ContainsFunc(append(slices.Clone(r.Grid.Strategies), r.Grid.Again()), lacks) {
			break
		}
	}
	return m, name
}

func NoiseText(n bench.Noise) string {
	if !n.Known {
		return wording.Dash
	}
	return "±" + wording.FormatNumber(100*(n.Reach-1)) + " %"
}

func newBenchRow(r bench.Result, s bench.Setting, c bench.Cell, lead bench.Metric) BenchRow {
	row := BenchRow{
		Series: c.Series, Cell: c, Keys: figureText(r.Figure(c, bench.Throughput), RateText), Times: map[string]string{}, Asked: map[string]string{},
		KeysBy: wording.Dash, LeadBy: wording.Dash, Lead: figureText(r.Figure(c, lead), TimeText), Floor: wording.Dash, Trips: wording.Dash,
	}
	for _, m := range bench.Metrics {
		switch m.Unit {
		case bench.Nanoseconds:
			row.Times[m.Name] = figureText(r.Figure(c, m), TimeText)
		default:
			row.Asked[m.Name] = figureText(r.Figure(c, m), RateText)
		}
	}
	for _, role := range bench.Roles {
		if longest := longestTime(r, c, role); longest > 0 {
			row.Times[string(role)+"-max-ns"] = wording.Duration(longest)
		}
	}
	if c.Series != r.Grid.Reference() {
		keys, latency := shownEffect(r, c, s, bench.Throughput), shownEffect(r, c, s, lead)
		row.KeysBy, row.LeadBy, row.Verdicts = EffectText(keys), EffectText(latency), []bench.Verdict{keys.Verdict, latency.Verdict}
	}
	floor := bench.Cell{Series: bench.Floor, Setting: s}
	floor.Duplicates = 1
	if over, known := ratioOfFigures(r, c, floor, bench.Throughput); known && c.Series != bench.Floor {
		row.Floor = wording.FormatNumber(over)
	}
	for _, t := range r.RoundTrips {
		if t.Series != r.Grid.Strategy(c.Series) && t.Series != c.Series {
			continue
		}
		row.Trips = strconv.FormatFloat(wording.RoundTo(t.Winner, 10), 'f', -1, 64)
		if t.Replay > 0 {
			row.Trips += " / " + strconv.FormatFloat(wording.RoundTo(t.Replay, 10), 'f', -1, 64)
		}
		break
	}
	var failed int64 // over all runs
	for _, m := range r.Find(c) {
		failed += m.Failed
	}
	row.Failed = wording.Count(failed)
	return row
}

// longestTime is that of all runs. A median of their maxima could lie below a percentile over all runs.
func longestTime(r bench.Result, c bench.Cell, role bench.Role) (longest time.Duration) {
	for _, m := range r.Find(c) {
		longest = max(longest, m.Times(role).Max)
	}
	return longest
}

// ratioOfFigures is the ratio that a reader gets from two rows of a table.
func ratioOfFigures(r bench.Result, c, base bench.Cell, m bench.Metric) (ratio float64, known bool) {
	over, under := r.Figure(c, m).Value, r.Figure(base, m).Value
	return over / under, over > 0 && under > 0
}

// shownEffect is the change between the figures of a cell and of the reference. The verdict and the interval come from
// pairs of runs; the interval grows if it would not contain the change.
func shownEffect(r bench.Result, c bench.Cell, s bench.Setting, m bench.Metric) bench.Effect {
	e := r.CompareWithReference(c, s, m)
	if ratio, known := ratioOfFigures(r, c, bench.Cell{Series: r.Grid.Reference(), Setting: s}, m); known {
		e.Ratio.Value, e.Ratio.Low, e.Ratio.High = ratio, min(e.Ratio.Low, ratio), max(e.Ratio.High, ratio)
	}
	return e
}

// Time is a role's figure, such as "winner-p99-ns".
func (b BenchRow) Time(name string) string { return b.Times[name] }

// Each is any other figure, such as "statements/req".
func (b BenchRow) Each(name string) string { return b.Asked[name] }

func figureText(f bench.Figure, text func(float64) string) string {
	switch {
	case f.Runs == 0:
		return wording.Dash
	case f.Pooled:
		return text(f.Value) + "*"
	}
	return text(f.Value)
}

func TimeText(v float64) string { return wording.Duration(time.Duration(v)) }

func RateText(v float64) string {
	if v < 1000 {
		return wording.FormatNumber(v)
	}
	return wording.Count(int64(math.Round(v)))
}

// EffectText is the change in per cent, its interval and its verdict.
func EffectText(e bench.Effect) string {
	if e.Ratio.Runs == 0 || e.Verdict == bench.WithinNoise || e.Verdict == bench.NoVerdict {
		return differenceText(e)
	}
	return differenceText(e) + " " + string(e.Verdict)
}

// differenceText does not say which of two things is the better one.
func differenceText(e bench.Effect) string {
	if e.Ratio.Runs == 0 {
		return wording.Dash
	}
	text := changeText(e.Ratio.Value) + " %"
	if e.Ratio.Known {
		text += " (" + changeText(e.Ratio.Low) + "…" + changeText(e.Ratio.High) + ")"
	}
	switch e.Verdict {
	case bench.WithinNoise:
		return text + " ≈"
	case bench.NoVerdict:
		return text + " ?"
	}
	return text
}

func changeText(ratio float64) string {
	v := math.Round(100 * (ratio - 1))
	if v == 0 {
		return "0" // not −0
	}
	return fmt.Sprintf("%+.0f", v)
}

// BenchNotes are the limits of a result.
func BenchNotes(r bench.Result) (out []string) {
	if r.Interrupted {
		out = append(out, "It was interrupted: the figures are those of the measurements that had ended.")
	}
	if r.Runs < bench.LeastRuns {
		out = append(out, fmt.Sprintf("With %s there is no 95 %% interval, and no verdict: that takes %d.",
			wording.Plural(int64(r.Runs), "run", "runs"), bench.LeastRuns))
	}
	for _, l := range r.LeftOut {
		out = append(out, "Left out: "+l.Series+": "+l.Why+".")
	}
	for _, n := range r.Notes {
		out = append(out, n+".")
	}
	return out
}

// BenchLegend explains the tables' signs.
const BenchLegend = "Figures are medians over runs, and max is the slowest request of all runs. A change compares a figure with that of the reference; " +
	"its 95 % interval comes from pairs of runs. better and worse: the whole interval lies outside the " +
	"noise floor; ≈: it does not; ?: too few runs to say. –: not measured, or too few samples (p99 takes 368 a run, p99.9 3,688); *: over the requests of all runs together. " +
	"× pgbench: keys a second over pgbench's transactions a second, same statements, same runs: the figure to quote."

// BenchHead is a result in one line.
func BenchHead(r bench.Result) string {
	return wording.Sentence(" · ", fmt.Sprintf("%d of %d measurements", len(r.Measurements), r.Runs*len(r.Grid.Cells())), wording.Plural(int64(r.Runs), "run", "runs"),
		"reference "+r.Grid.Reference(), "pools of "+strconv.Itoa(r.Pool), "seed "+strconv.FormatUint(r.Seed, 10), "took "+wording.Duration(r.Took))
}

// Column is one column of a table. Where the table is too wide, the optional columns go first, the last before the others,
// and then the flexible one is elided.
type Column struct {
	Head     string
	Right    bool
	Flexible bool
	Optional bool
}
