package verdict

import (
	"fmt"
	"slices"

	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Exit codes of every command that returns a verdict.
const (
	ExitHeld         = result.ExitPassed // all held and all gates met
	ExitViolated     = result.ExitFailed
	ExitUsage        = 2                  // usage or configuration
	ExitUnreachable  = 3                  // target or database could not be reached or started
	ExitGate         = result.ExitTooSlow // a gate failed
	ExitInconclusive = result.ExitInconclusive
)

// Exit is the exit code for v.
func (v Verdict) Exit() int {
	o := result.Outcome{Coverage: result.Coverage{Partial: len(v.Doubts) > 0, Unsteady: v.Interrupted || v.Partial}}
	for _, f := range v.Findings {
		if f.Status == result.Violated && !f.Fails() {
			o.Coverage.Tested, o.Coverage.Partial = true, o.Coverage.Partial || f.Why != "" // what it could not decide beside that
			continue
		}
		o.Count(f.Invariant, f.Status)
	}
	for _, g := range v.Gates {
		o.CountLimit(g.Name, g.Status)
	}
	return o.Exit()
}

// Exit is the most serious code of several verdicts. Without a verdict it is inconclusive.
func Exit(vs []Verdict) int {
	var codes []int
	for _, v := range vs {
		codes = append(codes, v.Exit())
	}
	o := outcomeOf(codes)
	o.Coverage.Tested = len(vs) > 0
	return o.Exit()
}

// Worst is the most serious of some exit codes. Here, inconclusive is more serious than too slow.
func Worst(codes ...int) int {
	o := outcomeOf(codes)
	o.Coverage.Unsteady = o.Coverage.Partial
	return o.Exit()
}

func outcomeOf(codes []int) result.Outcome {
	o := result.Outcome{Coverage: result.Coverage{Tested: true, Partial: slices.Contains(codes, ExitInconclusive)}}
	if slices.Contains(codes, ExitViolated) {
		o.Count("", result.Violated)
	}
	if slices.Contains(codes, ExitGate) {
		o.CountLimit("", result.Violated)
	}
	return o
}

// Sentence is the verdict in one line.
func (v Verdict) Sentence() string {
	judged := v.count(result.Held) + v.count(result.Violated)
	switch v.Exit() {
	case ExitViolated:
		broken := fmt.Sprintf("%s: FAILED: %d of %d judged invariants broken", v.Scenario, v.count(result.Violated), judged)
		if v.Partial {
			broken += "; partial: a file of the run is cut off, and only what could be read was judged"
		}
		return broken
	case ExitInconclusive:
		if v.Partial {
			return v.Scenario + ": INCONCLUSIVE: the verdict is partial: a file of the run is damaged, and only what could be read was judged"
		}
		return fmt.Sprintf("%s: INCONCLUSIVE: no violation found, but not everything could be checked", v.Scenario)
	case ExitGate:
		slow := v.gates(result.Violated) - v.failedErrorGates()
		if slow == 0 {
			return fmt.Sprintf("%s: TOO MANY ERRORS: all %d judged invariants passed, the limit on errors was exceeded", v.Scenario, judged)
		}
		return fmt.Sprintf("%s: TOO SLOW: all %d judged invariants passed, %s failed", v.Scenario, judged, countOf(slow, "latency gate"))
	}
	held := fmt.Sprintf("%s: PASSED: all %d judged invariants passed", v.Scenario, judged)
	if n := v.count(result.Violated); n > 0 {
		held = fmt.Sprintf("%s: PASSED: %d of %d judged invariants passed, and the others only warn or are accepted", v.Scenario, judged-n, judged)
	}
	if v.Losses != nil {
		held += fmt.Sprintf("; lost orders, which the scenario allows: %d", len(v.Losses.Orders))
	}
	return held
}

// Passed is how many of the invariants that were judged, or should have been, held.
func (v Verdict) Passed() (held, judged int) {
	held = v.count(result.Held)
	return held, held + v.count(result.Violated) + v.count(result.Inconclusive)
}

func (v Verdict) count(s result.Status) (n int) {
	for _, f := range v.Findings {
		if f.Status == s {
			n++
		}
	}
	return n
}

func (v Verdict) gates(s result.Status) (n int) {
	for _, g := range v.Gates {
		if g.Status == s {
			n++
		}
	}
	return n
}

func (v Verdict) failedErrorGates() (n int) {
	for _, g := range v.Gates {
		if g.Status == result.Violated && g.Errors != nil {
			n++
		}
	}
	return n
}
