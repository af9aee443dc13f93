//go:build live

// Package post_test reads the reports of real runs as somebody does who follows a link in CI.
package post_test

import (
	"encoding/json"
	"encoding/xml"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/andybalholm/cascadia"
	"golang.org/x/net/html"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

const targetFile = `version: 6
schema: {file: schema.sql}
start: {command: [node, server.js], downloads: false}
main: stamps
endpoints:
  stamps: {path: /stamps, body: {cents: 740}}
  parcels: {path: /parcels, body: {cents: 90}}
`

func project(t *testing.T) string {
	dir := cases.Install(t)
	must(t, os.WriteFile(filepath.Join(dir, "idemstorm.yaml"), []byte(targetFile), 0o644))
	return dir
}

func TestEachPrintedCommandRepeatsItsFindingInACleanShell(t *testing.T) {
	t.Parallel()
	dir := project(t)
	out := filepath.Join(dir, "out")
	cases.Run(t, dir, []string{"BROKEN=1"}, "idemstorm", "test", "--route", "stamps", "--out", out+"/test").Expect(t, 1, "charges")
	cases.Run(t, dir, []string{"BROKEN=1"}, "idemstorm", "run", "race", "--route", "stamps", "--out", out+"/run").Expect(t, 1, "charges")
	var commands []string
	for file, page := range pages(t, out) {
		shown := textsOf(page, ".command")
		if len(shown) > 1 || strings.Contains(fmt.Sprint(shown), dir) {
			t.Errorf("%s has several commands, or a path of this machine: %q", file, shown)
		}
		if label := fmt.Sprint(textsOf(page, ".label")); len(shown) > 0 && !strings.Contains(label, "in the folder "+filepath.Base(dir)) {
			t.Errorf("%s does not name the folder: %s", file, label)
		}
		commands = append(commands, shown...)
	}
	if commands = slices.Compact(slices.Sorted(slices.Values(commands))); len(commands) < 2 {
		t.Fatalf("the pages have only %q", commands)
	}
	programs := t.TempDir()
	must(t, os.Symlink(cases.Program(t), filepath.Join(programs, "idemstorm")))
	for _, command := range commands {
		cases.Run(t, dir, []string{"PATH=" + programs + ":" + os.Getenv("PATH")}, "sh", "-c", command).Expect(t, 1, "charges")
	}
}

// savedRun is what the reports count of run.json.
type savedRun struct {
	Scenario string
	Counts   struct{ Keys, Attempts int }
	Failures []struct {
		Error bool
		Count int
	}
	Verdict struct{ Findings []struct{ Status string } }
}

func TestAllReportsAgreeWithTheSavedFacts(t *testing.T) {
	t.Parallel()
	dir := project(t)
	out := filepath.Join(dir, "out")
	cases.Run(t, dir, nil, "idemstorm", "run", "race", "outage", "--out", out+"/run") // a busy machine may leave one open
	cases.Run(t, dir, nil, "idemstorm", "test", "--route", "stamps", "--out", out+"/test")
	all := pages(t, out)
	var keys, requests, runs int
	for file, page := range all {
		for _, a := range cascadia.QueryAll(page, cascadia.MustCompile(`a:not([href^="#"])`)) {
			if _, err := os.Stat(filepath.Join(filepath.Dir(file), a.Attr[0].Val)); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
		if isFirst := filepath.Dir(filepath.Dir(file)) == out; isFirst == (len(textsOf(page, "nav a")) == 1) {
			t.Errorf("%s: each page but the first must link back", file)
		}
		data, err := os.ReadFile(filepath.Join(filepath.Dir(file), "run.json"))
		if err != nil {
			continue // it is no page of a scenario
		}
		var run savedRun
		must(t, json.Unmarshal(data, &run))
		checkRun(t, filepath.Dir(file), page, run)
		if strings.HasPrefix(file, out+"/run/") {
			keys, requests, runs = keys+run.Counts.Keys, requests+run.Counts.Attempts, runs+1
		}
	}
	index := all[out+"/run/index.html"]
	if runs != 2 || tile(index, "keys") != keys || tile(index, "requests") != requests || sum(index, `[aria-label="Routes"] td:nth-child(4)`) != keys {
		t.Errorf("%d runs have %d keys and %d requests; their index says %q", runs, keys, requests, textsOf(index, ".tiles li, [aria-label=Routes] tr"))
	}
}

func checkRun(t *testing.T, dir string, page *html.Node, run savedRun) {
	failed, judged := 0, 0
	for _, f := range run.Failures {
		if f.Error {
			failed += f.Count
		}
	}
	for _, f := range run.Verdict.Findings {
		if f.Status != "not judged" {
			judged++
		}
	}
	var junit struct {
		Tests   int `xml:"tests,attr"`
		Skipped int `xml:"skipped,attr"`
	}
	data, err := os.ReadFile(filepath.Join(dir, "junit.xml"))
	must(t, err)
	must(t, xml.Unmarshal(data, &junit))
	summary, err := os.ReadFile(filepath.Join(dir, "summary.md"))
	must(t, err)
	row := strings.Split(strings.Split(string(summary), "\n")[4], "|")
	byFault := failed
	if len(textsOf(page, "#faults")) > 0 {
		byFault = sum(page, `[aria-label="Faults"] td:nth-child(2)`)
	}
	legend := 0
	for _, entry := range textsOf(page, "#timeline + figure .legend li:has(rect:not(.bandfill))") {
		n := number(entry[strings.LastIndex(entry, " ")+1:])
		if legend += n; strings.HasPrefix(entry, "executed") && n > run.Counts.Keys {
			t.Errorf("%s: %s, for %d keys", dir, entry, run.Counts.Keys)
		}
	}
	for what, counts := range map[string][]int{
		"keys":     {run.Counts.Keys, tile(page, "keys")},
		"requests": {run.Counts.Attempts, tile(page, "requests"), legend, number(row[5])},
		"errors":   {failed, tile(page, "error"), sum(page, `[aria-label="Errors"] td:nth-child(2)`), byFault, number(row[7])},
		"checks":   {judged, len(textsOf(page, `[aria-label="Checks"] tbody tr`)), junit.Tests - junit.Skipped - 1},
	} {
		if slices.Min(counts) != slices.Max(counts) {
			t.Errorf("%s: run.json and the reports count these %s: %v", dir, what, counts)
		}
	}
}

func pages(t *testing.T, dir string) map[string]*html.Node {
	all := map[string]*html.Node{}
	must(t, filepath.WalkDir(dir, func(file string, _ fs.DirEntry, err error) error {
		if err != nil || filepath.Ext(file) != ".html" {
			return err
		}
		text, err := os.ReadFile(file)
		must(t, err)
		all[file], err = html.Parse(strings.NewReader(string(text)))
		return err
	}))
	return all
}

func textsOf(page *html.Node, selector string) (texts []string) {
	for _, n := range cascadia.MustCompile(selector).MatchAll(page) {
		var text strings.Builder
		for inner := range n.Descendants() {
			if inner.Type == html.TextNode {
				text.WriteString(inner.Data)
			}
		}
		texts = append(texts, strings.TrimSpace(text.String()))
	}
	return texts
}

// tile is 0 for a figure that the first screen leaves out.
func tile(page *html.Node, name string) int {
	for _, text := range textsOf(page, ".tiles li") {
		if figure, rest, _ := strings.Cut(text, " "); rest == name || rest == name+"s" {
			return number(figure)
		}
	}
	return 0
}

func sum(page *html.Node, selector string) (total int) {
	for _, text := range textsOf(page, selector) {
		total += number(text)
	}
	return total
}

// number is 0 for a dash.
func number(text string) int {
	n, _ := strconv.Atoi(strings.ReplaceAll(strings.TrimSpace(text), ",", ""))
	return n
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
