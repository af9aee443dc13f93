package progress

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

func TestOnlyALongWaitIsShownWithTheLastLineOfItsProgram(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		waits := &Waits{To: &out, Clean: strings.NewReplacer("hunter2", "***").Replace}
		lines := []string{"", "10 %\r\x1b[32m20 %\x1b[0m", "left out", strings.Repeat("x", longestQuote-4) + "hunter2 and more"}
		for _, lasts := range []time.Duration{9 * time.Second, 45 * time.Second} {
			end := waits.Begin("the migration", func() (line string) {
				line, lines = lines[0], lines[1:]
				return line
			})
			time.Sleep(lasts)
			end()
		}
		want := "Waiting for the migration (10s): no output so far\nWaiting for the migration (20s): 20 %\n" +
			"Waiting for the migration (40s): " + strings.Repeat("x", longestQuote-4) + "*** …\n"
		if out.String() != want {
			t.Errorf("got\n%swant\n%s", &out, want)
		}
	})
}

func TestASlowStartIsMentionedOnceUnlessALaterOneHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var out strings.Builder
		waits := &Waits{To: &out, Clean: strings.TrimSpace}
		for i, seconds := range []time.Duration{15, 25, 15, 75} {
			end := waits.Begin([]string{"server 1", "server 2"}[i%2], func() string { return "compiling" })
			time.Sleep(seconds * time.Second)
			end()
		}
		if want := "Waiting for server 1 (10s): compiling\nWaiting for server 2 (1m10s): compiling\n"; out.String() != want {
			t.Errorf("got\n%swant\n%s", &out, want)
		}
	})
}
