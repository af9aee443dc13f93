package html

import (
	"fmt"
	"io"
	"net/url"
	"path"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/model"
)

// Entry is one run of an index: its directory as a slash-separated path from the index, and its result.
type Entry struct {
	Dir string
	Run verdict.Run
}

// indexPage is the model of index.html.
type indexPage struct {
	PageHead
	First    pageHeader
	Items    []indexItem
	Baseline *model.BaselineTable
}

type indexItem struct {
	Run          verdict.Run
	Lead         model.Lead
	Link         string
	Held, Judged int
}

// WriteIndex writes a page over several runs: the worst mistake of all, and a table with a link to each run.
func WriteIndex(w io.Writer, entries []Entry) error { return WriteIndexWithBaseline(w, entries, nil) }

// WriteIndexWithBaseline is WriteIndex with the differences from a baseline, which may be nil.
func WriteIndexWithBaseline(w io.Writer, entries []Entry, b *model.Baseline) error {
	var items []indexItem
	var runs []verdict.Run
	for _, e := range entries {
		item := newIndexItem(e)
		items, runs = append(items, item), append(runs, item.Run)
	}
	p := indexPage{First: newPageHeader(runs...), Items: items}
	if b != nil {
		p.Baseline = new(model.NewBaselineTable(*b))
	}
	p.PageHead = NewPageHead(fmt.Sprintf("%s: %s – Idemstorm", strings.ToUpper(p.First.Word), p.First.About), Stylesheet)
	if err := pages().ExecuteTemplate(w, "index", p); err != nil {
		return fmt.Errorf("write HTML index: %w", err)
	}
	return nil
}

// newIndexItem counts an inconclusive invariant as judged, but not as held.
func newIndexItem(e Entry) indexItem {
	r := model.EscapeRun(e.Run)
	link := url.URL{Path: path.Join(e.Dir, model.HTMLFile)}
	item := indexItem{Run: r, Lead: model.NewLead(r), Link: link.EscapedPath()}
	item.Held, item.Judged = r.Verdict.Passed()
	return item
}
