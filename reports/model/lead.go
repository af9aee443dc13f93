package model

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/idemstorm/idemstorm/harness/base/stats"
	"github.com/idemstorm/idemstorm/harness/facts/result"
	"github.com/idemstorm/idemstorm/harness/facts/verdict"
	"github.com/idemstorm/idemstorm/reports/cause"
	"github.com/idemstorm/idemstorm/reports/wording"
)

// Lead is the top of a report: whether the run passed, what broke, for which key, and how to reproduce it.
type Lead struct {
	Exit      int
	Word      string // held, violated, too slow, inconclusive
	Glyph     string
	Meaning   string // of the exit code
	Sentence  string
	Title     string          // the worst violation in a few words; "" without one
	Details   string          // of a search: what the sentence of that violation adds
	Crashes   []verdict.Crash // of the service's processes
	Broken    []violation
	Explored  []string // the causes that the explorer has found, with their lines
	Coverage  []string // what was assumed or not checked
	Reasons   []string // why it is inconclusive, or which gate failed
	Breaks    []string // at which rates of a ramp the limits broke
	Advice    string   // how the mistake is usually made, and how to avoid it; "" if that is not known
	Rows      *rowPair // that show the worst violation
	Reproduce string
}

// violation is one violated invariant with its smallest counterexample in one line.
type violation struct {
	Invariant, Sentence, Key string
	Count                    int64
}

// NewLead lists violated invariants in the order of the verdict.
func NewLead(run verdict.Run) Lead {
	v := run.Verdict
	exit := v.Exit()
	l := Lead{
		Exit: exit, Word: ExitWord(exit, v), Glyph: wording.ExitGlyphs[exit], Meaning: ExitMeaning(exit, v),
		Sentence: v.Sentence(), Crashes: run.Crashes, Reproduce: run.Reproduce, Reasons: DoubtNotes(v),
		Coverage: CoverageOfRuns(run),
	}
	if run.Counts.Attempts == 0 && len(v.Doubts) > 0 && len(run.Crashes) == 0 && exit == verdict.ExitInconclusive {
		l.Reasons = slices.Clone(v.Doubts) // nothing was sent: all else follows from why
		return l
	}
	for _, m := range GroupByMistake(run) {
		if e := m.Explored(); e != nil {
			l.Explored = append(l.Explored, wording.Sentence(" ", e.Fault, m.Cause(), cause.Where(m.Places())))
		}
	}
	var open []LeftOutGroup
	for _, f := range v.Findings {
		switch f.Status {
		case result.Violated:
			if f.Invariant == "stays-up" && len(l.Crashes) > 0 {
				continue // the crashes stand above
			}
			l.Broken = append(l.Broken, NewViolation(f))
		case result.Inconclusive:
			open = AddLeftOut(open, f.Invariant, f.Why)
		}
	}
	for _, group := range open {
		l.Reasons = append(l.Reasons, wording.Sentence(": ", strings.Join(group.Names, ", ")+" could not be judged", group.Why))
	}
	for _, g := range v.Gates {
		switch g.Status {
		case result.Violated:
			l.Reasons = append(l.Reasons, "gate failed: "+wording.Sentence("; ", GateSentence(g), g.Why))
		case result.Inconclusive:
			l.Reasons = append(l.Reasons, wording.Sentence(": ", "gate "+g.Name+" could not be judged", g.Why))
		}
	}
	l.Breaks = BreakSentences(v.Gates)
	return l
}

// NewViolation takes the first counterexample, which is the smallest: findings keep them in that order.
func NewViolation(f verdict.Finding) violation {
	b := violation{Invariant: f.Invariant, Count: max(f.Count, int64(len(f.Violations))), Sentence: "No counterexample was kept."}
	if len(f.Violations) > 0 {
		b.Sentence, b.Key = f.Violations[0].Sentence, f.Violations[0].Key
	}
	return b
}

// DoubtNotes lists the reasons to doubt the run as a whole.
func DoubtNotes(v verdict.Verdict) []string {
	var out []string
	if v.Interrupted {
		out = append(out, "the run was interrupted: only the requests recorded until then were judged")
	}
	out = append(out, v.Doubts...)
	judged := func(f verdict.Finding) bool { return f.Status == result.Held || f.Status == result.Violated }
	if !slices.ContainsFunc(v.Findings, judged) {
		out = append(out, "no invariant could be judged")
	}
	return out
}

// SortFindings sorts findings for a table: violated, inconclusive, held, not judged; the order of the verdict within each.
func SortFindings(fs []verdict.Finding) []verdict.Finding {
	out := slices.Clone(fs)
	slices.SortStableFunc(out, func(a, b verdict.Finding) int {
		return cmp.Compare(wording.StatusOrder(a.Status), wording.StatusOrder(b.Status))
	})
	return out
}

// CountText is the number and unit of the things that a finding looked at.
func CountText(f verdict.Finding) string {
	if f.Status == result.NotJudged && f.Looked == 0 {
		return wording.Dash
	}
	return wording.Sentence(" ", wording.Count(f.Looked), f.Unit)
}

// FindingNote is the reason of a finding, and the number of its counterexamples.
func FindingNote(f verdict.Finding) string {
	if f.Status == result.Violated {
		n := max(f.Count, int64(len(f.Violations)))
		return wording.Sentence("; ", wording.Plural(n, "counterexample", "counterexamples"), f.Why, Tolerated(f))
	}
	return f.Why
}

// ShownQuantiles are the columns of every latency table.
var ShownQuantiles = []float64{0.5, 0.9, 0.99, 0.999}

// Quantile finds one percentile. If the summary lacks it, it is not known.
func Quantile(s stats.Summary, q float64) stats.Quantile {
	for _, k := range s.Quantiles {
		if max(k.Q-q, q-k.Q) < 1e-9 {
			return k
		}
	}
	return stats.Quantile{Q: q}
}

// QuantileText is a percentile's value, or a dash where the samples do not suffice.
func QuantileText(s stats.Summary, q float64) string {
	if k := Quantile(s, q); k.Known {
		return wording.Duration(k.Value)
	}
	return wording.Dash
}

// FormatMax is the exact maximum, or a dash for an empty series.
func FormatMax(s stats.Summary) string {
	if s.Count == 0 {
		return wording.Dash
	}
	return wording.Duration(s.Max)
}

// FormatStartTime is the time at which the run started, in UTC, or a dash.
func FormatStartTime(run verdict.Run) string {
	if run.Started.IsZero() {
		return wording.Dash
	}
	return run.Started.UTC().Format(time.DateTime + " UTC")
}

// P99Text is the p99 response time of all answered attempts, or a dash.
func P99Text(r verdict.Run) string {
	for _, s := range r.Latency {
		if s.Group == stats.All && s.Kind == stats.Response {
			return QuantileText(s, 0.99)
		}
	}
	return wording.Dash
}
