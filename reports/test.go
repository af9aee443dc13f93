package reports

import (
	"errors"
	"io"
	"path/filepath"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/atomicfile"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/judge/combined"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/reports/junit"
	"github.com/idemstorm/idemstorm/reports/markdown"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/sarif"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

// Combined is the result of `idemstorm test`, with the methods that show it. See combined.Result.
type Combined struct {
	Name, Target string // of the service, and its target file
	Budget, Took time.Duration
	Stages       []Stage
	Accept       []target.Accepted
	Consumer     bool // the operations are messages
	Network      verdict.Network
	Untested     []string // endpoints
	Depth        combined.Depth

	Request             string // the tested one
	Routes              []combined.Route
	MayRepeat, Declined []string // names of routes
	Guessed             string   // about the schema

	renamed       map[string]string
	inOtherShards int
	pending       []string
}

// Stage is one part of a Combined.
type Stage combined.Stage

// NewCombined prepares a result to be shown.
func NewCombined(r combined.Result) Combined {
	c := Combined{Name: r.Name, Target: r.Target, Budget: r.Budget, Took: r.Took, Accept: r.Accept, Consumer: r.Consumer, Network: r.Network}
	c.Untested, c.Depth, c.Request = r.Untested, r.Depth, r.Request
	c.Routes, c.MayRepeat, c.Declined, c.Guessed = r.Routes, r.MayRepeat, r.Declined, r.Guessed
	c.renamed, c.inOtherShards, c.pending = r.Renamed, r.InOtherShards, r.Pending
	for _, s := range r.Stages {
		c.Stages = append(c.Stages, Stage(s))
	}
	return c
}

// Result is what NewCombined was given.
func (c Combined) Result() combined.Result {
	r := combined.Result{Name: c.Name, Target: c.Target, Budget: c.Budget, Took: c.Took, Accept: c.Accept, Consumer: c.Consumer, Network: c.Network}
	r.Untested, r.Depth, r.Request = c.Untested, c.Depth, c.Request
	r.Routes, r.MayRepeat, r.Declined, r.Guessed = c.Routes, c.MayRepeat, c.Declined, c.Guessed
	r.Renamed, r.InOtherShards, r.Pending = c.renamed, c.inOtherShards, c.pending
	for _, s := range c.Stages {
		r.Stages = append(r.Stages, combined.Stage(s))
	}
	return r
}

// Exit is the exit code, which package combined decides.
func (c Combined) Exit() int { return c.Result().Judge().Exit }

// Exit is the exit code of this stage by itself, which package combined decides.
func (s Stage) Exit(accepted []target.Accepted) int { return combined.Stage(s).Exit(accepted) }

// Activity says in the reader's words what the stage tries.
func (s Stage) Activity() string { return model.ActivityOf(s.Name) }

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
