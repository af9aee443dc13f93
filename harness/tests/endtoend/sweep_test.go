//go:build live && sweep

package endtoend

import "testing"

func TestSweepOfDamagedBytes(t *testing.T) {
	t.Parallel()
	damageRun(t, 1)
}
