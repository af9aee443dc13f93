package verdict

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
)

// Noise is how much the latencies of two runs of the same server may differ by chance, if that was not measured. A ratio within
// [1/(1+Noise), 1+Noise] is no difference.
const Noise = 0.5

// Side is one of two runs that are compared.
type Side struct {
	Name    string // as given on the command line
	Run     Run
	Latency *stats.Set // nil if the latencies could not be read
}

// Trend says how something changed from A to B.
type Trend int

// The trends. The zero value says nothing.
const (
	CannotTell Trend = iota // within the noise, or too few samples
	Same
	Better
	Worse
	NoLongerJudged // judged in A, but not in B
	NewlyJudged    // judged in B, where it held, but not in A
)

// String is the word that reports show.
func (t Trend) String() string {
	return [...]string{"cannot tell", "same", "better", "worse", "less known", "more known"}[t]
}

// Comparison is what changed from run A to run B.
type Comparison struct {
	A, B          Side
	Noise         float64  // the smallest noise assumed
	Measured      string   // the name of the second run of A's server that the noise was measured with; "" if it is assumed
	TooFewSamples int      // percentiles with too few samples to be compared
	Caveats       []string // other differences between the runs, and reasons why figures were not compared
	Invariants    []InvariantChange
	Latencies     []LatencyChange
	Regressions   []Regression // the limits of CompareWithin
}

// InvariantChange is one invariant in both runs. A run without it counts as one that did not judge it.
type InvariantChange struct {
	Invariant string
	A, B      Finding
	Trend     Trend
}

// LatencyChange is one percentile of one series in both runs. Ratio is B over A.
type LatencyChange struct {
	stats.Series
	Q     float64
	A, B  stats.Quantile
	Ratio stats.Ratio
	Noise float64 // the comparison's or that measured for this percentile, whichever is greater
	Trend Trend
}

// Compare says what changed from a to b. Latencies differ only if the whole interval of their ratio is outside the noise. If same is another run of
// a's server, the noise is at least the difference between these two. The same runs always give the same comparison.
func Compare(a, b Side, same *Side, noise float64) Comparison {
	c := Comparison{A: a, B: b, Noise: noise, Caveats: notes(a, b)}
	var names []string
	for _, f := range slices.Concat(a.Run.Verdict.Findings, b.Run.Verdict.Findings) {
		if !slices.Contains(names, f.Invariant) {
			names = append(names, f.Invariant)
		}
	}
	for _, n := range names {
		before, after := a.Run.finding(n), b.Run.finding(n)
		c.Invariants = append(c.Invariants, InvariantChange{n, before, after, TrendOf(before.Status, after.Status)})
	}
	if same != nil && same.Latency != nil {
		c.Measured = same.Name
	} else {
		same = &Side{}
	}
	if a.Latency != nil && b.Latency != nil {
		c.compareLatency(same.Latency)
	}
	return c
}

func (r Run) finding(invariant string) Finding {
	for _, f := range r.Verdict.Findings {
		if f.Invariant == invariant {
			return f
		}
	}
	return Finding{Invariant: invariant}
}

// TrendOf compares two statuses. A violation is the worst; not judged is neither better nor worse than held.
func TrendOf(a, b result.Status) Trend {
	judged := func(s result.Status) bool { return s == result.Held || s == result.Violated }
	switch {
	case a == b || (!judged(a) && !judged(b)):
		return Same
	case b == result.Violated:
		return Worse
	case b == result.Held && a == result.Violated:
		return Better
	case judged(a):
		return NoLongerJudged
	}
	return NewlyJudged
}

// compareLatency compares the response times that both runs have: of all attempts, of executed requests and of replays.
func (c *Comparison) compareLatency(same *stats.Set) {
	random := rand.New(rand.NewPCG(1, 2))
	for _, s := range c.A.Latency.Summaries() {
		useful := s.Group == stats.All || strings.HasSuffix(s.Group, " fresh") || strings.HasSuffix(s.Group, " replay")
		if s.Kind != stats.Response || !useful {
			continue
		}
		for _, q := range []float64{0.5, 0.99} {
			ratio, ok := stats.RatioOf(c.A.Latency, c.B.Latency, s.Series, q, random)
			if !ok {
				c.TooFewSamples++
				continue
			}
			l := LatencyChange{
				Series: s.Series, Q: q, A: c.A.Latency.Quantile(s.Series, q), B: c.B.Latency.Quantile(s.Series, q), Ratio: ratio, Noise: c.Noise,
			}
			if same != nil {
				if r, ok := stats.RatioOf(c.A.Latency, same, s.Series, q, random); ok {
					l.Noise = max(l.Noise, r.Value-1, 1/r.Value-1)
				}
			}
			switch {
			case ratio.Low > 1+l.Noise:
				l.Trend = Worse
			case ratio.High < 1/(1+l.Noise):
				l.Trend = Better
			}
			c.Latencies = append(c.Latencies, l)
		}
	}
}

// notes lists other differences between the runs, and reasons to doubt them.
func notes(a, b Side) (list []string) {
	differ := func(what, x, y string) {
		if x != y {
			list = append(list, fmt.Sprintf("%s: %s in A, %s in B", what, or(x), or(y)))
		}
	}
	differ("plan", short(a.Run.PlanDigest), short(b.Run.PlanDigest))
	differ("idemstorm", a.Run.Tool, b.Run.Tool)
	for _, f := range a.Run.Facts {
		for _, g := range b.Run.Facts {
			if f.Name == g.Name && f.Name != "disk" { // it includes a measured time
				differ(f.Name, f.Value, g.Value)
			}
		}
	}
	for _, s := range []struct {
		name string
		Side
	}{{"A", a}, {"B", b}} {
		if s.Latency == nil {
			list = append(list, "the latencies of "+s.name+" could not be read, so none are compared")
		}
		for _, d := range slices.Concat(s.Run.Verdict.Doubts, s.Run.Late) {
			list = append(list, s.name+" doubts itself: "+d)
		}
	}
	return list
}

func or(s string) string {
	if s == "" {
		return "nothing known"
	}
	return s
}

func short(digest string) string { return digest[:min(12, len(digest))] }

// Count is how many invariants and how many latencies have this trend.
func (c Comparison) Count(t Trend) (invariants, latencies int) {
	for _, i := range c.Invariants {
		if i.Trend == t {
			invariants++
		}
	}
	for _, l := range c.Latencies {
		if l.Trend == t {
			latencies++
		}
	}
	return invariants, latencies
}

// Exit is the exit code of a comparison. An invariant that is violated only in B is a violation, one that was judged only in A is inconclusive, and a
// latency that is worse by more than the noise is a failed gate, like a regression beyond its limit. If B stopped early, it does not pass.
func (c Comparison) Exit() int {
	broken, slower := c.Count(Worse)
	unknown, _ := c.Count(NoLongerJudged)
	if broken == 0 && c.regressions(result.Violated) > 0 {
		return ExitGate
	}
	if c.allowsSlower() {
		slower = 0
	}
	return result.Outcome{
		Findings: make([]result.Finding, broken), Questions: slices.Repeat([]result.Question{{Kind: result.TooSlow}}, slower),
		Coverage: result.Coverage{Tested: true, Unsteady: unknown > 0 || c.stoppedSooner() || slower == 0 && c.regressions(result.Inconclusive) > 0},
	}.Exit()
}

// Sentence is the comparison in one line. It leaves out counts of 0.
func (c Comparison) Sentence() string {
	word := map[int]string{ExitHeld: "NOT WORSE", ExitViolated: "WORSE", ExitInconclusive: "LESS KNOWN", ExitGate: "SLOWER"}[c.Exit()]
	if c.Exit() == ExitHeld && len(c.Regressions) > 0 { // it may be slower, as far as they allow
		word = "WITHIN THE GATES"
	}
	s := c.B.Run.Scenario + ": B against A: " + word
	sep := ": "
	add := func(n int, noun, what string) {
		if n > 0 {
			s += sep + countOf(n, noun) + " " + what
			sep = "; "
		}
	}
	broken, slower := c.Count(Worse)
	mended, faster := c.Count(Better)
	unknown, _ := c.Count(NoLongerJudged)
	_, open := c.Count(CannotTell)
	add(broken, "invariant", "newly broken")
	add(c.regressions(result.Violated), "gate", "failed")
	add(c.regressions(result.Inconclusive), "gate", "not judged")
	add(mended, "invariant", "mended")
	add(unknown, "invariant", "known no more")
	add(slower, "response time", "slower")
	add(faster, "response time", "faster")
	add(open, "response time", "that cannot be told apart")
	if c.stoppedSooner() {
		s += sep + "B is not a whole run"
	}
	return s
}

// countOf counts a noun whose plural ends in s.
func countOf(n int, noun string) string {
	if n != 1 {
		noun += "s"
	}
	return fmt.Sprintf("%d %s", n, noun)
}
