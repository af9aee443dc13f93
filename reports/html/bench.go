package html

import (
	"fmt"
	"html/template"
	"io"
	"math"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// benchStyle is the stylesheet of all pages, with a colour and a dash pattern for each series.
var benchStyle = styleWith("templates/bench.css")

// styleWith is the stylesheet of all pages, with the rules of one kind of page.
func styleWith(file string) template.CSS {
	b, err := templates.ReadFile(file)
	if err != nil {
		panic(err) // it is embedded
	}
	return Stylesheet + template.CSS(b)
}

// benchPage is the model of bench.html.
type benchPage struct {
	PageHead
	Result      bench.Result
	Said        string // the result in one sentence
	Cost        string // of the protection
	Head        string
	Legend      string
	ClaimLegend string
	Notes       []string
	Speeds      []speedPlot
	Settings    []benchSection
}

// benchKey is one series in the legend of the drawings.
type benchKey struct{ Name, Class string }

// benchSection is a setting with its drawings.
type benchSection struct {
	model.BenchSetting
	ClaimCurves, Curves []roleCurve
}

// roleCurve is the percentile curves of all series in one role.
type roleCurve struct {
	Role         bench.Role
	Title        string
	Rows         []model.BenchRow // those with times of the role
	Series       []benchKey       // those with a line
	Wide, Narrow curvePlot
}

// WriteBenchHTML writes a benchmark as one self-contained page.
func WriteBenchHTML(w io.Writer, r bench.Result) error {
	if r.Service != nil {
		return writeServiceHTML(w, r)
	}
	page := benchPage{
		PageHead: NewPageHead("Claim strategies, measured – Idemstorm", benchStyle),
		Result:   r, Head: model.BenchHead(r), Legend: model.BenchLegend, ClaimLegend: model.ClaimLegend, Notes: model.BenchNotes(r), Speeds: plotSpeed(r),
	}
	settings := model.BenchSettings(r)
	page.Said, page.Cost = benchResult(r, settings), model.ProtectionCost(r, settings)
	for _, s := range settings {
		page.Settings = append(page.Settings, benchSection{s, roleCurves(r, s, bench.ClaimRoles), roleCurves(r, s, bench.Roles)})
	}
	if err := pages().ExecuteTemplate(w, "bench", page); err != nil {
		return fmt.Errorf("write the benchmark's page: %w", err)
	}
	return nil
}

// seriesClasses is the number of series that have a style of their own.
const seriesClasses = 10

func seriesClass(g bench.Grid, series string) string {
	return fmt.Sprintf("s%d", slices.Index(g.Series(), series)%seriesClasses)
}

var roleTitles = map[bench.Role]string{
	bench.ClaimWon: "The time to win a key", bench.ClaimTaken: "The time to learn that a key is taken",
	bench.Winner: "Whole requests of winners", bench.Loser: "Whole requests of losers", bench.Replay: "Whole requests of replays",
}

func roleCurves(r bench.Result, s model.BenchSetting, roles []bench.Role) (out []roleCurve) {
	for _, role := range roles {
		c := roleCurve{Role: role, Title: roleTitles[role]}
		var lines []stats.Summary
		var classes []string
		for _, row := range s.Rows {
			if row.Time(string(role)+"-max-ns") != wording.Dash {
				c.Rows = append(c.Rows, row)
			}
			i := slices.IndexFunc(r.Pooled, func(p bench.RoleTimes) bool { return p.Cell == row.Cell && p.Role == role })
			if i >= 0 && len(r.Pooled[i].Summary.Curve) > 1 {
				class := seriesClass(r.Grid, row.Series)
				lines, classes, c.Series = append(lines, r.Pooled[i].Summary), append(classes, class), append(c.Series, benchKey{row.Series, class})
			}
		}
		if len(lines) > 0 {
			c.Wide, c.Narrow = percentilePlot(WideWidth, lines, classes), percentilePlot(NarrowWidth, lines, classes)
		}
		if len(c.Rows) > 0 {
			out = append(out, c)
		}
	}
	return out
}

// tickRoom is half the width of a percentile's label. A label nearer to the edge would be cut.
const tickRoom = 24

// percentilePlot draws several series over one percentile axis, stretched towards 1.
func percentilePlot(width float64, lines []stats.Summary, classes []string) curvePlot {
	p := curvePlot{Width: model.Pixels(width), Height: curveHeight + 40, Left: curveLeft, Right: model.Pixels(width - 12), Top: 10, Bottom: curveHeight}
	var values []time.Duration
	far := 1.0
	for _, s := range lines {
		for _, pt := range s.Curve {
			values = append(values, pt.Value)
			far = max(far, percentilePlace(pt.Q))
		}
	}
	y := NewLogAxis(values, float64(p.Bottom), float64(p.Top))
	x := func(q float64) float64 { return float64(p.Left) + float64(p.Right-p.Left)*percentilePlace(q)/far }
	p.Y = y.ticks()
	for _, q := range []float64{0, 0.5, 0.9, 0.99, 0.999, 0.9999, 0.99999} {
		if at := x(q); percentilePlace(q) <= far && (at == float64(p.Right) || at < float64(p.Right)-tickRoom) {
			p.X = append(p.X, tick{model.Pixels(x(q)), wording.Percentile(q)})
		}
	}
	for i, s := range lines {
		line := newPlotLine(s, x, y)
		line.Class = classes[i]
		p.Lines = append(p.Lines, line)
	}
	return p
}

// speedPlot is throughput against latency, with a line for each series and a point for each number of clients.
type speedPlot struct {
	Title, Time  string
	Series       []benchKey
	Wide, Narrow speedDrawing
}

type speedDrawing struct {
	curvePlot
	Points []speedPoint
}

type speedPoint struct {
	X, Y       model.Pixels
	Class, Tip string
}

// plotSpeed makes one drawing for each setting. Settings that differ only in their number of clients share one.
func plotSpeed(r bench.Result) (out []speedPlot) {
	seen := map[bench.Setting]bool{}
	for _, s := range model.MeasuredSettings(r) {
		s.Clients = 0
		if seen[s] {
			continue
		}
		seen[s] = true
		title := fmt.Sprintf("%s, handler %v, synchronous_commit %s", wording.Plural(int64(s.Duplicates), "request a key", "requests a key"), s.Handler, s.SyncCommit)
		for _, name := range []string{"p99", "p90", "p50"} { // the farthest that every cell has the samples for
			m, _ := bench.FindMetric("winner-" + name + "-ns")
			if found, whole := speedCells(r, s, m); whole {
				out = append(out, speedPlot{title, name, legendOf(found), newSpeedDrawing(WideWidth, found), newSpeedDrawing(NarrowWidth, found)})
				break
			}
		}
	}
	return out
}

// speed is one cell's place in the drawing.
type speed struct {
	series, class, tip string
	keys               float64
	slow               time.Duration
}

func legendOf(drawn []speed) (keys []benchKey) {
	for _, s := range drawn {
		keys = append(keys, benchKey{s.series, s.class})
	}
	return slices.Compact(keys)
}

// speedCells returns the cells of a setting with any number of clients. whole is false if there are none, or if one lacks the metric.
func speedCells(r bench.Result, s bench.Setting, m bench.Metric) (out []speed, whole bool) {
	for _, series := range r.Grid.Series() {
		for _, clients := range r.Grid.Clients {
			c := bench.Cell{Series: series, Setting: s}
			c.Clients = clients
			keys, slow := r.Figure(c, bench.Throughput), r.Figure(c, m)
			switch {
			case keys.Runs == 0:
				continue
			case slow.Runs == 0:
				return nil, false
			}
			tip := fmt.Sprintf("%s, %d clients: %s keys/s, %s %s", series, clients, model.RateText(keys.Value), m.Name, model.TimeText(slow.Value))
			out = append(out, speed{series, seriesClass(r.Grid, series), tip, keys.Value, time.Duration(slow.Value)})
		}
	}
	return out, len(out) > 0
}

func newSpeedDrawing(width float64, all []speed) (d speedDrawing) {
	d.curvePlot = curvePlot{Width: model.Pixels(width), Height: curveHeight + 40, Left: curveLeft, Right: model.Pixels(width - 12), Top: 10, Bottom: curveHeight}
	var most float64
	var values []time.Duration
	for _, s := range all {
		most, values = max(most, s.keys), append(values, s.slow)
	}
	y := NewLogAxis(values, float64(d.Bottom), float64(d.Top))
	step := roundStep(most, int(width/160))
	top := most * 1.03
	x := func(keys float64) model.Pixels { return d.Left + model.Pixels(float64(d.Right-d.Left)*keys/top) }
	d.Y = y.ticks()
	for v := 0.0; v <= top; v += step {
		d.X = append(d.X, tick{x(v), wording.Count(int64(math.Round(v)))})
	}
	lines := map[string]*strings.Builder{}
	for _, s := range all {
		at := speedPoint{x(s.keys), model.Pixels(y.At(s.slow)), s.class, s.tip}
		d.Points = append(d.Points, at)
		if lines[s.class] == nil {
			lines[s.class] = &strings.Builder{}
		}
		fmt.Fprintf(lines[s.class], "%v,%v ", at.X, at.Y)
	}
	for class, points := range lines {
		d.Lines = append(d.Lines, plotLine{Class: class, Points: strings.TrimSpace(points.String())})
	}
	slices.SortFunc(d.Lines, func(a, b plotLine) int { return strings.Compare(a.Class, b.Class) })
	return d
}

// roundStep is 1, 2 or 5 times a power of ten, so that about n of them reach most.
func roundStep(most float64, n int) float64 {
	base := math.Pow(10, math.Floor(math.Log10(max(most, 1)/float64(max(n, 1)))))
	for _, m := range []float64{1, 2, 5} {
		if base*m*float64(n) >= most {
			return max(base*m, 1)
		}
	}
	return max(base*10, 1)
}
