//go:build live

package main

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"github.com/idemstorm/idemstorm/target/zoo"
)

// explores runs `zoo explore` with the program of this test.
func explores(t *testing.T, f zooExploreFlags, names ...string) {
	t.Helper()
	f.exe, f.parallel = program(t, t.TempDir()), 2
	began := time.Now()
	var shown bytes.Buffer
	err := runZooExplore(t.Context(), &shown, f, names)
	t.Logf("%v\n%s", time.Since(began).Round(time.Second), shown.String())
	if err != nil {
		t.Error(err)
	}
}

// One variant stands for all that the same search convicts by the same invariant; make zoo explores the others, too. That each search finds the same
// counterexample is tested in harness, and for an order and a failure by the script explore.
func TestExplorationConvictsVariantsOfEachKind(t *testing.T) {
	t.Parallel()
	var names []string
	seen := map[string]bool{}
	for _, v := range zoo.All {
		if v.Explore == nil || v.Explore.Requests > 2 { // a third request makes a search ten times as long
			continue
		}
		kind := fmt.Sprint(v.Explore.Case, v.Explore.Faults, v.ExplorationInvariant())
		if !seen[kind] {
			names = append(names, v.Name)
		}
		seen[kind] = true
	}
	explores(t, zooExploreFlags{runs: 1}, names...)
}
