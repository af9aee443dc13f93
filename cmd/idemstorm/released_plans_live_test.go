//go:build live

package main

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestReleasedCommandsRunTheSameRequestsAgain(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, firstWithTodaysPlans, func(t *testing.T, dir string) {
		before, err := verdict.Load(filepath.Join(dir, "failed"))
		if err != nil {
			t.Fatal(err)
		}
		saved := t.TempDir()
		out, exit := besideReleased(t, append(strings.Fields(before.Reproduce)[1:], "--out", saved)...)
		now, err := verdict.Load(filepath.Join(saved, before.Scenario))
		if err != nil || exit != verdict.ExitViolated || now.PlanDigest != before.PlanDigest {
			t.Errorf("%s: exit code %d, %v: %s", before.Reproduce, exit, err, out)
		}
	})
}

func TestThePlanOfAnOlderPlannerIsRefused(t *testing.T) {
	t.Parallel()
	out, exit := besideReleased(t, strings.Fields("run answers --seed 7 --target mended.yaml --plan ad30cfe62aaa")...)
	if exit != verdict.ExitUsage || !strings.Contains(out, "the plan has changed since") {
		t.Errorf("exit code %d: %s", exit, out)
	}
}
