package html

import (
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// servicePage is the model of bench.html for services.
type servicePage struct {
	PageHead
	Result       bench.Result
	Exit         int
	Said         string // the result in one sentence
	Head, Legend string
	Figures      []serviceFigure
	Costs        model.ServiceTable
	Findings     []model.ServiceFinding
	Notes        []string
	Sections     []servicePart
}

// serviceFigure is a figure at the top of the page.
type serviceFigure struct{ Value, Label string }

// servicePart is a section with its drawings.
type servicePart struct {
	model.ServiceSection
	Waterfalls  []waterfall
	Rates       *ratePlot
	Percentiles *kindCurves
}

func writeServiceHTML(w io.Writer, r bench.Result) error {
	target := r.Service.Targets[0]
	page := servicePage{
		PageHead: NewPageHead(target.Name+", measured – Idemstorm", benchStyle), Result: r, Exit: r.ServiceExit(), Costs: model.CostTable(r),
		Head: model.ServiceHead(r), Legend: model.ServiceLegend, Findings: model.ServiceFindings(r), Notes: model.ServiceNotes(r),
	}
	if target.Once.Status != result.Violated {
		page.Said, page.Figures = ServiceSpeed(target), serviceFigures(target)
	}
	for _, s := range model.ServiceSections(r) {
		page.Sections = append(page.Sections, servicePart{s, waterfalls(s.Traces), plotRates(s.Search), plotKinds(s.Curves)})
	}
	if err := pages().ExecuteTemplate(w, "benchservice", page); err != nil {
		return fmt.Errorf("write the benchmark's page: %w", err)
	}
	return nil
}

func serviceFigures(m bench.Measured) (out []serviceFigure) {
	for _, kind := range []bench.RequestKind{bench.FirstRequest, bench.ReplayRequest} {
		if l, found := m.Find(kind); found {
			out = append(out, serviceFigure{model.PercentileCell(bench.TimesOf(l.Summary), 0.5), model.RequestWords[kind] + ", p50"})
		}
	}
	if len(m.Traces) > 0 {
		if claim := m.ClaimTime(); claim > 0 {
			out = append(out, serviceFigure{wording.Duration(claim), "its claim, p50"})
		}
		out = append(out, meanFigure(m.Traces[0].RoundTrips, "round trip"), meanFigure(m.Traces[0].Commits, "commit"))
	}
	if m.Search != nil {
		if met, _ := m.Search.Bounds(); met.Rate > 0 {
			out = append(out, serviceFigure{model.RateText(met.Rate) + "/s", "with a p99 within " + wording.Duration(m.Search.Limit)})
		}
	}
	return out
}

// waterfall is the statements of one kind of request on a time axis.
type waterfall struct {
	Title, Span string
	Rows        []waterfallRow
}

// waterfallRow is one bar. Its places are percentages of the axis.
type waterfallRow struct {
	Text, Store, Class   string
	Start, P50, P90, P99 string
	X, Width             model.Pixels
}

// waterfalls draws all kinds of requests to one scale.
func waterfalls(traces []bench.Trace) (out []waterfall) {
	median := bench.Times.Median
	span := time.Duration(1)
	for _, t := range traces {
		span = max(span, median(t.Total))
		for _, s := range t.Statements {
			span = max(span, s.Start+median(s.Times))
		}
	}
	row := func(text, store, class string, start time.Duration, t bench.Times) waterfallRow {
		const thinnest = 0.4
		width := max(thinnest, 100*float64(median(t))/float64(span))
		return waterfallRow{
			text, store, class, wording.Duration(start), model.PercentileCell(t, 0.5), model.PercentileCell(t, 0.9), model.PercentileCell(t, 0.99),
			model.Pixels(min(100*float64(start)/float64(span), 100-width)), model.Pixels(width),
		}
	}
	for _, t := range traces {
		w := waterfall{Title: model.RequestWords[t.Kind], Span: wording.Duration(span), Rows: []waterfallRow{row("the whole request", "", "whole", 0, t.Total)}}
		for _, s := range t.Statements {
			class := "statement"
			if s.Claim {
				class = "claim"
			}
			w.Rows = append(w.Rows, row(wording.CutMiddle(s.Text, 400), s.Store, class, s.Start, s.Times))
		}
		out = append(out, w)
	}
	return out
}

// kindCurves is the percentile curves of all kinds of requests.
type kindCurves struct {
	Wide, Narrow curvePlot
	Legend       []benchKey
}

func plotKinds(latencies []bench.Latency) *kindCurves {
	var c kindCurves
	var lines []stats.Summary
	var classes []string
	for _, l := range latencies {
		if len(l.Summary.Curve) > 1 {
			class := fmt.Sprint("s", slices.Index(bench.RequestKinds, l.Kind))
			lines, classes, c.Legend = append(lines, l.Summary), append(classes, class), append(c.Legend, benchKey{model.RequestWords[l.Kind], class})
		}
	}
	if len(lines) == 0 {
		return nil
	}
	c.Wide, c.Narrow = percentilePlot(WideWidth, lines, classes), percentilePlot(NarrowWidth, lines, classes)
	return &c
}

// ratePlot is latency over rate.
type ratePlot struct {
	Wide, Narrow rateDrawing
	Legend       []benchKey
}

type rateDrawing struct {
	speedDrawing
	LimitY model.Pixels
	Limit  string
}

func plotRates(search *bench.RateSearch) *ratePlot {
	if search == nil {
		return nil
	}
	var points []speed
	tailName := "p99"
	for _, step := range model.ByRate(search.Steps) {
		if step.Times.Count == 0 {
			continue
		}
		add := func(class, name string, v time.Duration) {
			points = append(points, speed{"", class, fmt.Sprintf("%s a second: %s %s", model.RateText(step.Rate), name, wording.Duration(v)), step.Rate, v})
		}
		if v, known := step.Times.Quantile(0.5); known {
			add("s0", "p50", v)
		}
		if v, known := step.Times.Quantile(0.99); known {
			add("s1", "p99", v)
		} else {
			add("s1", "max", step.Times.Max)
			tailName = "p99, or the slowest request of a step with too few"
		}
	}
	if len(points) == 0 {
		return nil
	}
	return &ratePlot{drawRates(WideWidth, points, search.Limit), drawRates(NarrowWidth, points, search.Limit), []benchKey{{"p50", "s0"}, {tailName, "s1"}}}
}

// drawRates draws the limit as one more point, so that the axis includes it, and then turns that point into a line.
func drawRates(width float64, points []speed, limit time.Duration) rateDrawing {
	const class = "limit"
	d := newSpeedDrawing(width, append(slices.Clip(points), speed{class: class, slow: limit}))
	last := len(d.Points) - 1
	y := d.Points[last].Y
	d.Points = d.Points[:last]
	d.Lines = slices.DeleteFunc(d.Lines, func(l plotLine) bool { return l.Class == class })
	return rateDrawing{d, y, "limit " + wording.Duration(limit)}
}

// meanFigure names a mean by a noun whose plural ends in s.
func meanFigure(mean float64, noun string) serviceFigure {
	text := model.MeanText(mean)
	if text != "1" {
		noun += "s"
	}
	return serviceFigure{text, noun}
}
