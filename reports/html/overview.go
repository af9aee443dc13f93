package html

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"path"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// RunEntry is one run directory below a folder, as a slash-separated path from it. Either the run could be read, or Err says why not.
type RunEntry struct {
	Dir    string
	Run    verdict.Run
	Err    error
	Report bool // a report.html stands in it
}

// overviewPage is the model of an index over runs that were made at different times.
type overviewPage struct {
	PageHead
	Sentence   string
	Scenarios  []scenarioHistory
	Unreadable []runEntryError
}

type runEntryError struct{ Dir, Why string }

// scenarioHistory is every run of one scenario and subject, newest first.
type scenarioHistory struct {
	Name, Subject string
	Counts        string
	Items         []indexItem
}

// WriteOverview writes a page over runs that were made at different times: the verdicts and p99 of each scenario, newest first, and the directories
// that could not be read.
func WriteOverview(w io.Writer, found []RunEntry) error {
	p := overviewPage{}
	runs := 0
	for _, f := range found {
		if f.Err != nil {
			p.Unreadable = append(p.Unreadable, runEntryError{model.EscapeLine(f.Dir), model.EscapeLine(f.Err.Error())})
			continue
		}
		runs++
		item := newIndexItem(Entry{Dir: f.Dir, Run: f.Run})
		if !f.Report {
			item.Link = (&url.URL{Path: path.Join(f.Dir, verdict.File)}).EscapedPath()
		}
		p.add(item)
	}

	// The newest come first, among the scenarios too.
	for i := range p.Scenarios {
		s := &p.Scenarios[i]
		slices.SortStableFunc(s.Items, func(a, b indexItem) int { return b.Run.Started.Compare(a.Run.Started) })
		s.Counts = verdictCounts(s.Items)
	}
	slices.SortStableFunc(p.Scenarios, func(a, b scenarioHistory) int {
		return cmp.Or(b.Items[0].Run.Started.Compare(a.Items[0].Run.Started), cmp.Compare(a.Name, b.Name))
	})
	p.Sentence = wording.Plural(int64(runs), "run", "runs") + " of " + wording.Plural(int64(len(p.Scenarios)), "scenario and server", "scenarios and servers")
	if n := len(p.Unreadable); n > 0 {
		p.Sentence += ", and " + wording.Count(int64(n)) + " that could not be read"
	}
	p.PageHead = NewPageHead(p.Sentence+" – Idemstorm", Stylesheet)
	if err := pages().ExecuteTemplate(w, "overview", p); err != nil {
		return fmt.Errorf("write the index: %w", err)
	}
	return nil
}

func (p *overviewPage) add(item indexItem) {
	for i := range p.Scenarios {
		if s := &p.Scenarios[i]; s.Name == item.Run.Scenario && s.Subject == item.Run.Subject {
			s.Items = append(s.Items, item)
			return
		}
	}
	p.Scenarios = append(p.Scenarios, scenarioHistory{Name: item.Run.Scenario, Subject: item.Run.Subject, Items: []indexItem{item}})
}

// verdictCounts is the number of runs with each verdict: "3 passed, 1 failed".
func verdictCounts(items []indexItem) string {
	var parts []string
	for _, code := range []int{verdict.ExitViolated, verdict.ExitInconclusive, verdict.ExitGate, verdict.ExitHeld} {
		n := 0
		for _, item := range items {
			if item.Lead.Exit == code {
				n++
			}
		}
		if n > 0 {
			parts = append(parts, wording.Count(int64(n))+" "+wording.ExitWords[code])
		}
	}
	return strings.Join(parts, ", ")
}

// allP99 is the p99 response time of all attempts; not known where the run has too few.
func allP99(r verdict.Run) stats.Quantile {
	for _, s := range r.Latency {
		if s.Group == stats.All && s.Kind == stats.Response {
			return model.Quantile(s, 0.99)
		}
	}
	return stats.Quantile{Q: 0.99}
}

// trendPlot is the p99 of a scenario's runs, oldest at the left, one place a run.
type trendPlot struct {
	Width, Height, Left, Right, Floor model.Pixels
	Y                                 []tick
	Points                            string
	Marks                             []trendMark
	First, Last                       string
}

type trendMark struct {
	X, Y, Low, High model.Pixels
	Exit            int
	Glyph           string
	Known           bool
}

const (
	trendHeight = 120
	mostTrend   = 60 // runs that are drawn: the newest
)

// Wide and Narrow are the two drawings of a scenario's runs.
func (s scenarioHistory) Wide() trendPlot { return s.plot(WideWidth) }

// Narrow is the drawing for small windows.
func (s scenarioHistory) Narrow() trendPlot { return s.plot(NarrowWidth) }

// HasPlot says that there are several runs to compare.
func (s scenarioHistory) HasPlot() bool { return len(s.Items) > 1 }

func (s scenarioHistory) plot(width float64) trendPlot {
	p := trendPlot{Width: model.Pixels(width), Height: trendHeight + 44, Left: curveLeft, Right: model.Pixels(width - 16), Floor: trendHeight}
	items := slices.Clone(s.Items[:min(len(s.Items), mostTrend)])
	slices.Reverse(items)
	var values []time.Duration
	for _, item := range items {
		if q := allP99(item.Run); q.Known {
			values = append(values, q.Low, q.High)
		}
	}
	y := NewLogAxis(values, float64(p.Floor)-6, 12)
	if len(values) > 0 {
		p.Y = y.ticks()
	}
	step := float64(p.Right-p.Left-24) / float64(max(1, len(items)-1))
	for i, item := range items {
		q := allP99(item.Run)
		m := trendMark{X: p.Left + 12 + model.Pixels(float64(i)*step), Exit: item.Lead.Exit, Glyph: item.Lead.Glyph, Known: q.Known}
		if q.Known {
			m.Y, m.Low, m.High = model.Pixels(y.At(q.Value)), model.Pixels(y.At(q.Low)), model.Pixels(y.At(q.High))
			p.Points += fmt.Sprintf("%s,%s ", m.X, m.Y)
		}
		p.Marks = append(p.Marks, m)
	}
	p.First, p.Last = model.FormatStartTime(items[0].Run), model.FormatStartTime(items[len(items)-1].Run)
	if width < WideWidth {
		p.First, _, _ = strings.Cut(p.First, " ")
		p.Last, _, _ = strings.Cut(model.FormatStartTime(items[len(items)-1].Run), " ")
	}
	return p
}

// Alternative is the drawing in words.
func (s scenarioHistory) Alternative() string {
	return wording.CutCounted("p99 response time of all attempts over "+wording.Plural(int64(len(s.Items)), "run", "runs")+" of "+s.Name+", oldest at the left: "+s.Counts+". The table below has every run.", model.Longest)
}

// P99Text is a run's p99, or a dash.
func (i indexItem) P99Text() string { return model.P99Text(i.Run) }
