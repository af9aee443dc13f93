package drivers

import (
	"errors"
	"fmt"
	"os/exec"
	"testing"

	"github.com/idemstorm/idemstorm/harness/store"
)

func TestAnExportEndsAtItsLimit(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), "head", "-c", fmt.Sprint(2*store.LargestData), "/dev/zero")
	if _, err := store.RunExport(cmd); !errors.Is(err, store.ErrTooLarge) {
		t.Error(err)
	}
}
