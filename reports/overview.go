package reports

import (
	"cmp"
	"fmt"
	"io"
	"net/url"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/atomicfile"
	"github.com/idemstorm/idemstorm/harness/stats"
	"github.com/idemstorm/idemstorm/harness/verdict"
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
	pageHead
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

// SaveOverview writes index.html into dir.
func SaveOverview(dir string, found []RunEntry) error {
	return atomicfile.Write(filepath.Join(dir, IndexFile), func(w io.Writer) error { return WriteOverview(w, found) })
}

// WriteOverview writes a page over runs that were made at different times: the verdicts and p99 of each scenario, newest first, and the directories
// that could not be read.
func WriteOverview(w io.Writer, found []RunEntry) error {
	p := overviewPage{}
	runs := 0
	for _, f := range found {
		if f.Err != nil {
			p.Unreadable = append(p.Unreadable, runEntryError{escapeLine(f.Dir), escapeLine(f.Err.Error())})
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
	p.Sentence = plural(int64(runs), "run", "runs") + " of " + plural(int64(len(p.Scenarios)), "scenario and server", "scenarios and servers")
	if n := len(p.Unreadable); n > 0 {
		p.Sentence += ", and " + count(int64(n)) + " that could not be read"
	}
	p.pageHead = newPageHead(p.Sentence+" – Idemstorm", stylesheet)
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
			parts = append(parts, count(int64(n))+" "+exitWords[code])
		}
	}
	return strings.Join(parts, ", ")
}

// allP99 is the p99 response time of all attempts; not known where the run has too few.
func allP99(r verdict.Run) stats.Quantile {
	for _, s := range r.Latency {
		if s.Group == stats.All && s.Kind == stats.Response {
			return quantile(s, 0.99)
		}
	}
	return stats.Quantile{Q: 0.99}
}

// trendPlot is the p99 of a scenario's runs, oldest at the left, one place a run.
type trendPlot struct {
	Width, Height, Left, Right, Floor pixels
	Y                                 []tick
	Points                            string
	Marks                             []trendMark
	First, Last                       string
}

type trendMark struct {
	X, Y, Low, High pixels
	Exit            int
	Glyph           string
	Known           bool
}

const (
	trendHeight = 120
	mostTrend   = 60 // runs that are drawn: the newest
)

// Wide and Narrow are the two drawings of a scenario's runs.
func (s scenarioHistory) Wide() trendPlot { return s.plot(wideWidth) }

// Narrow is the drawing for small windows.
func (s scenarioHistory) Narrow() trendPlot { return s.plot(narrowWidth) }

// HasPlot says that there are several runs to compare.
func (s scenarioHistory) HasPlot() bool { return len(s.Items) > 1 }

func (s scenarioHistory) plot(width float64) trendPlot {
	p := trendPlot{Width: pixels(width), Height: trendHeight + 44, Left: curveLeft, Right: pixels(width - 16), Floor: trendHeight}
	items := slices.Clone(s.Items[:min(len(s.Items), mostTrend)])
	slices.Reverse(items)
	var values []time.Duration
	for _, item := range items {
		if q := allP99(item.Run); q.Known {
			values = append(values, q.Low, q.High)
		}
	}
	y := newLogAxis(values, float64(p.Floor)-6, 12)
	if len(values) > 0 {
		p.Y = y.ticks()
	}
	step := float64(p.Right-p.Left-24) / float64(max(1, len(items)-1))
	for i, item := range items {
		q := allP99(item.Run)
		m := trendMark{X: p.Left + 12 + pixels(float64(i)*step), Exit: item.Lead.Exit, Glyph: item.Lead.Glyph, Known: q.Known}
		if q.Known {
			m.Y, m.Low, m.High = pixels(y.at(q.Value)), pixels(y.at(q.Low)), pixels(y.at(q.High))
			p.Points += fmt.Sprintf("%s,%s ", m.X, m.Y)
		}
		p.Marks = append(p.Marks, m)
	}
	p.First, p.Last = formatStartTime(items[0].Run), formatStartTime(items[len(items)-1].Run)
	if width < wideWidth {
		p.First, _, _ = strings.Cut(p.First, " ")
		p.Last, _, _ = strings.Cut(formatStartTime(items[len(items)-1].Run), " ")
	}
	return p
}

// Alternative is the drawing in words.
func (s scenarioHistory) Alternative() string {
	return cutCounted("p99 response time of all attempts over "+plural(int64(len(s.Items)), "run", "runs")+" of "+s.Name+", oldest at the left: "+s.Counts+". The table below has every run.", longest)
}

// P99Text is a run's p99, or a dash.
func (i indexItem) P99Text() string {
	q := allP99(i.Run)
	if !q.Known {
		return dash
	}
	return duration(q.Value)
}
