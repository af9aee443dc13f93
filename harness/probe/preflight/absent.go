package preflight

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/target"
	"github.com/idemstorm/idemstorm/harness/target/project"
	"github.com/idemstorm/idemstorm/harness/testbed"
)

// leaveOutCompanion goes on without a companion that we have proposed, and that cannot start.
func (s *Setup) leaveOutCompanion() {
	repairs := withoutAbsent(s.Reached.Err)
	if repairs == nil || s.startCompanionByScript() {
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

// startCompanionByScript replaces a companion that has ended at its start by a script of the same name. The command of
// a container may need a build that nobody has made.
func (s *Setup) startCompanionByScript() (started bool) {
	broken, is := errors.AsType[testbed.BrokenError](s.Reached.Err)
	if t := s.Best.Target; !is || !mayRunFound(t) {
		return false
	}
	name := broken.Companion
	commands := slices.DeleteFunc(s.untried(s.Best.Target.Project().Workers(s.Best.Target.Start.Command)), func(command string) bool {
		return !strings.Contains(command, name)
	})
	for _, command := range commands[:min(len(commands), mostWays)] {
		line := fmt.Sprintf("{name: %s, command: %s, found: true}", name, project.YAMLList(strings.Fields(command)))
		c, done := s.Best.with(Repair{
			Why: "The companion " + name + " ended at its start, and a script of its name starts.", Line: line,
			edit: replacing(`(?m)^  - \{name: `+regexp.QuoteMeta(name)+`,.*`, func(target.Target) bool { return true }, literal("  - "+line)),
		})
		if !done {
			continue
		}
		c, reached := s.prove(c)
		if again, isBroken := errors.AsType[testbed.BrokenError](reached.Err); isBroken && again.Companion == name {
			s.reject(command, c, reached)
			continue
		}
		s.Best, s.Reached = c, reached
		return true
	}
	return false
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
