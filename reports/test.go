package reports

import (
	"errors"
	"io"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/junit"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Combined is the result of `idemstorm test`, with the methods that show it. See combined.Result.
type Combined combined.Result

// Result is the same result without these methods.
func (c Combined) Result() combined.Result { return combined.Result(c) }

// Exit is the exit code, which package combined decides.
func (c Combined) Exit() int { return c.Result().Judge().Exit }

// Save writes report.html, junit.xml, results.sarif and summary.md into a folder that exists.
func (c Combined) Save(dir string) error {
	if len(c.Routes) > 0 {
		v := model.NewRoutes(c.Result(), dir)
		return errors.Join(
			save(dir, model.HTMLFile, v, html.WriteRoutes), save(dir, model.JUnitFile, v, junit.WriteRoutes), save(dir, model.MarkdownFile, v, markdown.WriteRoutes), save(dir, SARIFFile, v, sarif.WriteRoutes),
		)
	}
	v := model.NewTest(c.Result(), dir, "")
	return errors.Join(
		save(dir, model.HTMLFile, v, html.WriteTest), save(dir, model.JUnitFile, v, junit.WriteTest), save(dir, model.MarkdownFile, v, markdown.WriteTest), save(dir, SARIFFile, v, sarif.WriteTest),
	)
}

// StagePages has the facts of the stages whose pages are written.
type StagePages map[[3]any]bool

// SaveNew writes the pages of the stages that have ended since the last call.
func (written StagePages) SaveNew(dir string, c Combined) error {
	var errs []error
	for _, s := range c.Stages {
		if facts := [3]any{s.Orders, s.Crashes, s.Run}; !written[facts] {
			err := c.SaveStage(dir, s)
			errs, written[facts] = append(errs, err), err == nil
		}
	}
	return errors.Join(errs...)
}

// SaveStage writes the page of a stage, if that has more to show than its row. dir is the folder of the test.
func (c Combined) SaveStage(dir string, s combined.Stage) error {
	folder := s.Name
	if i := slices.IndexFunc(c.Routes, func(r combined.Route) bool { return r.Name == s.Route }); i >= 0 {
		folder = path.Join(c.Routes[i].Folder, s.Name)
	}
	parent := strings.Repeat("../", strings.Count(folder, "/")+1) + model.HTMLFile
	switch dir = filepath.Join(dir, folder); {
	case !model.HasPage(s):
		return nil
	case s.Orders != nil:
		orders := *s.Orders
		orders.Parent = parent
		return SaveExplorationHTML(dir, orders)
	case s.Crashes != nil:
		crashes := *s.Crashes
		crashes.Parent = parent
		return SaveCrashHTML(dir, crashes)
	}
	run := *s.Run
	run.Parent, run.Origin = parent, c.Origin
	return SaveAll(dir, run)
}

// save writes a view in one format.
func save[V any](dir, file string, v V, write func(io.Writer, V) error) error {
	return atomicfile.Write(filepath.Join(dir, file), func(w io.Writer) error { return write(w, v) })
}

// Alerts are the findings, the accepted ones too.
func (c Combined) Alerts() []model.Alert {
	if len(c.Routes) > 0 {
		return model.NewRoutes(c.Result(), model.UnknownDir).Alerts()
	}
	return c.view().Alerts()
}

func (c Combined) view() model.Test { return model.NewTest(c.Result(), model.UnknownDir, "") }

// WriteLastStage writes the result of the newest stage in one line. For a test of several routes, that line says how
// the route of the stage stands.
func (c Combined) WriteLastStage(w io.Writer, t terminal.Terminal) error {
	return terminal.WriteLastStage(w, t, c.Result())
}

// TierLine says in one line how the routes have done in a tier. It is "" if the tier had nothing to run.
func (c Combined) TierLine(t combined.Tier) string { return model.TierLine(c.Result(), t) }

// WriteRejudged writes the stages and the summary of a test that was judged again from its folder. notes come first.
func (c Combined) WriteRejudged(w io.Writer, t terminal.Terminal, dir string, notes []string) error {
	return terminal.WriteRejudged(w, t, c.Result(), dir, notes)
}

// WriteSummary writes what follows the lines of the stages. It leaves the least important parts to the page at report.
func (c Combined) WriteSummary(w io.Writer, t terminal.Terminal, report string) error {
	return terminal.WriteTest(w, t, c.Result(), report, false)
}

// WriteVerdict is WriteSummary for a reader who has seen no stages. It names the routes instead of stages and checks.
func (c Combined) WriteVerdict(w io.Writer, t terminal.Terminal, report string) error {
	return terminal.WriteTest(w, t, c.Result(), report, true)
}
