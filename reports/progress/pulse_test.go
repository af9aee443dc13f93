package progress

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestALogIsNotSilentAmongShortPhasesOrAfterThem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var log strings.Builder
		pulse, stop := StartPulse(&log)
		time.Sleep(20*time.Second + time.Millisecond) // a server has no phases
		out := pulse.Follow(&log)
		fmt.Fprintln(out, "begun")
		show := New(out, Options{Pulse: pulse})
		for _, phase := range []string{"a", "b", "c"} {
			show.Phase(phase, 0)
			time.Sleep(4 * time.Second)
		}
		show.Done()
		time.Sleep(80 * time.Second)
		stop()
		if want := "begun\nStill at c (30s in all)\nStill at c (1m30s in all)\n"; log.String() != want {
			t.Errorf("got\n%swant\n%s", &log, want)
		}
	})
}
