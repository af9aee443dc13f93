package suite

import (
	"fmt"
	"path/filepath"
	"strings"

	"github.com/idemstorm/idemstorm/cmd/internal/compare"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports"
)

// baseline holds the earlier runs that `run --baseline` compares with.
type baseline struct {
	dir  string
	runs map[string]verdict.Side // by scenario
}

// readBaseline reads the earlier runs of the chosen scenarios before any load is sent, so that a wrong directory costs no
// time. dir is the directory of one run, or has one for each scenario. Without a dir it returns nil.
func readBaseline(dir string, chosen []namedScenario) (*baseline, error) {
	if dir == "" {
		return nil, nil
	}
	b := &baseline{dir: dir, runs: map[string]verdict.Side{}}
	var names []string
	for _, c := range chosen {
		names = append(names, c.Name)
		own := dir
		if !compare.IsRun(own) {
			own = filepath.Join(dir, c.Name)
		}
		if !compare.IsRun(own) {
			continue
		}
		side, err := compare.ReadSide(own)
		if err != nil {
			return nil, fmt.Errorf("--baseline: %w", err)
		}
		if side.Run.Scenario == c.Name {
			b.runs[c.Name] = side
		}
	}
	if len(b.runs) == 0 {
		return nil, fmt.Errorf("--baseline: %s has no run of %s; name the --out directory of an earlier run", dir, strings.Join(names, ", "))
	}
	return b, nil
}

// compare compares the runs that are saved below dir with the baseline.
func (b *baseline) compare(dir string, runs []verdict.Run) reports.Baseline {
	compared := reports.Baseline{Dir: b.dir}
	for _, run := range runs {
		before, found := b.runs[run.Scenario]
		if !found {
			compared.Missing = append(compared.Missing, run.Scenario)
			continue
		}
		now := compare.SideOf(filepath.Join(dir, run.Scenario), run)
		compared.Runs = append(compared.Runs, verdict.Compare(before, now, nil, verdict.Noise))
	}
	return compared
}
