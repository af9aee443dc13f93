package stages

import (
	"strings"
	"testing"

	"github.com/idemstorm/idemstorm/harness/probe/preflight"
)

func TestAKnownSetUpIsShownOnlyWithNews(t *testing.T) {
	for name, c := range map[string]struct {
		known   bool
		saved   string
		failure *preflight.Failure
		shown   bool
	}{
		"a new file":    {shown: true},
		"a known file":  {known: true},
		"a saved store": {known: true, saved: "Redis", shown: true},
		"a failure":     {known: true, failure: new(preflight.Failure), shown: true},
	} {
		var told string
		var summary setupSummary
		summary.open()
		summary.hold(rowSaved, c.saved)
		o := Options{KnownSetup: c.known, Tell: func(line string) { told += line }}
		o.Target.Start.Command = []string{"./shop"}
		summary.show(t.Context(), o, c.failure)
		if strings.HasPrefix(told, "Set-up\n") != c.shown {
			t.Errorf("%s: %q", name, told)
		}
	}
}
