package html

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/contract"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
	"github.com/idemstorm/idemstorm/reports/wording"
)

//go:embed templates
var templates embed.FS

// pages are parsed when the first one is written, since most processes of a run write none.
var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("pages").Funcs(pageFuncs).ParseFS(templates, "templates/*.gohtml"))
})

var pageFuncs = template.FuncMap{
	"glyph":       func(s result.Status) string { return wording.Glyphs[s] },
	"statusword":  func(s result.Status) string { return wording.StatusWords[s] },
	"statusclass": func(s result.Status) string { return strings.ReplaceAll(s.String(), " ", "") },
	"gatevalue":   model.GateValue, "gateinterval": model.GateInterval, "gatelimit": model.GateLimit,
	"duration": wording.Duration, "millis": wording.Millis, "count": wording.Count, "count64": func(n int) string { return wording.Count(int64(n)) },
	"crashtext": model.CrashText, "leftbehind": model.LeftBehind, "capital": wording.Capitalize, "times": wording.CountOf, "started": model.FormatStartTime, "most": model.FormatMax,
	"looked": model.CountText, "lastlines": wording.LastLines, "remark": model.FindingNote,
	"wordsof": contract.WordsOf, "delivered": model.IsDelivered, "settled": model.SettlementWord, "settlement": model.SettlementOf,
	"offer": model.OfferText, "splitledger": model.SplitLedger, "accountstatus": accountStatus, "entrywhy": model.EntryWhy, "stagenames": model.StageNames,
	"errorcount": model.ErrorCount, "outsidefaults": model.ErrorsOutsideFaults,
	"commit": model.CommitText, "where": model.WhereToRun, "isolation": model.Isolation, "unusual": model.NetworkLines,
	"whywarning": func() string { return model.WhyWarning },
	"quotes":     func(text string) []string { return strings.Split(text, "`") }, "odd": func(i int) bool { return i%2 == 1 },
	"username": model.UserName, "kindclass": kindClass, "rowstatus": model.RowStatus, "rowglyph": model.RowSymbol,
	"plural":     func(n int64) string { return wording.Plural(n-1, "more counterexample", "more counterexamples") },
	"minus":      func(a, b model.Pixels) model.Pixels { return a - b },
	"long":       func(s string) bool { return len(s) > 48 }, // a cell that must wrap
	"words":      wording.ShellWords,
	"sent":       model.NewSentRequest,
	"noise":      model.NoiseNote,
	"trendglyph": func(t verdict.Trend) string { return model.TrendGlyphs[t] },
	"trendclass": trendClass,
	// Counterexamples and schedules are drawn twice: for wide windows, and for small ones.
	"hasbreaks":   hasBreaks,
	"widelanes":   func(e model.Example) lanes { return NewLanes(e, WideWidth) },
	"narrowlanes": func(e model.Example) lanes { return NewLanes(e, NarrowWidth) },
	"widesteps":   func(s *model.ScheduleView) ScheduleDrawing { return NewScheduleDrawing(s, WideWidth) },
	"narrowsteps": func(s *model.ScheduleView) ScheduleDrawing { return NewScheduleDrawing(s, NarrowWidth) },
	// Percentiles that the summary lacks are not known.
	"quantiles": func(s stats.Summary) (out []stats.Quantile) {
		for _, q := range model.ShownQuantiles {
			out = append(out, model.Quantile(s, q))
		}
		return out
	},
	// Templates add coordinates and plain numbers alike.
	"plus": func(a model.Pixels, b any) (model.Pixels, error) {
		switch b := b.(type) {
		case model.Pixels:
			return a + b, nil
		case int:
			return a + model.Pixels(b), nil
		}
		return 0, fmt.Errorf("plus: a %T", b)
	},
	// A template hands several values to another by name.
	"dict": func(pairs ...any) (map[string]any, error) {
		out := map[string]any{}
		for pair := range slices.Chunk(pairs, 2) {
			name, ok := pair[0].(string)
			if !ok || len(pair) != 2 {
				return nil, errors.New("dict: names and values must alternate")
			}
			out[name] = pair[1]
		}
		return out, nil
	},
}

// Stylesheet is the page's only style, and the policy names its hash.
var Stylesheet = func() template.CSS {
	b, err := templates.ReadFile("templates/style.css")
	if err != nil {
		panic(err) // it is embedded
	}
	return template.CSS(b)
}()

// Script is the only one of a page. It adds the button that copies a command, and a page is complete without it.
//
//go:embed templates/copy.js
var Script template.JS

// PageHead is the head of every page.
type PageHead struct {
	Title  string
	Style  template.CSS
	Script template.JS
	Policy string // content security policy: nothing but this style, this script and data: images
	Parent string // the page of the suite or test that this one belongs to; "" for none
}

// OfTest reports whether the page is that of a stage. The report of its test has the command that repeats a finding.
func (h PageHead) OfTest() bool { return path.Base(h.Parent) == model.HTMLFile }

// NewPageHead allows the one style and the one script by their hashes, so that injected markup could not even be styled.
func NewPageHead(title string, style template.CSS) PageHead {
	source := func(text string) string {
		hash := sha256.Sum256([]byte(text))
		return "'sha256-" + base64.StdEncoding.EncodeToString(hash[:]) + "'"
	}
	return PageHead{
		Title: title, Style: style, Script: Script,
		Policy: "default-src 'none'; style-src " + source(string(style)) + "; script-src " + source(string(Script)) +
			"; img-src data:; base-uri 'none'; form-action 'none'",
	}
}

// reportPage is the model of report.html.
type reportPage struct {
	PageHead
	Run      verdict.Run
	Words    contract.Words
	First    pageHeader
	Findings []findingView // all that were judged
	Unjudged []model.LeftOutGroup
	Curves   []curve
	Timeline *timeline
	Losses   *model.LossTable
	Faults   []model.FaultRow
	Checks   []model.FaultCheck

	Series, Rare []stats.Summary // of the latency table: the important ones, and the rest
	Clipped      int64           // latencies that the histograms could not hold
	Endpoints    []endpointRow
	Failures     model.FailureTable
	Baseline     *model.BaselineTable
}

// findingView is a finding with what it means.
type findingView struct {
	verdict.Finding
	Meaning string
}

// WriteHTML writes the report of one run as one self-contained page.
func WriteHTML(w io.Writer, run verdict.Run) error { return WriteWithBaseline(w, run, nil) }

// WriteWithBaseline is WriteHTML with the differences from a baseline, if that has the scenario.
func WriteWithBaseline(w io.Writer, run verdict.Run, b *model.Baseline) error {
	r := model.EscapeRun(run)
	first := newPageHeader(r)
	p := reportPage{
		PageHead: NewPageHead(strings.ToUpper(first.Word)+": "+r.Scenario+", seed "+fmt.Sprint(r.Seed)+" – Idemstorm", Stylesheet),
		Words:    contract.WordsOf(r.Consumer),
		Run:      r, First: first, Curves: curves(r), Timeline: NewTimeline(r), Losses: model.NewLossTable(r.Verdict.Losses, model.MostLostHTML),
		Unjudged: model.NotJudged(r), Faults: model.FaultRows(r), Checks: model.FaultInvariants(r), Failures: model.NewFailureTable(r),
	}
	if p.Parent = r.Parent; p.OfTest() {
		p.First.Reproduce = ""
	}
	if own := b.Of(run.Scenario); own != nil {
		p.Baseline = new(model.NewBaselineTable(*own))
		p.Timeline.compareWith(own.Runs[0].A.Run)
	}
	for _, s := range r.Latency {
		p.Clipped += s.Clipped
		// The response times of all requests, of those that executed or were replayed, and series with a limit come first.
		important := s.Kind == stats.Response && (s.Group == stats.All || strings.HasSuffix(s.Group, " fresh") || strings.HasSuffix(s.Group, " replay"))
		if important || len(model.Limits(s, r.Verdict.Gates)) > 0 {
			p.Series = append(p.Series, s)
		} else {
			p.Rare = append(p.Rare, s)
		}
	}
	if len(r.Endpoints) > 1 {
		p.Endpoints = endpointRows(r)
	}
	for _, f := range model.SortFindings(model.Judged(r.Verdict.Findings)) {
		p.Findings = append(p.Findings, findingView{Finding: f, Meaning: model.MeaningOf(r, f.Invariant)})
	}
	if err := pages().ExecuteTemplate(w, "report", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
