package rig

import (
	"cmp"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/schedule"
)

func (x *system) Tell(about, line string) {
	if x.Opts.tell != nil {
		x.Opts.tell(about, line)
	}
}

// TellFound shows a confirmed finding after which its stage goes on. Doubled or lost work ends that stage.
func (x *system) TellFound(violated []schedule.Violation) {
	if len(violated) > 0 && !result.DoublesOrLoses(violated...) {
		x.tellViolation(violated[0], "Looking for doubled or lost work too.")
	}
}

// tellBeforeLines shows doubled or lost work while its source lines are looked for. The probe of two different requests
// may still take its finding back.
func (x *system) tellBeforeLines(violated []schedule.Violation) {
	at := slices.IndexFunc(violated, func(v schedule.Violation) bool { return result.DoublesOrLoses(v) })
	if at >= 0 && len(x.Opts.Together) == 0 && len(x.Opts.Target.Accept) == 0 {
		x.tellViolation(violated[at], "Looking for its lines in the code.")
	}
}

func (x *system) tellViolation(v schedule.Violation, next string) {
	if x.Opts.memory { // see CountsInOneProcess
		return
	}
	x.Tell(v.Invariant, "Found: "+strings.TrimSuffix(cmp.Or(v.Harm, v.Sentence), ".")+". "+next)
}
