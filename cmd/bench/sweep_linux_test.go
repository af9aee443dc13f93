//go:build live && sweep

package bench_test

import (
	"os"
	"testing"
)

func TestSweepTheCostOfAnAPI(t *testing.T) {
	dir := project(t, "../../target/samples/api/boxoffice", map[string][]byte{"idemstorm.yaml": must(os.ReadFile("testdata/boxoffice.yaml"))})
	expectAtMost(t, count(t, dir, 0), 6, 1300)
}
