package main

import (
	"bytes"
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/idemstorm/idemstorm/harness/bench"
	"github.com/idemstorm/idemstorm/reports"
	"github.com/idemstorm/idemstorm/reports/terminal"
)

func TestReleasedBenchmarksOpenWhole(t *testing.T) {
	eachRelease(t, func(t *testing.T, dir string) {
		dir = filepath.Join(dir, "bench")
		r, err := bench.Load(dir)
		if err != nil {
			t.Fatal(err)
		}
		again := t.TempDir()
		if err := reports.SaveBench(again, r); err != nil {
			t.Fatal(err)
		}
		if diff := cmp.Diff(savedBench(t, dir), savedBench(t, again)); diff != "" {
			t.Errorf("saved again (-was +is):\n%s", diff)
		}
		var text bytes.Buffer
		if err := terminal.WriteBench(&text, terminal.Terminal{}, r); err != nil {
			t.Fatal(err)
		}
		said := strings.Join(strings.Fields(text.String()), " ")
		wants, changes := []string{"4 of 4 measurements", "these are not compared", "no times of the claim"}, 4
		if slices.Index(releases, filepath.Base(filepath.Dir(dir))) >= slices.Index(releases, "d562e7f3") {
			wants, changes = []string{"6 of 6 measurements", "claim p50", "the protection by insert-first takes"}, 6
		}
		for _, want := range append(wants, "insert-first-again ", "unprotected ") {
			if !strings.Contains(said, want) {
				t.Errorf("%q is missing in\n%s", want, &text)
			}
		}
		if c := bench.Compare(r, r, bench.Limits{}); len(c.Changes) != changes || len(c.Floor) != 2 || len(c.Missing) > 0 {
			t.Errorf("compared with itself: %+v", c)
		}
	})
}

func savedBench(t *testing.T, dir string) (saved any) {
	t.Helper()
	data, err := os.ReadFile(filepath.Join(dir, bench.File))
	if err == nil {
		err = json.Unmarshal(data, &saved)
	}
	if err != nil {
		t.Fatal(err)
	}
	return saved
}
