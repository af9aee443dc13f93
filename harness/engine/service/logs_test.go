package service

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func TestALogGivesTheLinesOfAMomentAndNoHalfLine(t *testing.T) {
	path := filepath.Join(t.TempDir(), "server.log")
	ix, text := &LogIndex{paths: []string{path}, sizes: make([][]logSize, 1)}, ""
	for second, more := range []string{"Error: old\ntok", "en\nError: duplicate\n at a\ntok", "en\nError: later\n"} {
		text += more
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		ix.measure(time.Duration(second) * time.Second)
	}
	for from, want := range map[time.Duration][]string{
		900 * time.Millisecond: {"Error: duplicate", " at a"}, 1500 * time.Millisecond: nil, 1900 * time.Millisecond: {"Error: later"},
	} {
		if got := ix.During(1, from, from+95*time.Millisecond); !slices.Equal(got, want) {
			t.Errorf("at %v: %q", from, got)
		}
	}
	if got := (LogMarks{{path, int64(len("Error: old\ntoken\nError: duplicate\n"))}}).Since(); len(got) != 3 || got[0] != " at a" {
		t.Errorf("an error before the mark is shown: %q", got)
	}
}

func TestLinesThatOnlyListRequestsExplainNothing(t *testing.T) {
	const log = "duplicate key\nINFO: 127.0.0.1:1 - \"POST /pay HTTP/1.1\" 500 Internal Server Error\n\x1b[0mPOST /pay \x1b[32m201\x1b[0m 3.1 ms - 9\n"
	if got := explaining(log); !slices.Equal(got, []string{"duplicate key"}) {
		t.Errorf("%q", got)
	}
}

func TestTheLinesOfALogBeginWithAnErrorThatFollowsItsTrace(t *testing.T) {
	const log = "  File \"app.py\", line 9, in save\n    return rows[name]\n           ^^^^\nKeyError: 'pen'\n"
	if got := explaining(log); !slices.Equal(got, []string{"KeyError: 'pen'"}) {
		t.Errorf("%q", got)
	}
}

func TestALogQuotesTheStatementThatFailed(t *testing.T) {
	const (
		look    = `query: SELECT id, last_error FROM jobs WHERE due < '10:00'`
		insert  = `query: INSERT INTO "orders" (key) VALUES ('a')`
		refused = "error: duplicate key"
		aborted = "Error: Failed query: update keys set state = 'failed'"
	)
	failed := []string{"INSERT INTO orders (key) VALUES ($1)"}
	for name, c := range map[string]struct{ log, failed, want []string }{
		"among others":            {[]string{look, insert, refused, "query: ROLLBACK", look}, failed, []string{insert, refused}},
		"after its error":         {[]string{look, refused, insert, look}, failed, []string{refused, insert}},
		"before a later error":    {[]string{insert, refused, " at a", " at b", aborted}, failed, []string{insert, refused, " at a"}},
		"none is known to fail":   {[]string{look, insert, refused, look}, nil, []string{refused}},
		"an error that quotes it": {[]string{look, aborted, look}, nil, []string{aborted}},
	} {
		if got := explaining(strings.Join(c.log, "\n"), c.failed...); !slices.Equal(got, c.want) {
			t.Errorf("%s: %q", name, got)
		}
	}
}
