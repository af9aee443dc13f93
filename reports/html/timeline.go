package html

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

const (
	barsHeight    = 140
	slowHeight    = 160
	timelineLeft  = 66
	wideColumns   = 60 // bars that fit the wide drawing
	narrowColumns = 30
)

// answerOrder is the order in which bars are stacked, from the bottom: executed, replayed, refused, in doubt. Other answers follow by name.
var answerOrder = []string{
	"fresh", "replay", "in-flight", "try-again", "previous-failed", "stale", "mismatch", "malformed", "gated", "store-down", "rejected",
	"rate-limited", "failed", "", "lost", "unsent",
}

// outcomes group answers for the chart of the traffic, from the bottom. What no group names is in the last one.
var outcomes = []struct {
	label, fill string
	answers     []string
}{
	{"executed", "fill-fresh", []string{"fresh"}},
	{"succeeded", "fill-fresh", []string{"done"}}, // the service does not mark its replays
	{"replayed", "fill-replay", []string{"replay"}},
	{"refused", "fill-refused", []string{"in-flight", "try-again", "previous-failed", "stale", "mismatch", "malformed", "gated", "rejected", "refused"}},
	{"rate limit (429)", "fill-limited", []string{"rate-limited"}},
	{"failed (5xx)", "fill-failed", []string{"failed", "store-down"}},
	{"no answer", "fill-lost", []string{"lost", "unsent", "cut"}},
	{"not in the contract", "fill-other", nil},
}

// outcomeLabels name the groups, for a consumer by its settlements.
func outcomeLabels(consumer bool) (labels []string) {
	for _, o := range outcomes {
		labels = append(labels, o.label)
	}
	if consumer {
		for _, class := range []string{"done", "try-again", "lost"} {
			labels[outcomeOf(class)] = model.SettlementWord(class)
		}
		labels[outcomeOf("rejected")] += " or " + model.SettlementWord("rejected")
	}
	return labels
}

// outcomeOf is the place of an answer's group.
func outcomeOf(answer string) int {
	for i, o := range outcomes {
		if slices.Contains(o.answers, answer) {
			return i
		}
	}
	return len(outcomes) - 1
}

// timeline is the outcomes and response times over the run, with the faults as bands.
type timeline struct {
	Answers  []AnswerKey
	Consumer bool
	slots    []verdict.Slot // their outcomes are grouped, by label
	faults   []model.Span
	end      int64

	FromDue  bool // see timesOf
	Limits   []timeLimit
	Ramps    []verdict.Ramp
	broke    *verdict.Break // at the lowest rate; may be nil
	baseline []verdict.Slot // as far as they lie within this run
}

// AnswerKey is one group of outcomes that occurred.
type AnswerKey struct {
	Label, Fill string
	Total       int64
}

// NewTimeline is nil where the run has no slots.
func NewTimeline(run verdict.Run) *timeline {
	if len(run.Timeline) == 0 {
		return nil
	}
	t := &timeline{
		Consumer: run.Consumer, faults: model.FaultSpans(run),
		FromDue: countsFromDue(run.Timeline), Limits: timeLimits(run.Verdict.Gates), Ramps: run.Ramps, broke: model.FirstBreak(run.Verdict.Gates),
	}
	totals := make([]int64, len(outcomes))
	labels := outcomeLabels(run.Consumer)
	for _, s := range run.Timeline {
		grouped := map[string]int64{}
		for name, n := range s.Ended {
			o := outcomeOf(name)
			totals[o] += n
			grouped[labels[o]] += n
		}
		s.Ended = grouped
		t.slots = append(t.slots, s)
		t.end = max(t.end, s.AtNS+s.ForNS)
	}
	for i, o := range outcomes {
		if totals[i] > 0 {
			t.Answers = append(t.Answers, AnswerKey{labels[i], o.fill, totals[i]})
		}
	}
	return t
}

// compareWith adds the p99 of an earlier run.
func (t *timeline) compareWith(earlier verdict.Run) {
	if t != nil && t.FromDue {
		t.baseline = slices.DeleteFunc(slices.Clone(earlier.Timeline), func(s verdict.Slot) bool { return s.AtNS >= t.end })
	}
}

// HasBaseline says that an earlier run is drawn too.
func (t *timeline) HasBaseline() bool { return countsFromDue(t.baseline) }

// answerNames leaves out answers that never came, to keep the legend short.
func answerNames(totals map[string]int64) []string {
	var out []string
	for _, name := range answerOrder {
		if totals[name] > 0 {
			out = append(out, name)
		}
	}
	for _, name := range slices.Sorted(maps.Keys(totals)) {
		if totals[name] > 0 && !slices.Contains(answerOrder, name) {
			out = append(out, name)
		}
	}
	return out
}

// timelinePlot is one drawing: stacked bars above, a latency line below, one time axis.
type timelinePlot struct {
	Width, Height                  model.Pixels
	Left, Right                    model.Pixels
	BarsBottom, SlowTop, SlowFloor model.Pixels
	Ticks, Counts, Slow            []tick
	Bars                           []plotBar
	Median, Upper, Baseline        string // paths
	Limits                         []crossLine
	Peak                           *crossLine // only its text is drawn
	Break                          *crossLine
	Ramps                          []rampLine
	Bands                          []faultSpan
	BandTop                        model.Pixels
}

type rampLine struct{ X1, Y1, X2, Y2 model.Pixels }

type plotBar struct {
	X, Y, W, H model.Pixels
	Fill, Tip  string
}

// plot stacks two panels over one time axis: outcomes, and latencies. The axis has no breaks, since a silence in a run matters.
func (t *timeline) plot(width float64, columns int) timelinePlot {
	slots := merge(t.slots, columns)
	p := timelinePlot{Width: model.Pixels(width), Left: timelineLeft, Right: model.Pixels(width - 26)}
	axis := NewTimeAxis([]int64{0, t.end}, nil, float64(p.Left), float64(p.Right))
	p.Bands = newFaultSpans(t.faults, axis, width)
	p.BandTop = model.Pixels(4 + bandLine*len(p.Bands))
	p.BarsBottom = p.BandTop + barsHeight
	p.SlowTop = p.BarsBottom + 38
	p.SlowFloor = p.SlowTop + slowHeight
	p.Height = p.SlowFloor + 24
	p.Ticks = axis.Ticks(80)

	// Bars count attempts by when they ended, not by when they were sent: a hang shows where it was felt.
	highest := 1.0
	for _, s := range slots {
		highest = max(highest, perSecond(ended(s), s))
	}
	for _, r := range t.Ramps {
		if _, last := t.endOf(r); max(r.From, last) < math.MaxInt32 { // beyond it, the file is damaged
			highest = max(highest, r.From, last)
		}
	}
	scale := (float64(p.BarsBottom-p.BandTop) - 6) / highest
	for _, r := range t.Ramps {
		until, last := t.endOf(r)
		p.Ramps = append(p.Ramps, rampLine{
			model.Pixels(axis.At(r.FromNS)), p.BarsBottom - model.Pixels(r.From*scale), model.Pixels(axis.At(until)), p.BarsBottom - model.Pixels(last*scale),
		})
	}
	for _, rate := range roundSteps(highest) {
		p.Counts = append(p.Counts, tick{p.BarsBottom - model.Pixels(rate*scale), strconv.FormatFloat(rate, 'f', -1, 64)})
	}
	for _, s := range slots {
		x0, x1 := axis.At(s.AtNS), axis.At(s.AtNS+s.ForNS)
		y := p.BarsBottom
		for _, a := range t.Answers {
			if n := s.Ended[a.Label]; n > 0 {
				h := model.Pixels(perSecond(n, s) * scale)
				y -= h
				tip := a.Label + ": " + wording.Count(n) + " in " + wording.Duration(time.Duration(s.ForNS)) + " from " + wording.Duration(time.Duration(s.AtNS))
				p.Bars = append(p.Bars, plotBar{model.Pixels(x0), y, model.Pixels(max(x1-x0-1, 1)), h, a.Fill, tip})
			}
		}
	}

	t.plotTimes(&p, axis)
	return p
}

// endOf is the time and the planned rate at which a ramp ended, or the run stopped.
func (t *timeline) endOf(r verdict.Ramp) (ns int64, rate float64) {
	if r.UntilNS <= t.end || r.UntilNS <= r.FromNS {
		return r.UntilNS, r.To
	}
	return t.end, r.From + (r.To-r.From)*float64(t.end-r.FromNS)/float64(r.UntilNS-r.FromNS)
}

// perSecond is the rate of n attempts in a slot.
func perSecond(n int64, s verdict.Slot) float64 {
	return float64(n) / max(time.Duration(s.ForNS).Seconds(), 1e-9)
}

// roundSteps are two to five round numbers from 0 up to highest.
func roundSteps(highest float64) (steps []float64) {
	step := math.Pow(10, math.Floor(math.Log10(highest)))
	switch {
	case highest/step < 2:
		step /= 2
	case highest/step >= 5:
		step *= 2
	}
	for n := 0.0; n*step <= highest; n++ {
		steps = append(steps, n*step)
	}
	return steps
}

func ended(s verdict.Slot) (n int64) {
	for _, v := range s.Ended {
		n += v
	}
	return n
}

// merge joins neighbouring slots until at most n are left. A median cannot be joined: the highest stands for all.
func merge(slots []verdict.Slot, n int) []verdict.Slot {
	each := int(math.Ceil(float64(len(slots)) / float64(n)))
	var out []verdict.Slot
	for group := range slices.Chunk(slots, max(each, 1)) {
		m := verdict.Slot{AtNS: group[0].AtNS, Ended: map[string]int64{}}
		for _, s := range group {
			m.ForNS = s.AtNS + s.ForNS - m.AtNS
			m.P50, m.Max, m.Late = max(m.P50, s.P50), max(m.Max, s.Max), max(m.Late, s.Late)
			m.Due.P50, m.Due.P99 = max(m.Due.P50, s.Due.P50), max(m.Due.P99, s.Due.P99)
			for k, v := range s.Ended {
				m.Ended[k] += v
			}
		}
		out = append(out, m)
	}
	return out
}

// Wide and Narrow are the two drawings of the timeline.
func (t *timeline) Wide() timelinePlot { return t.plot(WideWidth, wideColumns) }

// Narrow is the drawing for small windows.
func (t *timeline) Narrow() timelinePlot { return t.plot(NarrowWidth, narrowColumns) }

// Lateness says that the generator's lateness was recorded.
func (t *timeline) Lateness() bool {
	return slices.ContainsFunc(t.slots, func(s verdict.Slot) bool { return s.Late > 0 })
}

// Faults are the bands of the drawing by name, for a legend that links to the faults table.
func (t *timeline) Faults() []model.Span { return t.faults }

// Alternative is the timeline in words.
func (t *timeline) Alternative() string {
	var parts []string
	for _, a := range t.Answers {
		parts = append(parts, a.Label+" "+wording.Count(a.Total))
	}
	for _, f := range t.faults {
		parts = append(parts, "fault "+f.Title()+" "+f.Interval())
	}
	return "Attempts that ended over " + wording.Duration(time.Duration(t.end)) + ", by outcome: " + wording.Sentence(", ", parts...) + "."
}

// slotRow is one line of the timeline's data table.
type slotRow struct {
	At, Median, Most, Late string
	Counts                 []string
}

// Rows is the timeline as a table.
func (t *timeline) Rows() []slotRow {
	var out []slotRow
	for _, s := range merge(t.slots, mostTableRow) {
		row := slotRow{At: wording.Duration(time.Duration(s.AtNS)), Median: wording.Dash, Most: wording.Dash, Late: wording.Dash}
		if lower, upper := t.timesOf(s); upper > 0 {
			row.Median, row.Most = wording.Duration(lower), wording.Duration(upper)
		}
		if s.Late > 0 {
			row.Late = wording.Duration(s.Late)
		}
		for _, a := range t.Answers {
			row.Counts = append(row.Counts, wording.Count(s.Ended[a.Label]))
		}
		out = append(out, row)
	}
	return out
}
