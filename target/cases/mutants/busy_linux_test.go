//go:build live && bars

package mutants_test

import (
	"os/exec"
	"regexp"
	"strings"
	"sync"
	"testing"
)

var oneMutant = map[string]string{
	"wallet":    "row-lock",
	"topups":    "provider-key",
	"warehouse": "outbox",
	"metering":  "unique-index",
	"workshops": "seat-condition",
}

// firstFinding matches a headline, which may be wrapped. The details under it begin with a capital letter.
var firstFinding = regexp.MustCompile(`(?m)^✗ .*(\n  [^A-Z ].*)*`)

func TestBusyCoresChangeNoResult(t *testing.T) {
	var first sync.Map
	t.Run("idle", func(t *testing.T) { testTen(t, &first) })
	for range 8 {
		loop := exec.CommandContext(t.Context(), "bash", "-c", `while ((SECONDS < 10800)) && kill -0 $PPID; do :; done`)
		err := loop.Start()
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = loop.Wait() }) // the context has killed it
	}
	t.Run("busy", func(t *testing.T) { testTen(t, &first) })
}

// testTen compares the first finding of each service with that of an earlier call.
func testTen(t *testing.T, first *sync.Map) {
	for _, s := range listServices(t) {
		for without, exit := range map[string]int{"": passed, oneMutant[s.Service]: failed} {
			name := strings.TrimSuffix(s.Service+"-"+without, "-")
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				found := firstFinding.FindString(s.test(t, s.copy(t), without, exit))
				before, _ := first.LoadOrStore(name, found)
				if before != found || exit == failed && found == "" {
					t.Errorf("the first finding is %q, and was %q on idle cores", found, before)
				}
			})
		}
	}
}
