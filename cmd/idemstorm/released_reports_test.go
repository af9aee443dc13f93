package main

import (
	"bytes"
	"errors"
	"io/fs"
	"path/filepath"
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/cmd/internal/compare"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/harness/probe/run"
	"github.com/idemstorm/idemstorm/reports/html"
	"github.com/idemstorm/idemstorm/scenarios"
)

// A saved run shows the times that it has saved. Judged again, it gets those of today's report from its history.
func TestReleasedRunsAndTheirScenariosStillGiveReports(t *testing.T) {
	eachRelease(t, func(t *testing.T, release string) {
		runs := 0
		err := filepath.WalkDir(release, func(dir string, _ fs.DirEntry, err error) error {
			if err != nil || !compare.IsRun(dir) {
				return err
			}
			runs++
			_, scenarioErr := scenarios.Load(filepath.Join(dir, run.FileScenario))
			saved, savedErr := verdict.Load(dir)
			again, againErr := run.Judge(dir)
			var before, now bytes.Buffer
			if err := errors.Join(scenarioErr, savedErr, againErr, html.WriteHTML(&before, saved), html.WriteHTML(&now, again)); err != nil {
				return err
			}
			const line = `<path class="curve median" d="M`
			if !strings.Contains(before.String(), line) || !strings.Contains(now.String(), line) || !strings.Contains(now.String(), "when each was due") {
				t.Errorf("%s: a report lacks the response times", dir)
			}
			if planned := again.Counts.Operations + again.Counts.NotBegun; planned != saved.Counts.Operations+saved.Counts.NotBegun {
				t.Errorf("%s: %d operations, and %d were saved", dir, planned, saved.Counts.Operations)
			}
			return nil
		})
		if err != nil || runs < 2 {
			t.Errorf("%d runs: %v", runs, err)
		}
	})
}
