package main

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/targetfile"
	"github.com/idemstorm/idemstorm/harness/engine/workload"
	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/scenarios"
)

// firstWithTodaysPlans is the oldest release whose seeds give the same requests today.
const firstWithTodaysPlans = "a49147f"

// plans.txt has a target, a scenario, and the digest that the release's own planner gave for seed 7.
func TestReleasedSeedsStillGiveTheirPlans(t *testing.T) {
	eachReleaseSince(t, firstWithTodaysPlans, func(t *testing.T, dir string) {
		listed, err := os.ReadFile(filepath.Join(dir, "plans.txt"))
		if len(listed) == 0 {
			t.Fatal("no plans:", err)
		}
		for line := range strings.Lines(string(listed)) {
			words := strings.Fields(line)
			of, err := targetfile.OrderServer()
			if words[0] != "bundled" {
				of, err = target.Load(filepath.Join(released, words[0]))
			}
			today, unknown := scenarios.Find(words[1])
			if err != nil || unknown != nil {
				t.Fatal(err, unknown)
			}
			if plan, err := workload.Build(planInput(t, of, today)); err != nil || !strings.HasPrefix(plan.Digest(), words[2]) {
				t.Errorf("no longer planned: %s: %v", words, err)
			}
		}
	})
}

func planInput(t *testing.T, of target.Target, s scenarios.Scenario) workload.Input {
	of, err := of.With(s.Subject, "")
	if err != nil {
		t.Fatal(err)
	}
	in := workload.Input{Spec: s.For(of).Workload, Seed: 7, Contract: of.StatedContract(), Target: of, Accounts: of.ListedAccounts().Users}
	if of.PathArgument() == "" {
		in.Accounts = accounts(cmp.Or(in.Spec.Fixture.Users, 20), in.Spec.Fixture.Positions)
	}
	return in
}

// accounts are those that idemstorm seed creates.
func accounts(users, positions int) (out []target.Account) {
	for u := range users {
		a := target.Account{ID: int64(u + 1)}
		for p := range positions {
			a.Positions = append(a.Positions, int64(u*positions+p+1))
		}
		out = append(out, a)
	}
	return out
}
