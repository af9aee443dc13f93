package preflight

import (
	"errors"
	"regexp"
	"slices"

	"github.com/idemstorm/idemstorm/harness/internal/target"
	"github.com/idemstorm/idemstorm/harness/internal/testbed"
)

// WithoutAbsent is the repair for a companion that we have proposed, and whose script lacks a program; nil for none. The
// result then names it as a process that was left out.
func WithoutAbsent(ofStart error) []Repair {
	absent, is := errors.AsType[testbed.AbsentError](ofStart)
	if !is {
		return nil
	}
	name := absent.Companion
	isGone := func(t target.Target) bool {
		return !slices.ContainsFunc(t.Companions, func(c target.Companion) bool { return c.Name == name })
	}
	return []Repair{{
		Why: "The companion " + name + " needs a program that is not on this machine.", Line: "a # before it",
		edit: replacing(`(?m)^  (- \{name: `+regexp.QuoteMeta(name)+`,.*)$`, isGone, "  # ${1}"),
	}}
}
