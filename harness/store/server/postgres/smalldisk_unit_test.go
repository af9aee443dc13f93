package postgres

import (
	"strings"
	"testing"
)

func TestADiskNeedsToBeAskedFor(t *testing.T) {
	cluster := &Cluster{}
	for _, err := range []error{cluster.FillDisk(), cluster.FreeDisk()} {
		if err == nil || !strings.Contains(err.Error(), "small disk") {
			t.Errorf("got %v", err)
		}
	}
}
