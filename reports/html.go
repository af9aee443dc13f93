package reports

import (
	"crypto/sha256"
	"embed"
	"encoding/base64"
	"errors"
	"fmt"
	"html/template"
	"io"
	"slices"
	"strings"
	"sync"

	"github.com/idemstorm/idemstorm/harness/contract"
	"github.com/idemstorm/idemstorm/harness/stats"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

//go:embed templates
var templates embed.FS

// pages are parsed when the first one is written, since most processes of a run write none.
var pages = sync.OnceValue(func() *template.Template {
	return template.Must(template.New("pages").Funcs(pageFuncs).ParseFS(templates, "templates/*.gohtml"))
})

var pageFuncs = template.FuncMap{
	"glyph":       func(s verdict.Status) string { return glyphs[s] },
	"statusword":  func(s verdict.Status) string { return statusWords[s] },
	"statusclass": func(s verdict.Status) string { return strings.ReplaceAll(s.String(), " ", "") },
	"gatevalue":   gateValue, "gateinterval": gateInterval,
	"duration": duration, "millis": millis, "count": count, "count64": func(n int) string { return count(int64(n)) },
	"crashtext": crashText, "leftbehind": leftBehind, "capital": capitalize, "times": countOf, "started": formatStartTime, "most": formatMax,
	"looked": countText, "lastlines": lastLines, "remark": findingNote,
	"wordsof": contract.WordsOf, "delivered": isDelivered, "settled": settlementWord, "settlement": settlementOf,
	"offer": offerText, "splitledger": splitLedger, "accountstatus": accountStatus, "entrywhy": entryWhy, "stagenames": stageNames,
	"quotes": func(text string) []string { return strings.Split(text, "`") }, "odd": func(i int) bool { return i%2 == 1 },
	"username": userName, "kindclass": kindClass, "rowstatus": rowStatus, "rowglyph": rowSymbol,
	"plural":     func(n int64) string { return plural(n-1, "more counterexample", "more counterexamples") },
	"minus":      func(a, b pixels) pixels { return a - b },
	"long":       func(s string) bool { return len(s) > 48 }, // a cell that must wrap
	"words":      shellWords,
	"noise":      noiseNote,
	"trendglyph": func(t verdict.Trend) string { return trendGlyphs[t] },
	"trendclass": trendClass,
	// Counterexamples and schedules are drawn twice: for wide windows, and for small ones.
	"hasbreaks":   hasBreaks,
	"widelanes":   func(e example) lanes { return newLanes(e, wideWidth) },
	"narrowlanes": func(e example) lanes { return newLanes(e, narrowWidth) },
	"widesteps":   func(s *scheduleView) scheduleDrawing { return newScheduleDrawing(s, wideWidth) },
	"narrowsteps": func(s *scheduleView) scheduleDrawing { return newScheduleDrawing(s, narrowWidth) },
	// Percentiles that the summary lacks are not known.
	"quantiles": func(s stats.Summary) (out []stats.Quantile) {
		for _, q := range shownQuantiles {
			out = append(out, quantile(s, q))
		}
		return out
	},
	// Templates add coordinates and plain numbers alike.
	"plus": func(a pixels, b any) (pixels, error) {
		switch b := b.(type) {
		case pixels:
			return a + b, nil
		case int:
			return a + pixels(b), nil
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

// countOf is plural for the numbers of templates.
func countOf(n any, one, many string) string {
	if n, ok := n.(int); ok {
		return plural(int64(n), one, many)
	}
	return plural(n.(int64), one, many)
}

// stylesheet is the page's only style, and the policy names its hash.
var stylesheet = func() template.CSS {
	b, err := templates.ReadFile("templates/style.css")
	if err != nil {
		panic(err) // it is embedded
	}
	return template.CSS(b)
}()

// pageHead is the head of every page.
type pageHead struct {
	Title  string
	Style  template.CSS
	Policy string // content security policy: nothing but this style and data: images
}

// newPageHead allows the one style by its hash, so that injected markup could not even be styled.
func newPageHead(title string, style template.CSS) pageHead {
	hash := sha256.Sum256([]byte(style))
	return pageHead{
		Title: title, Style: style,
		Policy: "default-src 'none'; style-src 'sha256-" + base64.StdEncoding.EncodeToString(hash[:]) + "'; img-src data:; base-uri 'none'; form-action 'none'",
	}
}

// reportPage is the model of report.html.
type reportPage struct {
	pageHead
	Run      verdict.Run
	Words    contract.Words
	First    pageHeader
	Findings []findingView // all that were judged
	Unjudged []leftOutGroup
	Curves   []curve
	Timeline *timeline
	Losses   *lossTable
	Faults   []faultRow
	Checks   []faultCheck

	Series, Rare []stats.Summary // of the latency table: the important ones, and the rest
	Clipped      int64           // latencies that the histograms could not hold
	Endpoints    *endpointTable
}

// findingView is a finding with what it means.
type findingView struct {
	verdict.Finding
	Meaning string
}

// WriteHTML writes the report of one run as one self-contained page.
func WriteHTML(w io.Writer, run verdict.Run) error {
	r := escapeRun(run)
	first := newPageHeader(r)
	p := reportPage{
		pageHead: newPageHead(strings.ToUpper(first.Word)+": "+r.Scenario+", seed "+fmt.Sprint(r.Seed)+" – Idemstorm", stylesheet),
		Words:    contract.WordsOf(r.Consumer),
		Run:      r, First: first, Curves: curves(r), Timeline: newTimeline(r), Losses: newLossTable(r.Verdict.Losses, mostLostHTML),
		Unjudged: notJudged(r), Faults: faultRows(r), Checks: faultInvariants(r),
	}
	for _, s := range r.Latency {
		p.Clipped += s.Clipped
		// The response times of all requests, of those that executed or were replayed, and series with a limit come first.
		important := s.Kind == stats.Response && (s.Group == stats.All || strings.HasSuffix(s.Group, " fresh") || strings.HasSuffix(s.Group, " replay"))
		if important || len(limits(s, r.Verdict.Gates)) > 0 {
			p.Series = append(p.Series, s)
		} else {
			p.Rare = append(p.Rare, s)
		}
	}
	if len(r.Endpoints) > 1 {
		p.Endpoints = newEndpointTable(r)
	}
	for _, f := range sortFindings(judged(r.Verdict.Findings)) {
		p.Findings = append(p.Findings, findingView{Finding: f, Meaning: meaningOf(r, f.Invariant)})
	}
	if err := pages().ExecuteTemplate(w, "report", p); err != nil {
		return fmt.Errorf("write HTML report: %w", err)
	}
	return nil
}
