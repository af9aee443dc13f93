package preflight

import (
	"errors"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// leaveOutCompanion goes on without a companion that we have proposed, and that cannot start.
func (s *Setup) leaveOutCompanion() {
	repairs := withoutAbsent(s.Reached.Err)
	if repairs == nil {
		return
	}
	without, done := s.Best.with(repairs...)
	if !done { // the user has rewritten its entry, and needs the error
		return
	}
	s.Best = without
	if s.check == nil {
		s.Reached = s.Try(without)
	}
}

func withoutAbsent(ofStart error) []Repair {
	if absent, is := errors.AsType[testbed.AbsentError](ofStart); is {
		return []Repair{{
			Why: "The companion " + absent.Companion + " needs a program that is not on this machine.", Line: "absent: true",
			edit: stopping(absent.Companion, "  ${1} absent: true,"),
		}}
	}
	if broken, is := errors.AsType[testbed.BrokenError](ofStart); is && Unopened(ofStart).NoGuesses {
		return []Repair{{
			Why:  "The companion " + broken.Companion + " ended at its start (" + broken.How + "). The test goes on without it.",
			Line: "broken: true", edit: stopping(broken.Companion, "  ${1} broken: true,"),
		}}
	}
	return nil
}

// stopping rewrites the beginning of the line of a companion, so that it does not run.
func stopping(name, spelling string) edit {
	isGone := func(t target.Target) bool {
		return !slices.ContainsFunc(t.Companions, func(c target.Companion) bool { return c.Name == name })
	}
	return replacing(`(?m)^  (- \{name: `+regexp.QuoteMeta(name)+`,)`, isGone, spelling)
}
