package html

import (
	"slices"
	"strconv"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Widths of the two drawings that each chart has: the page shows the one that fits its window, so that text stays readable.
const (
	WideWidth   = 1080
	NarrowWidth = 350
)

const (
	MostLanes  = 16 // operations that are drawn; the table has all
	mostBands  = 6
	laneHeight = 54
	boxTop     = 22 // from the lane's top
	boxHeight  = 22
	bandLine   = 16 // height of one fault's title
	Edge       = 8  // left and right of the time axis
)

// lanes is the drawing of a counterexample: one lane an operation, time running to the right, a box from sent to done.
type lanes struct {
	Width, Height model.Pixels
	Top, Bottom   model.Pixels // of the time axis's area
	Ticks, Breaks []tick
	Bands         []faultSpan
	Lanes         []lane
	Undrawn       int // operations beyond mostLanes
}

type faultSpan struct {
	X, W, TitleX, TitleY model.Pixels
	Anchor, Title        string
}

type lane struct {
	Y, LineY model.Pixels
	Title    string
	Boxes    []box
}

type box struct {
	X, Y, W, H   model.Pixels
	Due, DueY    model.Pixels // where the intended mark stands
	Waited       bool         // it was sent visibly later than intended
	Class        string
	Cited, Lost  bool
	End          model.Pixels // where the open end of a lost attempt's arrow is
	Text, Anchor string
	Inside       bool // the text stands in the box
	TextX, TextY model.Pixels
	Tip          string
	right        float64
}

// NewLanes draws what fits the width.
func NewLanes(e model.Example, width float64) lanes {
	groups := operations(e)
	l := lanes{Width: model.Pixels(width)}
	if len(groups) > MostLanes {
		l.Undrawn = len(groups) - MostLanes
		groups = groups[:MostLanes]
	}
	// Faults have no part in the scale: a fault may last a thousand times longer than its effect on a request.
	var points []int64
	var busy []Interval
	for _, a := range slices.Concat(groups...) {
		points = append(points, a.IntendedNS, a.SentNS, a.DoneNS)
		busy = append(busy, Interval{a.SentNS, a.DoneNS})
	}
	axis := NewTimeAxis(points, busy, Edge, width-Edge)
	l.Bands = newFaultSpans(e.Faults, axis, width)
	top := float64(4 + len(l.Bands)*bandLine)
	l.Top = model.Pixels(top)
	for i, g := range groups {
		l.Lanes = append(l.Lanes, NewLane(g, axis, top+float64(i*laneHeight), width))
	}
	l.Bottom = model.Pixels(top + float64(len(groups)*laneHeight))
	l.Height = l.Bottom + 34
	l.Ticks, l.Breaks = axis.Ticks(84), axis.Breaks(84)
	return l
}

// operations groups the attempts by operation, in the order of first sending.
func operations(e model.Example) [][]model.Attempt {
	var out [][]model.Attempt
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
func newFaultSpans(faults []model.Span, axis timeAxis, width float64) (bands []faultSpan) {
	for i, f := range faults[:min(len(faults), mostBands)] {
		x0, x1 := axis.At(f.FromNS), axis.At(f.UntilNS)
		title := wording.CutMiddle("fault "+f.Title(), int((width-8)/glyphWidth))
		if fits := x0+TextWidth(title) <= width-4 || x1-TextWidth(title) >= 4; !fits && f.Listed { // the legend has the rest
			title, _, _ = strings.Cut(f.Title(), " ")
		}
		b := faultSpan{X: model.Pixels(x0), W: model.Pixels(max(x1-x0, 2)), TitleX: model.Pixels(x0 + 2), TitleY: model.Pixels(12 + i*bandLine), Anchor: "start", Title: title}
		if x0+TextWidth(title) > width-4 {
			b.TitleX, b.Anchor = model.Pixels(min(width-4, max(x1, TextWidth(title)+4))), "end"
		}
		bands = append(bands, b)
	}
	return bands
}

// NewLane places the boxes first, since a label may use the room up to its neighbours.
func NewLane(attempts []model.Attempt, axis timeAxis, y, width float64) lane {
	first := attempts[0]
	l := lane{Y: model.Pixels(y), LineY: model.Pixels(y + boxTop + boxHeight/2), Title: laneTitle(first, width-8)}
	for _, a := range attempts {
		// A box stays visible, and its border inside the drawing, however short the request was.
		x0, x1, due := axis.At(a.SentNS), axis.At(a.DoneNS), axis.At(a.IntendedNS)
		l.Boxes = append(l.Boxes, box{
			X: model.Pixels(x0), Y: model.Pixels(y + boxTop), W: model.Pixels(max(x1-x0, 4)), H: boxHeight, End: model.Pixels(width - Edge),
			Due: model.Pixels(due), DueY: model.Pixels(y + boxTop), Waited: x0-due > 3,
			Class: a.Class, Cited: a.Cited, Lost: a.Outcome == history.Lost,
			TextY: model.Pixels(y + boxTop + boxHeight - 7), Tip: a.Sentence(), right: max(x1, x0+4),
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
func laneTitle(a model.Attempt, room float64) string {
	title := a.Words.Request + " " + strconv.FormatInt(a.Op, 10) + " to replica " + strconv.Itoa(a.Replica)
	if full := title + ": " + a.Operation.Method + " " + a.Operation.Path; !a.Words.Consumer && TextWidth(full) <= room {
		return full
	}
	return wording.CutMiddle(title, int(room/glyphWidth))
}

// labelEnd is where the box ends, with a label to its right.
func (b *box) labelEnd() float64 {
	if b.Text == "" || b.Anchor != "start" {
		return b.right
	}
	return max(b.right, float64(b.TextX)+TextWidth(b.Text))
}

// label puts the text inside its box where it fits, else to the right or left of it. Where there is no room at all it is left out: the table has it.
func (b *box) label(a model.Attempt, several bool, free [2]float64) {
	text := a.Label
	if several {
		text = "#" + strconv.Itoa(a.N) + " " + text
	}
	for _, t := range []string{text, "#" + strconv.Itoa(a.N)} {
		need := TextWidth(t) + 8
		b.Text, b.Anchor = t, "start"
		switch {
		case float64(b.W) >= need:
			b.TextX, b.Inside = b.X+5, true
			return
		case free[1]-b.right >= need:
			b.TextX = model.Pixels(b.right + 5)
			return
		case float64(b.X)-free[0] >= need:
			b.TextX, b.Anchor = b.X-5, "end"
			return
		}
	}
	b.Text = ""
}

// hasBreaks says that either drawing has a stretch that is shorter than it should be.
func hasBreaks(e model.Example) bool { return len(NewLanes(e, WideWidth).Breaks) > 0 }

// Anchor keeps a label near an edge inside the drawing.
func (l lanes) Anchor(x model.Pixels) string {
	switch {
	case x < 30:
		return "start"
	case x > l.Width-30:
		return "end"
	}
	return "middle"
}
