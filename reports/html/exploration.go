package html

import (
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/schedule"
	"github.com/idemstorm/idemstorm/reports/model"
)

// ExplorationFile is the whole result of an exploration, which its report can be made from again.
const ExplorationFile = "result.json"

// explorationPage is the model of the report on an exploration of interleavings.
type explorationPage struct {
	PageHead
	Lead     model.Lead
	Result   schedule.Result
	Schedule *model.ScheduleView
	Serial   bool     // the requests are judged by their serial behaviour
	Open     []string // why the result is no claim about every order
}

// WriteExplorationHTML writes the report of an exploration as one self-contained page.
func WriteExplorationHTML(w io.Writer, result schedule.Result) error {
	r := model.EscapeResult(result)
	p := explorationPage{Lead: model.ExplorationLead(r), Result: r, Open: slices.Clone(r.Open)}
	p.Serial = slices.ContainsFunc(r.Outcomes, func(c schedule.OutcomeCount) bool { return c.Outcome.Serial != nil })
	if !r.Complete && r.Violating > 0 {
		p.Open = append(p.Open, "the search stopped at the first violation; with --all it continues and counts every outcome")
	}
	if r.Likeliest {
		p.Open = append(p.Open, "the other orders belong to the stage all-orders")
	} else if r.Preemptions != schedule.Unbounded && r.Next == nil {
		p.Open = append(p.Open, fmt.Sprintf("schedules with more than %d preemptions were not tested; --preemptions -1 tests all", r.Preemptions))
	}
	p.PageHead = NewPageHead(strings.ToUpper(p.Lead.Word)+": "+r.Name+" – Idemstorm", Stylesheet)
	p.Parent = r.Parent
	if r.Schedule != nil {
		p.Schedule = model.NewScheduleView(r.Schedule)
	}
	if err := pages().ExecuteTemplate(w, "exploration", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
