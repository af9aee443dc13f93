package reports

import (
	"slices"
	"strconv"

	"github.com/idemstorm/idemstorm/harness/history"
)

// Widths of the two drawings that each chart has: the page shows the one that fits its window, so that text stays readable.
const (
	wideWidth   = 1080
	narrowWidth = 350
)

const (
	mostLanes  = 16 // operations that are drawn; the table has all
	mostBands  = 6
	laneHeight = 54
	boxTop     = 22 // from the lane's top
	boxHeight  = 22
	bandLine   = 16 // height of one fault's title
	edge       = 8  // left and right of the time axis
)

// lanes is the drawing of a counterexample: one lane an operation, time running to the right, a box from sent to done.
type lanes struct {
	Width, Height pixels
	Top, Bottom   pixels // of the time axis's area
	Ticks, Breaks []tick
	Bands         []faultSpan
	Lanes         []lane
	Undrawn       int // operations beyond mostLanes
}

type faultSpan struct {
	X, W, TitleX, TitleY pixels
	Anchor, Title        string
}

type lane struct {
	Y, LineY pixels
	Title    string
	Boxes    []box
}

type box struct {
	X, Y, W, H   pixels
	Due, DueY    pixels // where the intended mark stands
	Waited       bool   // it was sent visibly later than intended
	Class        string
	Cited, Lost  bool
	End          pixels // where the open end of a lost attempt's arrow is
	Text, Anchor string
	Inside       bool // the text stands in the box
	TextX, TextY pixels
	Tip          string
	right        float64
}

// newLanes draws what fits the width.
func newLanes(e example, width float64) lanes {
	groups := e.operations()
	l := lanes{Width: pixels(width)}
	if len(groups) > mostLanes {
		l.Undrawn = len(groups) - mostLanes
		groups = groups[:mostLanes]
	}
	// Faults have no part in the scale: a fault may last a thousand times longer than its effect on a request.
	var points []int64
	var busy []interval
	for _, a := range slices.Concat(groups...) {
		points = append(points, a.IntendedNS, a.SentNS, a.DoneNS)
		busy = append(busy, interval{a.SentNS, a.DoneNS})
	}
	axis := newTimeAxis(points, busy, edge, width-edge)
	l.Bands = newFaultSpans(e.Faults, axis, width)
	top := float64(4 + len(l.Bands)*bandLine)
	l.Top = pixels(top)
	for i, g := range groups {
		l.Lanes = append(l.Lanes, newLane(g, axis, top+float64(i*laneHeight), width))
	}
	l.Bottom = pixels(top + float64(len(groups)*laneHeight))
	l.Height = l.Bottom + 34
	l.Ticks, l.Breaks = axis.ticks(84), axis.breaks(84)
	return l
}

// operations groups the attempts by operation, in the order of first sending.
func (e example) operations() [][]attempt {
	var out [][]attempt
	place := map[int64]int{}
	for _, a := range e.Attempts {
		i, ok := place[a.Op]
		if !ok {
			i = len(out)
			place[a.Op] = i
			out = append(out, nil)
		}
		out[i] = append(out[i], a)
	}
	return out
}

// newFaultSpans gives each fault a line of its own for its title, so that titles do not cover each other. A title stays inside the drawing: it starts at the
// band's left edge, or ends at the right edge of the drawing.
func newFaultSpans(faults []span, axis timeAxis, width float64) (bands []faultSpan) {
	for i, f := range faults[:min(len(faults), mostBands)] {
		x0, x1 := axis.at(f.FromNS), axis.at(f.UntilNS)
		title := cutMiddle("fault "+f.Title(), int((width-8)/glyphWidth))
		b := faultSpan{X: pixels(x0), W: pixels(max(x1-x0, 2)), TitleX: pixels(x0 + 2), TitleY: pixels(12 + i*bandLine), Anchor: "start", Title: title}
		if x0+textWidth(title) > width-4 {
			b.TitleX, b.Anchor = pixels(width-4), "end"
		}
		bands = append(bands, b)
	}
	return bands
}

// newLane places the boxes first, since a label may use the room up to its neighbours.
func newLane(attempts []attempt, axis timeAxis, y, width float64) lane {
	first := attempts[0]
	l := lane{Y: pixels(y), LineY: pixels(y + boxTop + boxHeight/2), Title: laneTitle(first, width-8)}
	for _, a := range attempts {
		// A box stays visible, and its border inside the drawing, however short the request was.
		x0, x1, due := axis.at(a.SentNS), axis.at(a.DoneNS), axis.at(a.IntendedNS)
		l.Boxes = append(l.Boxes, box{
			X: pixels(x0), Y: pixels(y + boxTop), W: pixels(max(x1-x0, 4)), H: boxHeight, End: pixels(width - edge),
			Due: pixels(due), DueY: pixels(y + boxTop), Waited: x0-due > 3,
			Class: a.Class, Cited: a.Cited, Lost: a.Outcome == history.Lost,
			TextY: pixels(y + boxTop + boxHeight - 7), Tip: a.sentence(), right: max(x1, x0+4),
		})
	}
	for i := range l.Boxes {
		free := [2]float64{0, width}
		if i > 0 {
			free[0] = l.Boxes[i-1].labelEnd()
		}
		if i < len(l.Boxes)-1 {
			free[1] = float64(l.Boxes[i+1].X)
		}
		l.Boxes[i].label(attempts[i], len(attempts) > 1, free)
	}
	return l
}

// laneTitle names the operation, its replica and its endpoint, as far as there is room: the table has the rest.
func laneTitle(a attempt, room float64) string {
	title := a.Words.Request + " " + strconv.FormatInt(a.Op, 10) + " to replica " + strconv.Itoa(a.Replica)
	if full := title + ": " + a.Operation.Method + " " + a.Operation.Path; !a.Words.Consumer && textWidth(full) <= room {
		return full
	}
	return cutMiddle(title, int(room/glyphWidth))
}

// labelEnd is where the box ends, with a label to its right.
func (b *box) labelEnd() float64 {
	if b.Text == "" || b.Anchor != "start" {
		return b.right
	}
	return max(b.right, float64(b.TextX)+textWidth(b.Text))
}

// label puts the text inside its box where it fits, else to the right or left of it. Where there is no room at all it is left out: the table has it.
func (b *box) label(a attempt, several bool, free [2]float64) {
	text := a.Label
	if several {
		text = "#" + strconv.Itoa(a.N) + " " + text
	}
	for _, t := range []string{text, "#" + strconv.Itoa(a.N)} {
		need := textWidth(t) + 8
		b.Text, b.Anchor = t, "start"
		switch {
		case float64(b.W) >= need:
			b.TextX, b.Inside = b.X+5, true
			return
		case free[1]-b.right >= need:
			b.TextX = pixels(b.right + 5)
			return
		case float64(b.X)-free[0] >= need:
			b.TextX, b.Anchor = b.X-5, "end"
			return
		}
	}
	b.Text = ""
}

// sentence is one attempt in a sentence, for the text alternative.
func (a attempt) sentence() string {
	s := "op " + strconv.FormatInt(a.Op, 10) + " attempt " + strconv.Itoa(a.N) + " sent at " + millis(a.SentNS) + " ms"
	if a.Outcome == history.Returned {
		return s + ", done at " + millis(a.DoneNS) + " ms: " + a.Label
	}
	return s + ", given up at " + millis(a.DoneNS) + " ms: " + a.Label
}

// Alternative is the drawing in words.
func (e example) Alternative() string {
	var parts []string
	for _, a := range e.Attempts {
		parts = append(parts, a.sentence())
	}
	for _, f := range e.Faults {
		parts = append(parts, "fault "+f.Title()+" "+f.interval())
	}
	return cutCounted("The operations of this counterexample on a time axis. "+sentence(". ", parts...)+".", longest)
}

// classKey is one entry of the legend.
type classKey struct{ Class, Text string }

// classTexts is the legend of the lanes, in order.
var classTexts = []classKey{
	{"fresh", "executed"},
	{"done", "success: executed, or the stored answer"},
	{"replay", "replayed: the stored answer"},
	{"conflict", "refused because of the key"},
	{"refused", "refused"},
	{"failed", "failed (5xx)"},
	{"lost", "no answer: it may still be executed"},
	{"unsent", "not sent"},
	{"other", "an answer that the contract does not define"},
}

// Classes is the legend of the classes that occur.
func (e example) Classes() []classKey {
	var out []classKey
	for _, k := range classTexts {
		if slices.ContainsFunc(e.Attempts, func(a attempt) bool { return a.Class == k.Class }) {
			out = append(out, classKey{k.Class, settlementOf(e.Words.Consumer, k.Class, k.Text)})
		}
	}
	return out
}

// hasBreaks says that either drawing has a stretch that is shorter than it should be.
func hasBreaks(e example) bool { return len(newLanes(e, wideWidth).Breaks) > 0 }

// Anchor keeps a label near an edge inside the drawing.
func (l lanes) Anchor(x pixels) string {
	switch {
	case x < 30:
		return "start"
	case x > l.Width-30:
		return "end"
	}
	return "middle"
}
