package preflight

import (
	"os"
	"regexp"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// One command may start several servers that all read PORT. The first then takes the port, and the others end.

var portClash = regexp.MustCompile(`(?i)address already in use|EADDRINUSE`)

// NamesPortClash reports whether an error or a log says that a port was taken.
func NamesPortClash(text string) bool { return portClash.MatchString(text) }

func hasPortClash(bed *testbed.Testbed) bool {
	if len(bed.Replicas) == 0 {
		return false
	}
	log, _ := os.ReadFile(bed.Replicas[0].Log()) // a service that runs already has none
	return portClash.Match(log)
}

// takeBackPort leaves the variable unset if that ends the clash, and the service gets as far.
func (s *Setup) takeBackPort() {
	t := s.Best.Target
	if !s.Reached.PortClash || isRecordedRoute(t) || !mayRunFound(t) || regexp.MustCompile(`(?m)^[^#\n]*\bport_env\b`).MatchString(s.Best.text) {
		return
	}
	why := "Several servers of the command read " + t.Start.PortEnv + ", so each needs its own default."
	without, done := s.Best.with(addLine(why, "start", "{port_env: "+target.NoVariable+"}"))
	if !done {
		return
	}
	without, reached := s.prove(without)
	switch {
	case reached.PortClash:
	case reached.Progress == NotStarted || s.Reached.beats(reached):
		s.reject("a start without "+t.Start.PortEnv, without, reached)
	default:
		s.Best, s.Reached = without, reached
	}
}
