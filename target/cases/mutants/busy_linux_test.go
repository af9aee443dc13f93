//go:build live && bars

// Package mutants_test runs some cases of cases.yaml on idle cores and on busy ones.
package mutants_test

import (
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/idemstorm/idemstorm/target/internal/cases"
)

var oneMutantEach = []string{
	"wallet/row-lock", "topups/provider-key", "warehouse/outbox", "metering/unique-index", "workshops/seat-condition",
}

// firstFinding matches a headline, which may be wrapped. The details under it begin with a capital letter.
var firstFinding = regexp.MustCompile(`(?m)^✗ .*(\n  [^A-Z ].*)*`)

func TestBusyCoresChangeNoResult(t *testing.T) {
	var first sync.Map
	t.Run("idle", func(t *testing.T) { testTen(t, &first) })
	for range 8 {
		loop := exec.CommandContext(t.Context(), "bash", "-c", `while ((SECONDS < 10800)) && kill -0 $PPID; do :; done`)
		err := loop.Start()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = loop.Wait() }) // the context has killed it
	}
	t.Run("busy", func(t *testing.T) { testTen(t, &first) })
}

// testTen compares the first finding of each service with that of an earlier call.
func testTen(t *testing.T, first *sync.Map) {
	all, err := cases.Load(".")
	if err != nil {
		t.Fatal(err)
	}
	isCorrect := func(c cases.Case) bool { return strings.HasSuffix(c.Name, "/correct") }
	ten := slices.DeleteFunc(all, func(c cases.Case) bool { return !isCorrect(c) && !slices.Contains(oneMutantEach, c.Name) })
	if len(ten) != 2*len(oneMutantEach) {
		t.Fatalf("found %d cases, want each service with one of %v", len(ten), oneMutantEach)
	}
	for _, c := range ten {
		t.Run(c.Name, func(t *testing.T) {
			t.Parallel()
			found := firstFinding.FindString(c.Run(t))
			before, _ := first.LoadOrStore(c.Name, found)
			if before != found || !isCorrect(c) && found == "" {
				t.Errorf("the first finding is %q, and was %q on idle cores", found, before)
			}
		})
	}
}
