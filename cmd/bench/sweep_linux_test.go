//go:build live && sweep

package bench_test

import (
	"os"
	"testing"
)

func TestSweepTheCostOfAnAPI(t *testing.T) {
	dir := project(t, "../../target/samples/api/boxoffice", map[string][]byte{"idemstorm.yaml": must(os.ReadFile("testdata/boxoffice.yaml"))})
	expectAtMost(t, test(t, dir, 0, "--parallel", "4"), 14, 1200) // as on two cores
}
