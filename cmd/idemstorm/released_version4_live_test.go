//go:build live

package main

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/facts/verdict"
)

func TestReleasedTestsOfVersion4KeepTheirVerdicts(t *testing.T) {
	t.Parallel()
	eachReleaseSince(t, firstWithVersion4, func(t *testing.T, dir string) {
		for folder, want := range map[string]int{
			"short": verdict.ExitHeld, "copied": verdict.ExitViolated,
			"recorded": verdict.ExitHeld, "recorded-failed": verdict.ExitViolated,
		} {
			if out, exit := runIn(t, dir, nil, "check", folder); exit != want {
				t.Errorf("%s: exit code %d: %s", folder, exit, out)
			}
		}
	})
}
