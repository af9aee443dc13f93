package html

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/charmbracelet/x/ansi"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Sizes of the drawing of a schedule.
const (
	lineHeight   = 16
	railWidth    = 26 // of a lane in the narrow drawing, which has its text beside all lanes
	gap          = 8  // between moments
	numberColumn = 34 // in a box of the wide drawing
	sqlRows      = 3  // of one statement in a box
	mostSQL      = 8  // statements of one step that are drawn; the table has all
	narrowBox    = 22
)

// ScheduleDrawing shows in which order the statements of several actors reached the database: one lane an actor, time running down.
// Wide, a statement stands in its lane; narrow, a lane is a rail with the step's number, and all text stands beside the rails.
type ScheduleDrawing struct {
	Width, Height model.Pixels
	Bands         []Rect // behind the moment that made it wrong
	LaneLines     []laneLine
	Stretches     []Rect // in which an actor waits inside the database
	Boxes         []stepBox
	Chips         []Rect // behind answers
	Labels        []TextLine
}

type Rect struct {
	X, Y, W, H model.Pixels
	Class      string
}

type laneLine struct{ X, FromX, Y1, Y2 model.Pixels }

type stepBox struct {
	Rect
	Tip     string
	Number  string
	NumberX model.Pixels
	NumberY model.Pixels
}

// TextLine is one line of text. Head begins it in bold.
type TextLine struct {
	X, Y       model.Pixels
	Anchor     string
	Class      string
	Head, Text string
}

// boxLine is one line of a box before it has its place; Right stands at the other edge.
type boxLine struct {
	Class, Head, Text, Right string
}

// scheduleLayout places the steps of a schedule from top to bottom.
type scheduleLayout struct {
	*ScheduleDrawing
	view    *model.ScheduleView
	wide    bool
	y       float64
	cursors []float64       // of each lane; a narrow drawing uses the first alone
	waits   map[int]float64 // where the wait of an actor began
	ends    map[int]float64 // where an actor got its answer
}

func NewScheduleDrawing(t *model.ScheduleView, width float64) ScheduleDrawing {
	d := ScheduleDrawing{Width: model.Pixels(width)}
	p := scheduleLayout{ScheduleDrawing: &d, view: t, wide: width > NarrowWidth, cursors: make([]float64, max(1, len(t.Actors))), waits: map[int]float64{}, ends: map[int]float64{}}

	// The names of the lanes; a narrow drawing has them beside the lanes.
	var starts []float64
	for actor, name := range t.Actors {
		p.y = 14
		x, end := p.boxX(actor), p.y+6
		if !p.wide {
			p.y += float64(lineHeight * actor)
			p.LaneLines = append(p.LaneLines, laneLine{X: model.Pixels(p.textX(0) - 4), FromX: model.Pixels(x + narrowBox/2), Y1: model.Pixels(p.y - 4), Y2: model.Pixels(p.y - 4)})
			x, end = p.textX(0), p.y-4
		}
		p.Labels = append(p.Labels, TextLine{X: model.Pixels(x), Y: model.Pixels(p.y), Head: wording.Cut(name, p.textWidth())})
		starts = append(starts, end)
	}
	p.y += 14

	first := 0 // of the folded steps before this one
	for i, v := range t.Steps {
		switch first = cmp.Or(first, v.Number); {
		case !v.Folded:
			p.step(v)
			first = 0
		case i+1 == len(t.Steps) || !t.Steps[i+1].Folded:
			p.folded(first, v.Number)
		}
	}
	for actor := range t.Actors {
		p.stopWaiting(actor, p.y)
		end, answered := p.ends[actor]
		if !answered {
			end = p.y
		}
		middle := model.Pixels(p.boxX(actor) + p.numberAt())
		d.LaneLines = append(d.LaneLines, laneLine{X: middle, FromX: middle, Y1: model.Pixels(starts[actor]), Y2: model.Pixels(end)})
	}
	d.Height = model.Pixels(p.y)
	return d
}

func (p *scheduleLayout) boxX(actor int) float64 {
	if p.wide {
		return float64(actor)*float64(p.Width)/float64(len(p.view.Actors)) + 6
	}
	return 2 + railWidth*float64(actor)
}

func (p *scheduleLayout) boxWidth() float64 {
	if p.wide {
		return float64(p.Width)/float64(len(p.view.Actors)) - 12
	}
	return narrowBox
}

func (p *scheduleLayout) textX(actor int) float64 {
	if p.wide {
		return p.boxX(actor) + numberColumn
	}
	return railWidth*float64(len(p.view.Actors)) + gap
}

// numberAt is where a box has its number and a lane its line, from the box's edge.
func (p *scheduleLayout) numberAt() float64 {
	if p.wide {
		return numberColumn/2 - 2
	}
	return narrowBox / 2
}

// wrap breaks text into lines that fit from textX on; what is too long is cut.
func (p *scheduleLayout) wrap(text string, lines int) []string {
	return wording.WrapLines(text, p.textWidth(), lines)
}

// textWidth is how many characters fit from textX on.
func (p *scheduleLayout) textWidth() int {
	if p.wide {
		return int((p.boxWidth() - numberColumn - 6) / glyphWidth)
	}
	return int((float64(p.Width) - p.textX(0) - 2) / glyphWidth)
}

// step draws the released step, then beside or below it the waits, endings and answers that followed.
func (p *scheduleLayout) step(v model.StepView) {
	bottom := p.box(v)
	for lane := range p.cursors {
		p.cursors[lane] = bottom + 4
	}
	for _, e := range v.Others() {
		p.addWaitEnd(e)
	}
	for actor := range p.view.Actors {
		if !slices.Contains(v.Waiting, actor) {
			p.stopWaiting(actor, bottom)
		} else if _, waits := p.waits[actor]; !waits {
			p.waits[actor] = bottom
		}
	}
	for _, w := range v.Waits {
		p.waiting(w)
	}
	for _, a := range v.Answers {
		p.answer(a)
	}
	p.y = slices.Max(p.cursors) + gap
}

// folded stands for steps that are not drawn.
func (p *scheduleLayout) folded(first, last int) {
	text := fmt.Sprintf("… steps %d to %d", first, last)
	if first == last {
		text = fmt.Sprintf("… step %d", first)
	}
	p.Labels = append(p.Labels, TextLine{X: model.Pixels(p.textX(0)), Y: model.Pixels(p.y + lineHeight/2), Class: "soft", Text: text})
	p.y += lineHeight + gap
}

func (p *scheduleLayout) box(v model.StepView) (bottom float64) {
	lines := p.lines(v)
	height := float64(lineHeight*len(lines) + 8)
	x, y := p.boxX(v.Actor), p.y
	class := wording.Sentence(" ", "step", string(v.Kind), model.StoreClass(v.Store))
	if v.Marked {
		class += " breaks"
		p.Bands = append(p.Bands, Rect{X: 0, Y: model.Pixels(y - 4), W: p.Width, H: model.Pixels(height + 8)})
	}
	tip := wording.Sentence(" · ", fmt.Sprintf("step %d, %s, connection %d", v.Number, v.Name, v.Conn), v.Statement(), strings.Join(v.Params, ", "), "→ "+v.Result())
	b := stepBox{Rect: Rect{X: model.Pixels(x), Y: model.Pixels(y), W: model.Pixels(p.boxWidth()), H: model.Pixels(height), Class: class}, Tip: tip, Number: strconv.Itoa(v.Number)}
	b.NumberX, b.NumberY = model.Pixels(x+p.numberAt()), model.Pixels(y+lineHeight)
	p.Boxes = append(p.Boxes, b)
	for i, l := range lines {
		at := model.Pixels(y + float64(lineHeight*(i+1)))
		p.Labels = append(p.Labels, TextLine{X: model.Pixels(p.textX(v.Actor)), Y: at, Class: l.Class, Head: l.Head, Text: l.Text})
		if l.Right != "" {
			p.Labels = append(p.Labels, TextLine{X: model.Pixels(p.textX(v.Actor) + float64(p.textWidth())*glyphWidth), Y: at, Anchor: "end", Class: "soft", Text: l.Right})
		}
	}
	return y + height
}

// lines are the text of a step: the actor's name if it does not stand above the lane, the statements and their results.
func (p *scheduleLayout) lines(v model.StepView) (out []boxLine) {
	if !p.wide {
		out = append(out, boxLine{Class: "soft", Text: wording.Cut(v.Name, p.textWidth())})
	}
	statements, inline := p.statements(v)
	out = append(out, statements...)
	for _, param := range v.Params {
		out = append(out, boxLine{Class: "soft", Text: wording.Cut(param, p.textWidth())})
	}
	if own := v.Own(); own != nil && (!inline || own.Bad) {
		for i, text := range p.wrap("→ "+v.Result(), 2) {
			l := boxLine{Class: "soft", Text: text}
			if own.Bad {
				l = boxLine{Class: "bad", Head: text}
			}
			if i > 0 {
				l.Text = "  " + wording.Cut(l.Text, p.textWidth()-2)
			}
			out = append(out, l)
		}
	}
	if place := v.Place(); place != "" && v.Kind != schedule.Commit {
		out = append(out, boxLine{Class: "soft", Text: wording.CutMiddle("at "+place, p.textWidth())})
	}
	if v.Again != "" {
		out = append(out, boxLine{Class: "soft", Text: wording.Cut(v.Again, p.textWidth())})
	}
	if v.Conflicts {
		out = append(out, boxLine{Class: "bad", Head: wording.Cut("! conflicts", p.textWidth())})
	}
	if v.Marked {
		out = append(out, boxLine{Class: "bad", Head: wording.Cut("✗ does the harm", p.textWidth())})
	}
	return out
}

// statements shows one statement in a few lines, and several in one line each. inline reports that each of those has its result beside it.
func (p *scheduleLayout) statements(v model.StepView) (out []boxLine, inline bool) {
	short := wording.ShortSQL(v.SQL)
	switch {
	case v.Kind == schedule.Commit:
		out = []boxLine{{Head: wording.Cut(v.CommitText(), p.textWidth())}}
		if len(short) > 0 {
			out = append(out, boxLine{Class: "soft", Text: wording.Cut(strings.Join(short, "; "), p.textWidth())})
		}
		return out, false
	case len(short) == 1:
		for i, text := range p.wrap(short[0], sqlRows) {
			l := boxLine{Text: text}
			if head := wording.HeadOf(short[0]); i == 0 && strings.HasPrefix(text, head) {
				l.Head, l.Text = head, text[len(head):]
			}
			out = append(out, l)
		}
		return out, false
	}
	own := v.Own()
	inline = own != nil && len(own.Tags) == len(short) && len(short) <= mostSQL
	for i, s := range short[:min(len(short), mostSQL)] {
		l := boxLine{}
		if inline {
			l.Right = wording.Cut(own.Tags[i], p.textWidth()/2)
		}
		text := wording.Cut(s, p.textWidth()-ansi.StringWidth(l.Right)-1)
		l.Head = wording.HeadOf(text)
		l.Text = text[len(l.Head):]
		out = append(out, l)
	}
	return out, inline
}

// reserveSpace takes room in an actor's lane under the box of the released step.
func (p *scheduleLayout) reserveSpace(actor int, height float64) (y float64) {
	if !p.wide {
		actor = 0
	}
	y = p.cursors[actor]
	p.cursors[actor] += height
	return y
}

// addWaitEnd draws the end of an earlier step that had waited for a lock.
func (p *scheduleLayout) addWaitEnd(e model.StepEnd) {
	text := "step " + strconv.Itoa(e.Number) + " goes on → " + e.Text
	if !p.wide {
		text = p.view.Actors[e.Actor] + ": " + text
	}
	lines := p.wrap(text, 2)
	height := float64(lineHeight*len(lines) + 8)
	y := p.reserveSpace(e.Actor, height+4)
	p.stopWaiting(e.Actor, y)
	p.Boxes = append(p.Boxes, stepBox{Rect: Rect{X: model.Pixels(p.boxX(e.Actor)), Y: model.Pixels(y), W: model.Pixels(p.boxWidth()), H: model.Pixels(height), Class: "step resumed"}, Tip: text})
	class := "soft"
	if e.Bad {
		class = "bad"
	}
	for i, l := range lines {
		p.Labels = append(p.Labels, TextLine{X: model.Pixels(p.textX(e.Actor)), Y: model.Pixels(y + float64(lineHeight*(i+1))), Class: class, Text: l})
	}
}

func (p *scheduleLayout) stopWaiting(actor int, y float64) {
	if from, waits := p.waits[actor]; waits {
		p.Stretches = append(p.Stretches, Rect{X: model.Pixels(p.boxX(actor)), Y: model.Pixels(from), W: model.Pixels(p.boxWidth()), H: model.Pixels(max(0, y-from))})
		delete(p.waits, actor)
	}
}

// waiting writes the actors that an actor waits for, in its lane where there is room.
func (p *scheduleLayout) waiting(w model.StepWait) {
	text := w.For
	if !p.wide {
		text = w.Name + " " + w.For
	}
	lines := p.wrap(text, 2)
	y := p.reserveSpace(w.Actor, float64(lineHeight*len(lines)+gap))
	longest := 0.0
	for i, line := range lines {
		p.Labels = append(p.Labels, TextLine{X: model.Pixels(p.textX(w.Actor)), Y: model.Pixels(y + float64(lineHeight*(i+1))), Head: line})
		longest = max(longest, TextWidth(line))
	}
	if p.wide {
		p.Chips = append(p.Chips, Rect{X: model.Pixels(p.textX(w.Actor) - gap), Y: model.Pixels(y + 2), W: model.Pixels(longest + 2*gap), H: model.Pixels(lineHeight*len(lines) + 4), Class: "plate"})
	}
}

// answer draws the answer to an actor, with which its lane ends.
func (p *scheduleLayout) answer(a model.StepAnswer) {
	x, text := p.boxX(a.Actor)+gap, a.Text
	y := p.reserveSpace(a.Actor, lineHeight+12)
	if !p.wide {
		p.Chips = append(p.Chips, Rect{X: model.Pixels(p.boxX(a.Actor)), Y: model.Pixels(y + 4), W: narrowBox, H: lineHeight + 4, Class: "box " + a.Class})
		x, text = p.textX(a.Actor), a.Name+": "+text
	}
	text = wording.Cut(text, p.textWidth())
	p.ends[a.Actor] = y + 4
	p.Chips = append(p.Chips, Rect{X: model.Pixels(x - gap), Y: model.Pixels(y + 4), W: model.Pixels(TextWidth(text) + 2*gap), H: lineHeight + 4, Class: "box " + a.Class})
	p.Labels = append(p.Labels, TextLine{X: model.Pixels(x), Y: model.Pixels(y + 2 + lineHeight), Class: "inbox " + a.Class, Head: text})
}
