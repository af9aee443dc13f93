package harness_test

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/stages"
	"github.com/idemstorm/idemstorm/harness/verdict"
)

func TestAnUndeclared409IsAskedForOnceAndNeverPasses(t *testing.T) {
	t.Parallel()
	service := targetOf(t, "testdata/transfers/transfers.yaml", "./transfers", built(t, "transfers"), "MODE: none", "MODE: conflicts", "name: transfers", "version: 2")
	test, err := stages.New(stages.Options{Target: service, File: "idemstorm.yaml", Out: t.TempDir(), Seed: 1, Only: []string{"race"}})
	if err != nil {
		t.Fatal(err)
	}
	got, err := test.Run(t.Context())
	if err != nil || got.Exit() != verdict.ExitInconclusive || !strings.Contains(strings.Join(got.Stages[0].Open, ""), "{does: refuses, status: [409]}") {
		t.Fatalf("exit code %d, %v: %q", got.Exit(), err, got.Stages[0].Open)
	}
	for _, stage := range got.Stages {
		if stage.Name == "race" && stage.Exit(nil) != verdict.ExitHeld {
			t.Errorf("race has a doubt of its own: %+v", stage.Run.Verdict)
		}
	}
}
