//go:build live && sweep

package bench_test

import (
	"os"
	"testing"
)

func TestSweepTheCostOfAnAPI(t *testing.T) {
	const lastTier = 4
	dir := project(t, "../../target/samples/api/boxoffice", map[string][]byte{"idemstorm.yaml": must(os.ReadFile("testdata/boxoffice.yaml"))})
	saved := count(t, dir, 0)
	expectAtMost(t, saved, 3, 1380)
	for _, s := range saved.Stages {
		if s.Tier == lastTier {
			saved.Cost.Starts -= s.Cost.Starts
			saved.Cost.Operations -= s.Cost.Operations
		}
	}
	expectAtMost(t, saved, 2, 600)
}
