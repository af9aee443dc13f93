package html

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// crashPage is the model of the report on crash points.
type crashPage struct {
	PageHead
	Lead     model.Lead
	Result   schedule.CrashResult
	Violated []schedule.CrashPoint
	Faults   []crashFault
	Steps    []crashStep
	Untried  int // the cells of the overview without a crash point
}

// crashFault is one row of the overview, with a cell for each step; a nil cell was not tested.
type crashFault struct {
	Name, Story string
	Cells       []*schedule.CrashPoint
}

// crashStep is one step with all faults that struck it.
type crashStep struct {
	Number    int
	Head      string // of the step's column
	Text      string
	Full      string
	Points    []schedule.CrashPoint
	Violating int
}

// WriteCrashHTML writes the report on crash points as one self-contained page.
func WriteCrashHTML(w io.Writer, result schedule.CrashResult) error {
	r := model.EscapeResult(result)
	r.Steps = model.OfAnyOperation(r.Steps)
	p := crashPage{Lead: model.CrashLead(r), Result: r}
	for i, step := range r.Steps {
		s := crashStep{Number: i + 1, Text: model.CrashText(step.Kind, step.SQL), Full: schedule.OneLine(step.SQL)}
		if short := wording.ShortSQL(step.SQL); step.Kind == schedule.Commit {
			s.Head = "its commit"
		} else if len(short) > 0 {
			s.Head, _, _ = strings.Cut(wording.HeadOf(short[0]), " ")
			if len(short) > 1 {
				s.Head += "; …"
			}
		}
		p.Steps = append(p.Steps, s)
	}
	for i, point := range r.Points {
		point.Story = model.FaultStory(r.Steps, point)
		violated := len(point.Outcome.Violated) > 0
		if violated {
			p.Violated = append(p.Violated, point)
		}
		row := slices.IndexFunc(p.Faults, func(f crashFault) bool { return f.Name == point.Fault })
		if row < 0 {
			row = len(p.Faults)
			p.Faults = append(p.Faults, crashFault{Name: point.Fault, Story: r.Points[i].Story, Cells: make([]*schedule.CrashPoint, len(r.Steps))})
		}
		if n := point.Step - 1; n >= 0 && n < len(p.Steps) {
			p.Faults[row].Cells[n] = &r.Points[i]
			s := &p.Steps[n]
			s.Points = append(s.Points, point)
			if violated {
				s.Violating++
			}
		}
	}
	for _, f := range p.Faults {
		p.Untried += len(slices.DeleteFunc(slices.Clone(f.Cells), func(c *schedule.CrashPoint) bool { return c != nil }))
	}
	p.PageHead = NewPageHead(strings.ToUpper(p.Lead.Word)+": "+r.Name+" – Idemstorm", Stylesheet)
	p.Parent = r.Parent
	if err := pages().ExecuteTemplate(w, "crashes", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
