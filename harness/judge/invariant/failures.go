package invariant

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/idemstorm/idemstorm/harness/facts/history"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

const (
	mostTexts      = 10   // of one status; the rest share a row
	longestFailure = 200  // bytes
	readOfBody     = 4096 // bytes
	otherTexts     = "(other texts)"
)

// failures groups the attempts without a success by their status and text. The zero value is empty and ready.
type failures struct {
	kinds map[failureKind]*failureTexts
}

type failureKind struct {
	ended, cause string
	status       int
	isError      bool
}

// failureTexts are the rows of one kind, by the pattern of their texts.
type failureTexts struct {
	rows     map[string]*verdict.Failure
	lastBody []byte // most bodies are the same as the one before
	lastRow  *verdict.Failure
}

func (f *failures) add(a *history.Attempt, ended string, isError bool) {
	kind := failureKind{ended, a.Cause, a.Status, isError}
	texts := f.kinds[kind]
	if texts == nil {
		if f.kinds == nil {
			f.kinds = map[failureKind]*failureTexts{}
		}
		texts = &failureTexts{rows: map[string]*verdict.Failure{}}
		f.kinds[kind] = texts
	}
	row := texts.rowOf(a.Body[:min(len(a.Body), readOfBody)])
	if row.Count == 0 {
		row.Ended, row.Cause, row.Status, row.Error, row.FirstNS = ended, a.Cause, a.Status, isError, a.DoneNS
	}
	row.Count++
	row.FirstNS, row.LastNS = min(row.FirstNS, a.DoneNS), max(row.LastNS, a.DoneNS)
}

// rowOf finds or adds the row of a body. A row shows its text whole while all its bodies have the same.
func (t *failureTexts) rowOf(body []byte) *verdict.Failure {
	if t.lastRow != nil && bytes.Equal(body, t.lastBody) {
		return t.lastRow
	}
	text := textOf(body)
	pattern := cutFailure(withoutNumbers(text))
	if t.rows[pattern] == nil && len(t.rows) >= mostTexts {
		text, pattern = otherTexts, otherTexts
	}
	switch row := t.rows[pattern]; {
	case row == nil:
		t.rows[pattern] = &verdict.Failure{Text: cutFailure(text)}
	case row.Text != cutFailure(text):
		row.Text = pattern
	}
	t.lastBody, t.lastRow = append(t.lastBody[:0], body...), t.rows[pattern]
	return t.lastRow
}

// table lists the errors first, and the frequent before the rare.
func (f *failures) table() (list []verdict.Failure) {
	for _, texts := range f.kinds {
		for _, row := range texts.rows {
			list = append(list, *row)
		}
	}
	slices.SortFunc(list, func(a, b verdict.Failure) int {
		return cmp.Or(
			cmp.Compare(ones(b.Error), ones(a.Error)), cmp.Compare(b.Count, a.Count), cmp.Compare(a.FirstNS, b.FirstNS),
			cmp.Compare(a.Status, b.Status), cmp.Compare(a.Ended+a.Cause+a.Text, b.Ended+b.Cause+b.Text),
		)
	})
	return list
}

var pageTitle = regexp.MustCompile(`(?is)^\s*<.*?<title[^>]*>(.*?)</title>`)

// textOf is a body in one line. An HTML page begins with markup, so its title stands for it.
func textOf(body []byte) string {
	if title := pageTitle.FindSubmatch(body); title != nil {
		body = title[1]
	}
	return strings.Join(strings.Fields(strings.ToValidUTF8(string(body), "?")), " ")
}

// withoutNumbers leaves out each word with a digit: ids, keys and times differ from answer to answer.
func withoutNumbers(text string) string {
	var b strings.Builder
	endsWord := func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) && r != '-' && r != '_' }
	for text != "" {
		n := strings.IndexFunc(text, endsWord)
		if n < 0 {
			n = len(text)
		}
		n = max(n, 1)
		if strings.ContainsAny(text[:n], "0123456789") {
			b.WriteString("…")
		} else {
			b.WriteString(text[:n])
		}
		text = text[n:]
	}
	return b.String()
}

func cutFailure(text string) string {
	if len(text) <= longestFailure {
		return text
	}
	return strings.ToValidUTF8(text[:longestFailure], "") + "…"
}
