package model

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/wording"
)

var GateWords = map[result.Status]string{result.Held: "✓ met", result.Violated: "✗ failed", result.Inconclusive: "? inconclusive"}

// BenchSetting is one setting of a benchmark as every format shows it.
type BenchSetting struct {
	bench.Setting
	Lead  string // the percentile that is compared: the farthest that every strategy has the samples for in every run
	Noise string
	Rows  []BenchRow

	Claims    []BenchRow // the rows whose claim was timed
	ClaimLead string     // as Lead, for the claim
	HasFloor  bool       // pgbench is among the rows
}

// Row finds a series.
func (s BenchSetting) Row(series string) (row BenchRow, found bool) {
	if i := slices.IndexFunc(s.Rows, func(row BenchRow) bool { return row.Series == series }); i >= 0 {
		return s.Rows[i], true
	}
	return row, false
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

	ClaimBy string // the leading percentile of the winners' claim, against the reference

	KeysVerdict, LeadVerdict, ClaimVerdict bench.Verdict
}

// BenchSettings formats a result. A setting has only the series that were measured in it, so that all its rows do equal work.
func BenchSettings(r bench.Result) (out []BenchSetting) {
	for _, setting := range MeasuredSettings(r) {
		lead, name := leadMetric(r, setting, bench.Winner)
		claimLead, claimName := leadMetric(r, setting, bench.ClaimWon)
		view := BenchSetting{Setting: setting, Lead: name, ClaimLead: claimName}
		for _, series := range r.Grid.Series() {
			c := bench.Cell{Series: series, Setting: setting}
			if len(r.Find(c)) == 0 {
				continue
			}
			row := newBenchRow(r, c, lead, claimLead)
			view.Rows, view.HasFloor = append(view.Rows, row), view.HasFloor || series == bench.Floor
			if hasTimes(r, c, bench.ClaimWon) {
				view.Claims = append(view.Claims, row)
			}
		}
		view.Noise = fmt.Sprintf("noise floor, the reference against itself: keys/s %s, winner %s %s",
			NoiseText(r.Noise(setting, bench.Throughput)), name, NoiseText(r.Noise(setting, lead)))
		if len(view.Claims) > 0 {
			view.Noise += ", claim " + claimName + " " + NoiseText(r.Noise(setting, claimLead))
		}
		if _, found := view.Row(r.Grid.Reference()); !found {
			view.Noise = "these are not compared, because " + r.Grid.Reference() + " was not measured with this work"
		}
		out = append(out, view)
	}
	return out
}

// MeasuredSettings are the settings with a measurement: those of the grid, and then those that it adds with one request a key.
func MeasuredSettings(r bench.Result) []bench.Setting {
	settings := r.Grid.Settings()
	for _, c := range r.Grid.Cells() {
		if !slices.Contains(settings, c.Setting) {
			settings = append(settings, c.Setting)
		}
	}
	return slices.DeleteFunc(settings, func(s bench.Setting) bool {
		return !slices.ContainsFunc(r.Measurements, func(m bench.Measurement) bool { return m.Setting == s })
	})
}

func hasTimes(r bench.Result, c bench.Cell, role bench.Role) bool { return longestTime(r, c, role) > 0 }

// Title names a setting for people.
func (s BenchSetting) Title() string {
	return fmt.Sprintf("%s, %s a key, handler %v, synchronous_commit %s",
		wording.Plural(int64(s.Clients), "client", "clients"), wording.Plural(int64(s.Duplicates), "request", "requests at one instant"), s.Handler, s.SyncCommit)
}

// leadMetric is the percentile of a role by which the series of a setting are compared.
func leadMetric(r bench.Result, s bench.Setting, role bench.Role) (m bench.Metric, name string) {
	for _, name = range []string{"p99", "p90", "p50"} {
		m, _ = bench.FindMetric(string(role) + "-" + name + "-ns")
		lacks := func(series string) bool {
			c := bench.Cell{Series: series, Setting: s}
			f := r.Figure(c, m)
			return hasTimes(r, c, role) && (f.Pooled || f.Runs == 0)
		}
		if !slices.ContainsFunc(r.Grid.Series(), lacks) {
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

func newBenchRow(r bench.Result, c bench.Cell, lead, claimLead bench.Metric) BenchRow {
	row := BenchRow{
		Series: c.Series, Cell: c, Keys: figureText(r.Figure(c, bench.Throughput), RateText), Times: map[string]string{}, Asked: map[string]string{},
		KeysBy: wording.Dash, LeadBy: wording.Dash, ClaimBy: wording.Dash, Lead: figureText(r.Figure(c, lead), TimeText), Floor: wording.Dash, Trips: wording.Dash,
	}
	for _, m := range bench.Metrics {
		switch m.Unit {
		case bench.Nanoseconds:
			row.Times[m.Name] = figureText(r.Figure(c, m), TimeText)
		default:
			row.Asked[m.Name] = figureText(r.Figure(c, m), RateText)
		}
	}
	for _, role := range slices.Concat(bench.Roles, bench.ClaimRoles) {
		if longest := longestTime(r, c, role); longest > 0 {
			row.Times[string(role)+"-max-ns"] = wording.Duration(longest)
		}
	}
	if c.Series != r.Grid.Reference() {
		keys, latency, claim := shownEffect(r, c, bench.Throughput), shownEffect(r, c, lead), shownEffect(r, c, claimLead)
		row.KeysBy, row.LeadBy, row.ClaimBy = EffectText(keys), EffectText(latency), EffectText(claim)
		row.KeysVerdict, row.LeadVerdict, row.ClaimVerdict = keys.Verdict, latency.Verdict, claim.Verdict
	}
	floor := bench.Cell{Series: bench.Floor, Setting: c.Setting}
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
func shownEffect(r bench.Result, c bench.Cell, m bench.Metric) bench.Effect {
	e := r.CompareWithReference(c, c.Setting, m)
	if ratio, known := ratioOfFigures(r, c, bench.Cell{Series: r.Grid.Reference(), Setting: c.Setting}, m); known {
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
	if len(r.Measurements) > 0 && !slices.ContainsFunc(r.Measurements, func(m bench.Measurement) bool { return m.ClaimWon.Count > 0 }) {
		out = append(out, "It has no times of the claim, only those of whole requests.")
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
	"× pgbench: keys a second over pgbench's transactions a second, with the same statements and one request a key."

// ClaimLegend explains the table of the claim.
const ClaimLegend = "claim: the time to win a key; taken: the time to learn that another request has it; both inside the server"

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
