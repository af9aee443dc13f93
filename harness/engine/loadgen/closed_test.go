package loadgen

import (
	"testing"

	"github.com/idemstorm/idemstorm/harness/engine/workload"
)

func TestLargerGroupsLetNoMoreOperationsWait(t *testing.T) {
	for _, shape := range []string{"race", "again"} {
		for _, duplicates := range []int{1, 2, 128} {
			ph := workload.Phase{Shape: shape, Clients: 4, Duplicates: duplicates}
			if waiting := queueLength(ph) * ph.Clients * duplicates; waiting != queued {
				t.Errorf("%s with %d duplicates: %d operations may wait, want %d", shape, duplicates, waiting, queued)
			}
		}
	}
}
