//go:build live && bars

package mutants_test

import (
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/target/internal/resume"
)

// onlyAsked lists the mutants that get a question instead of a failure. Remove a mutant when it fails; never add one.
var onlyAsked = []string{"warehouse-enqueue-before-delete", "warehouse-job-row-lock"}

func TestOnlyTheCorrectServicesPass(t *testing.T) {
	for _, s := range listServices(t) {
		resume.Case(t, s.Service, func(t *testing.T) { s.expect(t, "", passed) })
		for _, name := range slices.Sorted(maps.Keys(s.Mutants)) {
			mutant, exit := s.Service+"-"+name, failed
			if slices.Contains(onlyAsked, mutant) {
				exit = inconclusive
			}
			resume.Case(t, mutant, func(t *testing.T) { s.expect(t, name, exit) })
		}
	}
	resume.Case(t, "wallet-request-comparison", expectALineForAReusedKey)
}

// Many correct services replay a used key for any body, so only a stated contract makes that a fault.
func expectALineForAReusedKey(t *testing.T) {
	t.Parallel()
	const line = "answers: {mismatch: [422]}"
	wallet := findService(t, "wallet")
	dir := wallet.copy(t)
	out := wallet.test(t, dir, "request-comparison", passed)
	if !strings.Contains(strings.Join(strings.Fields(out), " "), line) {
		t.Fatalf("the pass does not offer the line %s", line)
	}
	file := filepath.Join(dir, "idemstorm.yaml")
	saved, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	err = os.WriteFile(file, append(saved, "\n"+line+"\n"...), 0o600)
	if err != nil {
		t.Fatal(err)
	}
	wallet.Args = []string{"--downloads=false"}
	wallet.test(t, dir, "request-comparison", failed)
	wallet.test(t, dir, "", passed)
}
