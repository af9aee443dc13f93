package html

import (
	"cmp"
	"fmt"
	"maps"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

const (
	mostCurves   = 24 // groups that get a drawing
	curveHeight  = 220
	curveLeft    = 66
	mostTableRow = 80 // of a drawing's data table
)

// curve is the percentile curve of one group: its kinds of time as lines over a percentile axis that is logarithmic towards 1.
type curve struct {
	Group  string
	Series []stats.Summary
	limits []model.Limit
}

// curves gathers the series that have points, by group, in the order of the run.
func curves(run verdict.Run) []curve {
	var out []curve
	for _, s := range run.Latency {
		if len(s.Curve) < 2 || s.Kind == stats.Lateness {
			continue
		}
		i := slices.IndexFunc(out, func(c curve) bool { return c.Group == s.Group })
		if i < 0 {
			i = len(out)
			out = append(out, curve{Group: s.Group})
		}
		out[i].Series = append(out[i].Series, s)
		out[i].limits = append(out[i].limits, model.Limits(s, run.Verdict.Gates)...)
	}
	for i, c := range out { // where no request waited, both kinds of time are one line
		same := func(s stats.Summary) bool {
			return s.Kind == stats.Service && c.Series[0].Kind == stats.Response && !slices.ContainsFunc(model.ShownQuantiles, func(q float64) bool {
				a, b := model.Quantile(c.Series[0], q).Value, model.Quantile(s, q).Value
				return (a - b).Abs() > a/10
			})
		}
		slices.SortStableFunc(c.Series, func(a, b stats.Summary) int { return cmp.Compare(a.Kind, b.Kind) }) // response before service
		out[i].Series = slices.DeleteFunc(c.Series, same)
	}
	return out[:min(len(out), mostCurves)]
}

// curvePlot is one drawing of a curve.
type curvePlot struct {
	Width, Height            model.Pixels
	Left, Right, Top, Bottom model.Pixels
	X, Y                     []tick
	Lines                    []plotLine
	Limits                   []plotLimit
	Marks                    []plotMark
}

// plotMark is a percentile on the curve with its value.
type plotMark struct {
	X, Y, TextX model.Pixels
	Anchor      string
	Text        string
}

type plotLine struct {
	Class, Points  string
	Label          string
	LabelX, LabelY model.Pixels
}

type plotLimit struct {
	X, Y, TextX model.Pixels
	Anchor      string
	Text        string
}

// plot scales both axes to the data and the limits, so that a limit far above the curve is still seen.
func (c curve) plot(width float64) curvePlot {
	p := curvePlot{Width: model.Pixels(width), Height: curveHeight + 40, Left: curveLeft, Right: model.Pixels(width - 12), Top: 22, Bottom: curveHeight}
	var values []time.Duration
	far := 1.0
	for _, s := range c.Series {
		for _, pt := range s.Curve {
			values = append(values, pt.Value)
			far = max(far, percentilePlace(pt.Q))
		}
	}
	for _, l := range c.limits {
		values = append(values, l.Value)
		far = max(far, percentilePlace(l.Q))
	}
	y := NewLogAxis(values, float64(p.Bottom), float64(p.Top))
	x := func(q float64) float64 { return float64(p.Left) + float64(p.Right-p.Left)*percentilePlace(q)/far }
	p.Y = y.ticks()
	for _, q := range []float64{0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999} {
		if percentilePlace(q) <= far {
			p.X = append(p.X, tick{model.Pixels(x(q)), wording.Percentile(q)})
		}
	}
	for _, s := range c.Series {
		p.Lines = append(p.Lines, newPlotLine(s, x, y))
	}
	for _, q := range model.ShownQuantiles {
		k := model.Quantile(c.Series[0], q)
		if !k.Known || percentilePlace(q) > far {
			continue
		}
		mark := plotMark{X: model.Pixels(x(q)), Y: model.Pixels(y.At(k.Value)), Anchor: "end", Text: wording.Duration(k.Value)}
		mark.TextX = mark.X - 7
		n := len(p.Marks)
		crowded := n > 0 && float64(mark.TextX-p.Marks[n-1].X) < TextWidth(mark.Text)+TextWidth(p.Marks[n-1].Text)/2
		if q == model.ShownQuantiles[0] || crowded {
			mark.TextX, mark.Anchor = mark.X, "middle"
		}
		p.Marks = append(p.Marks, mark)
	}
	for _, l := range c.limits {
		// The text stands left of the mark, or right of it where the axis is too near.
		mark := plotLimit{X: model.Pixels(x(l.Q)), Y: model.Pixels(y.At(l.Value)), Anchor: "end", Text: l.Text}
		mark.TextX = mark.X - 6
		if float64(mark.X-p.Left) < TextWidth(l.Text)+8 {
			mark.TextX, mark.Anchor = mark.X+8, "start"
		}
		p.Limits = append(p.Limits, mark)
	}
	return p
}

// newPlotLine connects the points as recorded: nothing is smoothed, and nothing drawn beyond the last supported percentile.
func newPlotLine(s stats.Summary, x func(float64) float64, y logAxis) plotLine {
	var b strings.Builder
	for _, pt := range s.Curve {
		fmt.Fprintf(&b, "%.1f,%.1f ", x(pt.Q), y.At(pt.Value))
	}
	return plotLine{Class: kindClass(s.Kind), Points: strings.TrimSpace(b.String()), Label: string(s.Kind)}
}

// kindClass is the drawing class of a kind of time; an unknown one is drawn like lateness.
func kindClass(k stats.Kind) string {
	switch k {
	case stats.Response, stats.Service:
		return string(k)
	}
	return "lateness"
}

// percentilePlace is a percentile's place on the axis: 0.9 → 1, 0.99 → 2. The end is bounded at 7.
func percentilePlace(q float64) float64 {
	if math.IsNaN(q) || q <= 0 {
		return 0
	}
	return min(7, -math.Log10(max(1-q, 1e-7)))
}

// Wide and Narrow are the two drawings of a curve.
func (c curve) Wide() curvePlot { return c.plot(WideWidth) }

// Narrow is the drawing for small windows.
func (c curve) Narrow() curvePlot { return c.plot(NarrowWidth) }

// Alternative is the curve in words.
func (c curve) Alternative() string {
	var parts []string
	for _, s := range c.Series {
		part := string(s.Kind) + " time"
		for _, q := range model.ShownQuantiles {
			part += ", " + wording.Percentile(q) + " " + model.QuantileText(s, q)
		}
		parts = append(parts, part+", maximum "+model.FormatMax(s))
	}
	for _, l := range c.limits {
		parts = append(parts, wording.Percentile(l.Q)+" has the "+l.Text)
	}
	return "Percentile curve of " + c.Group + ": " + wording.Sentence("; ", parts...) + "."
}

// curveRow is one percentile of a curve's data table.
type curveRow struct {
	Percentile string
	Values     []string
}

// Rows is the curve as a table: one line a percentile, one column a series, thinned where there are many points.
func (c curve) Rows() []curveRow {
	qs := map[float64]bool{}
	for _, s := range c.Series {
		for _, pt := range s.Curve {
			qs[pt.Q] = true
		}
	}
	sorted := slices.Sorted(maps.Keys(qs))
	every := (len(sorted) + mostTableRow - 1) / mostTableRow
	var out []curveRow
	for i, q := range sorted {
		if i%max(every, 1) != 0 && i != len(sorted)-1 {
			continue
		}
		row := curveRow{Percentile: wording.Percentile(wording.RoundTo(q, 1000*math.Pow(10, math.Floor(percentilePlace(q)))))}
		for _, s := range c.Series {
			value := wording.Dash
			if i := slices.IndexFunc(s.Curve, func(p stats.Point) bool { return cmp.Compare(p.Q, q) == 0 }); i >= 0 {
				value = wording.Duration(s.Curve[i].Value)
			}
			row.Values = append(row.Values, value)
		}
		out = append(out, row)
	}
	return out
}
