package html

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// This file draws the lower panel of the timeline: the response times, with the limits.

// timesOf returns the two lines of a slot. A run of an older version has only the median and the slowest, from sending.
func (t *timeline) timesOf(s verdict.Slot) (lower, upper time.Duration) {
	if t.FromDue {
		return s.Due.P50, s.Due.P99
	}
	return s.P50, s.Max
}

func countsFromDue(slots []verdict.Slot) bool {
	return slices.ContainsFunc(slots, func(s verdict.Slot) bool { return s.Due.Count > 0 })
}

// Upper names the upper line.
func (t *timeline) Upper() string {
	if t.FromDue {
		return "p99"
	}
	return "slowest"
}

// timeLimit is a gate on a latency.
type timeLimit struct {
	Name, Text string
	height     time.Duration
}

// timeLimits puts each limit where a response time meets it: above the delay that its gate takes off.
func timeLimits(gates []verdict.Gate) (list []timeLimit) {
	for _, g := range gates {
		if g.Errors != nil || g.Limit <= 0 {
			continue
		}
		l := timeLimit{Name: g.Name, Text: "limit " + wording.Duration(g.Limit), height: g.Limit + g.Less}
		if g.Less > 0 {
			l.Text += " + " + wording.Duration(g.Less)
		}
		list = append(list, l)
	}
	return list
}

// crossLine is a labelled line across a drawing.
type crossLine struct {
	At, TextX, TextY model.Pixels
	Anchor, Text     string
}

// plotTimes fills the lower panel.
func (t *timeline) plotTimes(p *timelinePlot, x timeAxis) {
	var values []time.Duration
	for _, s := range t.slots {
		lower, upper := t.timesOf(s)
		values = append(values, lower, upper)
	}
	for _, s := range t.baseline {
		values = append(values, s.Due.P99)
	}
	for _, l := range t.Limits {
		values = append(values, l.height)
	}
	y := NewLogAxis(values, float64(p.SlowFloor), float64(p.SlowTop))
	p.Slow = y.ticks()
	p.Median = linePath(t.slots, x, y, func(s verdict.Slot) time.Duration { lower, _ := t.timesOf(s); return lower })
	p.Upper = linePath(t.slots, x, y, func(s verdict.Slot) time.Duration { _, upper := t.timesOf(s); return upper })
	p.Baseline = linePath(t.baseline, x, y, func(s verdict.Slot) time.Duration { return s.Due.P99 })
	for _, l := range t.Limits {
		m := crossLine{At: model.Pixels(y.At(l.height)), TextX: p.Left + 4, Text: l.Text}
		m.TextY = m.At - 5
		covered := slices.ContainsFunc(p.Limits, func(o crossLine) bool { return max(o.At-m.At, m.At-o.At) < bandLine })
		if covered { // the legend has it
			m.Text = ""
		}
		p.Limits = append(p.Limits, m)
	}
	p.Peak = t.peak(p, x, y)
	if b := t.broke; b != nil {
		m := crossLine{At: model.Pixels(x.At(b.AtNS)), TextY: p.BarsBottom + 16, Anchor: "middle", Text: "limit broke at " + model.BreakRates(*b)}
		half := model.Pixels(TextWidth(m.Text) / 2)
		m.TextX = min(max(m.At, p.Left+half), p.Width-half-2)
		p.Break = &m
	}
}

// peak names the highest point, which a logarithmic axis makes hard to read.
func (t *timeline) peak(p *timelinePlot, x timeAxis, y logAxis) (label *crossLine) {
	var highest time.Duration
	for _, s := range t.slots {
		if _, upper := t.timesOf(s); upper > highest {
			highest = upper
			label = &crossLine{TextX: model.Pixels(x.At(s.AtNS + s.ForNS/2)), TextY: model.Pixels(y.At(upper)) - 6, Text: wording.Duration(upper)}
			half := model.Pixels(TextWidth(label.Text) / 2)
			label.TextX = min(max(label.TextX, p.Left+half), p.Width-half-2)
		}
	}
	return label
}

// linePath leaves a gap for a slot without a time: no answer is not a fast answer. A lone time is a dot.
func linePath(slots []verdict.Slot, x timeAxis, y logAxis, of func(verdict.Slot) time.Duration) string {
	var path strings.Builder
	drawing := false
	for i, s := range slots {
		at, height := x.At(s.AtNS+s.ForNS/2), y.At(of(s))
		switch {
		case of(s) <= 0:
		case drawing:
			fmt.Fprintf(&path, "L%.1f %.1f", at, height)
		case i+1 < len(slots) && of(slots[i+1]) > 0:
			fmt.Fprintf(&path, "M%.1f %.1f", at, height)
		default:
			fmt.Fprintf(&path, "M%.1f %.1fa1 1 0 0 0 2 0a1 1 0 0 0-2 0", at-1, height)
		}
		drawing = of(s) > 0
	}
	return path.String()
}
